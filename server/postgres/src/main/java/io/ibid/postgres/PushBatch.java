package io.ibid.postgres;

import io.ibid.core.crdt.HybridClock;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.value.Value;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.SearchPath;
import io.ibid.postgres.table.UnfitValue;
import io.ibid.postgres.wal.TableReader;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.ServerErrorMessage;

/**
 * Applies events in an open SQL transaction, and finds those that PostgreSQL refuses. All events are tried at once, and
 * a group that fails is rolled back and halved. Used once.
 */
final class PushBatch {
    private static final int PATCHED_ROWS_PER_QUERY = 100;

    /** SQLSTATE {@code successful_completion}. */
    private static final String SUCCESS = "00000";

    private final Connection sql;
    private final long resyncedMs;
    private final Map<PendingChange, Refusal> refusals =
            new TreeMap<>(Comparator.comparingLong(PendingChange::sequence));

    private final List<RowStatement> all = new ArrayList<>();
    private final Map<List<Column>, String> upserts = new HashMap<>();

    /** Follows the size of the last result, since rows beyond the reader's limit of bytes are transferred in vain. */
    private int patchedRowsMax = PATCHED_ROWS_PER_QUERY;

    /**
     * Converts the events, without using the connection.
     *
     * @param resyncedMs see {@link StoredConfiguration#resyncedMs}
     */
    PushBatch(Connection sql, List<PendingChange> changes, long resyncedMs) {
        this.sql = sql;
        this.resyncedMs = resyncedMs;
        for (PendingChange change : withDeletionsLast(changes)) {
            RowStatement statement = change.change().concernsRow() ? statementFor(change) : null;
            if (statement != null) {
                all.add(statement);
            }
        }
    }

    /** Moves the deletions of each commit to its end, because a cascade may reach a row that the commit moves away. */
    private static List<PendingChange> withDeletionsLast(List<PendingChange> changes) {
        List<PendingChange> ordered = new ArrayList<>();
        List<PendingChange> deletions = new ArrayList<>();
        for (PendingChange change : changes) {
            if (!deletions.isEmpty() && deletions.getFirst().commit() != change.commit()) {
                ordered.addAll(deletions);
                deletions.clear();
            }
            (change.isDeletion() ? deletions : ordered).add(change);
        }
        ordered.addAll(deletions);
        return ordered;
    }

    /** Returns the rejected events. Any other failure is thrown, and the transaction must then be rolled back. */
    Map<PendingChange, Refusal> apply() throws SQLException {
        if (!all.isEmpty()) {
            applyCommits(all);
        }
        return refusals;
    }

    private @Nullable RowStatement statementFor(PendingChange pending) {
        if (pending.change().isLoss()) {
            if (precedesResync(pending.change().event())) {
                refusals.put(pending, Refusal.LOST);
            }
        } else if (pending.change().event().isHusk()) {
            refusals.put(pending, Refusal.NO_ROW);
        } else if (pending.change().table().isReadOnly()) {
            refusals.put(pending, Refusal.READ_ONLY);
        } else {
            try {
                return RowStatement.of(pending, upserts);
            } catch (UnfitValue e) {
                refusals.put(pending, new Refusal(e.sqlState(), null, String.valueOf(e.getMessage())));
            }
        }
        return null;
    }

    /** A resync gives old values of rows a new time, so they may beat a write that was in fact made after them. */
    private boolean precedesResync(ConnectorEvent event) {
        return event.writes().stream()
                .anyMatch(write -> HybridClock.milliseconds(write.dot().hlc()) <= resyncedMs);
    }

    /** Splits only between commits, so that a deferred constraint sees each commit whole. */
    private void applyCommits(List<RowStatement> statements) throws SQLException {
        int boundary = commitBoundary(statements);
        if (boundary == 0) {
            applyCommit(statements);
        } else if (!attempt(statements)) {
            applyCommits(statements.subList(0, boundary));
            applyCommits(statements.subList(boundary, statements.size()));
        }
    }

    /** Returns the start of a commit that is closest to the middle, or 0 if all statements are of one commit. */
    private static int commitBoundary(List<RowStatement> statements) {
        int middle = statements.size() / 2;
        int best = 0;
        for (int i = 1; i < statements.size(); i++) {
            if (statements.get(i).pending().commit()
                            != statements.get(i - 1).pending().commit()
                    && (best == 0 || Math.abs(i - middle) < Math.abs(best - middle))) {
                best = i;
            }
        }
        return best;
    }

    /**
     * If a commit does not pass at once, its deletions wait until its other events make no more progress. The events
     * that still fail are then tried again, because they may need a deletion.
     */
    private void applyCommit(List<RowStatement> statements) throws SQLException {
        int others = (int) statements.stream()
                .takeWhile(statement -> !statement.pending().isDeletion())
                .count();
        if (others == 0 || others == statements.size()) {
            applyWhileProgressing(statements);
        } else if (!attempt(statements)) {
            List<RowStatement> left = applyWhileProgressing(statements.subList(0, others));
            applyWhileProgressing(Stream.concat(statements.stream().skip(others), left.stream())
                    .toList());
        }
    }

