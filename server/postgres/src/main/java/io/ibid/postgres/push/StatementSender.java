package io.ibid.postgres.push;

import io.ibid.core.value.Value;
import io.ibid.postgres.session.BulkInsert;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.SearchPath;
import io.ibid.postgres.table.Sql;
import io.ibid.postgres.wal.TableReader;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;

/** Runs the statements of steps in their order, in few round trips. It serves one SQL transaction. */
final class StatementSender {
    private static final int PATCHED_ROWS_PER_QUERY = 100;

    /** From this length on, statements of one text are a batch, which PostgreSQL parses only once. */
    private static final int BATCH_STATEMENTS_MIN = 8;

    /** A statement has at most 1,600 columns, and the driver takes 65,535 arguments. */
    private static final int SCRIPT_STATEMENTS_MAX = 32;

    /** Runs the deferred constraints and triggers of a log's entry before the next one. */
    private static final String AFTER_LOG_ENTRY = "SET CONSTRAINTS ALL IMMEDIATE; SET CONSTRAINTS ALL DEFERRED";

    private final Connection sql;
    private final Constraints constraints;

    /** Follows the size of the last result, since rows beyond the reader's limit of bytes are transferred in vain. */
    private int patchedRowsMax = PATCHED_ROWS_PER_QUERY;

    StatementSender(Connection sql, Constraints constraints) {
        this.sql = sql;
        this.constraints = constraints;
    }

    /** @param withoutRow receives the steps that need a row, and have affected none */
    void send(List<RowWrite> steps, Set<RowWrite> withoutRow) throws SQLException {
        List<RowWrite> script = new ArrayList<>();
        for (int start = 0; start < steps.size(); ) {
            RowWrite first = steps.get(start);
            List<Column> patched = first.change().patchedColumns();
            List<RowWrite> alike = nextAlike(steps.subList(start, steps.size()), patched);
            if (patched.isEmpty() && alike.size() < BATCH_STATEMENTS_MIN && RowWriter.isPlain(first.change())) {
                script.add(first);
                start++;
                if (script.size() == SCRIPT_STATEMENTS_MAX) {
                    sendScript(script, withoutRow);
                }
            } else {
                sendScript(script, withoutRow);
                if (mayInsertInBulk(alike) && tryInsertInBulk(alike)) {
                    start += alike.size();
                    continue;
                }
                List<RowStatement> statements = patched.isEmpty()
                        ? alike.stream().map(StatementSender::statementOf).toList()
                        : patch(alike, patched);
                sendBatch(alike, statements, withoutRow);
                start += statements.size();
            }
        }
        sendScript(script, withoutRow);
    }

    private static RowStatement statementOf(RowWrite step) {
        return Objects.requireNonNull(step.statement());
    }

    private List<RowWrite> nextAlike(List<RowWrite> steps, List<Column> patched) {
        String text = statementOf(steps.getFirst()).text();
        int limit = steps.getFirst().table().isLog() ? 1 : patched.isEmpty() ? steps.size() : patchedRowsMax;
        int end = 1;
        while (end < Math.min(limit, steps.size())
                && statementOf(steps.get(end)).text().equals(text)
                && steps.get(end).change().patchedColumns().equals(patched)) {
            end++;
        }
        return steps.subList(0, end);
    }

    /** Locks and reads the rows of the first steps, and returns their statements with the members that stay. */
    private List<RowStatement> patch(List<RowWrite> steps, List<Column> patched) throws SQLException {
        // A second patch of a row must read the result of the first.
        SequencedMap<Value, RowStatement> byId = new LinkedHashMap<>();
        for (RowWrite step : steps) {
            if (byId.putIfAbsent(step.key().id().value(), statementOf(step)) != null) {
                break;
            }
        }
        List<RowStatement> patching = new ArrayList<>();
        Sql.execute(sql, SearchPath.SAFE);
        for (RowImage row : TableReader.lock(sql, steps.getFirst().table(), patched, List.copyOf(byId.keySet()))) {
            RowStatement statement = Objects.requireNonNull(byId.get(row.id()));
            patching.add(row.fields() == null ? statement : statement.patching(row.fields()));
        }
        Sql.execute(sql, SearchPath.USUAL);
        patchedRowsMax = Math.min(2 * patching.size(), PATCHED_ROWS_PER_QUERY);
        return patching;
    }

    /** Without triggers, a plain insert cannot miss its row, so no count is needed for each. */
    private boolean mayInsertInBulk(List<RowWrite> alike) throws SQLException {
        RowWrite first = alike.getFirst();
        // COPY parses a value with its column's modifier, which changes the meaning of some opaque ones, such as
        // intervals.
        if (alike.size() < BulkInsert.ROWS_MIN
                || !first.isInsert()
                || first.table().isFiltered()
                || first.table().hasSequenceKey()
                || first.change().writtenColumns().stream().anyMatch(Column::isOpaque)) {
            return false;
        }
        Sql.execute(sql, SearchPath.SAFE);
        boolean hasTriggers = constraints.hasTriggers(first.table());
        Sql.execute(sql, SearchPath.USUAL);
        return !hasTriggers;
    }

    /** Returns false if a row exists already, which only an upsert can update. */
    private boolean tryInsertInBulk(List<RowWrite> inserts) throws SQLException {
        BulkInsert bulk = new BulkInsert(statementOf(inserts.getFirst()).insertTarget());
        inserts.forEach(insert -> bulk.add(statementOf(insert).arguments()));
        return bulk.tryExecute(sql);
    }

    private void sendBatch(List<RowWrite> steps, List<RowStatement> statements, Set<RowWrite> withoutRow)
            throws SQLException {
        int[] counts = RowWriter.execute(sql, statements);
        for (int i = 0; i < counts.length; i++) {
            if (counts[i] == 0 && needsRow(steps.get(i))) {
                withoutRow.add(steps.get(i));
            }
        }
        if (steps.getFirst().table().isLog()) {
            Sql.execute(sql, AFTER_LOG_ENTRY);
        }
    }

    /** The trigger of a log may consume an entry, and store no row. */
    private static boolean needsRow(RowWrite step) {
        return statementOf(step).needsRow() && !step.table().isLog();
    }

    /** Sends statements of any texts at once, and empties the list. */
    private void sendScript(List<RowWrite> steps, Set<RowWrite> withoutRow) throws SQLException {
        if (steps.isEmpty()) {
            return;
        }
        String text = steps.stream()
                .map(step -> statementOf(step).text() + (step.table().isLog() ? "; " + AFTER_LOG_ENTRY : ""))
                .collect(Collectors.joining("; "));
        try (PreparedStatement prepared = sql.prepareStatement(text)) {
            int bound = 0;
            for (RowWrite step : steps) {
                statementOf(step).bind(prepared, bound);
                bound += statementOf(step).arguments().size();
            }
            prepared.execute();
            for (RowWrite step : steps) {
                if (prepared.getUpdateCount() == 0 && needsRow(step)) {
                    withoutRow.add(step);
                }
                for (int results = step.table().isLog() ? 3 : 1; results > 0; results--) {
                    prepared.getMoreResults();
                }
            }
        }
        steps.clear();
    }
}