    /**
     * A commit has one event for each document, in no meaningful order. So its failed events are retried as long as
     * others succeed: a row may have come before the row that it references. Returns the events that still fail.
     */
    private List<RowStatement> applyWhileProgressing(List<RowStatement> statements) throws SQLException {
        List<RowStatement> left = statements;
        while (!left.isEmpty()) {
            List<RowStatement> failed = new ArrayList<>();
            applyOrCollect(left, failed);
            if (failed.size() == left.size()) {
                break;
            }
            left = failed.reversed();
        }
        return left;
    }

    private void applyOrCollect(List<RowStatement> statements, List<RowStatement> failed) throws SQLException {
        if (attempt(statements)) {
            return;
        }
        if (statements.size() == 1) {
            failed.add(statements.getFirst());
        } else {
            applyOrCollect(statements.subList(0, statements.size() / 2), failed);
            applyOrCollect(statements.subList(statements.size() / 2, statements.size()), failed);
        }
    }

    /** Applies all statements or none. Deferred constraints are checked here, since a failed COMMIT names no event. */
    private boolean attempt(List<RowStatement> statements) throws SQLException {
        execute("SAVEPOINT attempt; SET CONSTRAINTS ALL DEFERRED; " + SearchPath.USUAL);
        List<RowStatement> withoutRow = new ArrayList<>();
        try {
            for (int start = 0; start < statements.size(); ) {
                start = executeAlike(statements, start, withoutRow);
            }
            execute("SET CONSTRAINTS ALL IMMEDIATE; RELEASE SAVEPOINT attempt; " + SearchPath.SAFE);
        } catch (SQLException e) {
            Refusal refusal = Refusal.of(e);
            if (refusal == null) {
                refusal = refusalOfSyntax(statements, e);
            }
            execute("ROLLBACK TO SAVEPOINT attempt; RELEASE SAVEPOINT attempt");
            if (statements.size() == 1) {
                refusals.put(statements.getFirst().pending(), refusal);
            }
            return false;
        }
        statements.forEach(statement -> refusals.remove(statement.pending()));
        withoutRow.forEach(statement -> refusals.put(statement.pending(), Refusal.NO_ROW));
        return true;
    }

    /**
     * Returns a refusal if parsing the values of a statement repeats the attempt's failure, and otherwise throws that
     * failure. Its SQLSTATE cannot tell a malformed value from an error in the schema or in a trigger.
     */
    private Refusal refusalOfSyntax(List<RowStatement> statements, SQLException failure) throws SQLException {
        ServerErrorMessage error = SqlErrors.ofServer(failure);
        if (error == null || !Refusal.mayBlameSyntax(error)) {
            throw failure;
        }
        for (RowStatement statement : statements) {
            RowStatement parsing = statement.parsing();
            if (parsing != null && Objects.equals(sqlStateOf(parsing), error.getSQLState())) {
                if (!sqlStateOf(parsing.withNullArguments()).equals(SUCCESS)) {
                    throw failure;
                }
                return Refusal.ofSyntax(error);
            }
        }
        throw failure;
    }

    /** Runs a query in the state before the failed attempt. */
    private String sqlStateOf(RowStatement query) throws SQLException {
        execute("ROLLBACK TO SAVEPOINT attempt");
        try (PreparedStatement prepared = sql.prepareStatement(query.text())) {
            query.bind(prepared);
            prepared.execute();
            return SUCCESS;
        } catch (SQLException e) {
            return String.valueOf(e.getSQLState());
        }
    }

    /** Sends consecutive statements of the same text in one round trip, and returns the index after them. */
    private int executeAlike(List<RowStatement> statements, int start, List<RowStatement> withoutRow)
            throws SQLException {
        List<RowStatement> alike = nextAlike(statements.subList(start, statements.size()));
        int[] counts = RowWriter.execute(sql, alike);
        for (int i = 0; i < counts.length; i++) {
            if (counts[i] == 0 && statements.get(start + i).needsRow()) {
                withoutRow.add(statements.get(start + i));
            }
        }
        return start + alike.size();
    }

    /** Returns the first statements that can be sent together. Those that patch JSON first lock and read their rows. */
    private List<RowStatement> nextAlike(List<RowStatement> statements) throws SQLException {
        RowStatement first = statements.getFirst();
        List<Column> patched = first.pending().change().patchedColumns();
        Stream<RowStatement> alike = statements.stream()
                .takeWhile(statement -> statement.text().equals(first.text())
                        && statement.pending().change().patchedColumns().equals(patched));
        if (patched.isEmpty()) {
            return alike.toList();
        }
        // A second patch of a row must read the result of the first.
        SequencedMap<Value, RowStatement> byId = new LinkedHashMap<>();
        for (RowStatement statement : alike.limit(patchedRowsMax).toList()) {
            if (byId.putIfAbsent(statement.id(), statement) != null) {
                break;
            }
        }
        List<RowStatement> patching = new ArrayList<>();
        execute(SearchPath.SAFE);
        for (RowImage row :
                TableReader.lock(sql, first.pending().change().table(), patched, List.copyOf(byId.keySet()))) {
            RowStatement statement = Objects.requireNonNull(byId.get(row.id()));
            patching.add(row.fields() == null ? statement : statement.patching(row.fields()));
        }
        execute(SearchPath.USUAL);
        patchedRowsMax = Math.min(2 * patching.size(), PATCHED_ROWS_PER_QUERY);
        return patching;
    }

    private void execute(String text) throws SQLException {
        try (Statement statement = sql.createStatement()) {
            statement.execute(text);
        }
    }
}
