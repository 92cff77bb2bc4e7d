package io.ibid.postgres.push;

import io.ibid.core.crdt.HybridClock;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.Refusal;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.table.Column;
import io.ibid.postgres.table.RowImage;
import io.ibid.postgres.table.Sql;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.wal.TableReader;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Fails an attempt whose deletions cascade to a row that a device has kept. Such a row has a write that PostgreSQL lacks,
 * such as its move to another parent, or was written after the deletion. The rows are read before and after the attempt,
 * so a cascade through any number of tables is noticed. It serves one batch.
 */
final class KeptRows {
    private static final int ROWS_PER_QUERY = 1_000;

    /** A device that deletes within this time after a rejection may not have seen the undo yet. */
    private static final long UNDO_MS = 2_000;

    private static final long AFTER_ALL_REJECTIONS_MS = HybridClock.milliseconds(Long.MAX_VALUE);

    private static final String RECENT_REJECTIONS = """
            SELECT collection, id, extract(epoch FROM rejected_at) * 1000 FROM ibid.rejections
            WHERE rejected_at > to_timestamp(?::bigint / 1000.0) AND collection = ANY (?::text[])""";

    private final Connection sql;
    private final Constraints constraints;
    private final PushBatch.Context context;
    private final List<RowWrite> steps;
    private @Nullable Candidates candidates;

    /**
     * The rows that a cascade can reach, except those that the batch deletes.
     *
     * @param rejectedMs when a write of an earlier push was last rejected
     */
    private record Candidates(
            List<RowWrite> written,
            Set<DocumentKey> waiting,
            Set<DocumentKey> moving,
            Map<DocumentKey, Long> rejectedMs) {}

    KeptRows(Connection sql, Constraints constraints, PushBatch.Context context, List<RowWrite> steps) {
        this.sql = sql;
        this.constraints = constraints;
        this.context = context;
        this.steps = steps;
    }

    /** Whether a change writes a column through which a cascade reaches its row. */
    static boolean moves(RowChange change, Constraints constraints) throws SQLException {
        List<Column> cascading = constraints.cascadingColumns(change.table());
        return change.event().after() != null
                && change.writtenColumns().stream().anyMatch(cascading::contains);
    }

    /** Whether a write of this document waits outside the batch. */
    boolean waits(DocumentKey key) {
        return candidates != null && candidates.waiting.contains(key);
    }

    /**
     * Reads the kept rows before an attempt, and returns its check.
     *
     * @param isMoveDue whether PostgreSQL still lacks the move of a step
     */
    Attempts.Check guard(List<RowWrite> attempted, Predicate<RowWrite> isMoveDue) throws SQLException {
        Map<Long, Long> firstDeletionByCommit = new HashMap<>();
        for (RowWrite step : attempted) {
            if (step.isDeletion() && constraints.cascadesFrom(step.table())) {
                firstDeletionByCommit.merge(step.whole().commit(), step.time(), Math::min);
            }
        }
        if (firstDeletionByCommit.isEmpty()) {
            return () -> null;
        }
        Candidates all = candidates();
        Set<DocumentKey> unmoved = new HashSet<>(all.waiting);
        unmoved.addAll(all.moving);
        long deletedMs = earliestMs(firstDeletionByCommit.values());
        all.rejectedMs.forEach((key, ms) -> {
            if (ms + UNDO_MS > deletedMs) {
                unmoved.add(key);
            }
        });
        Set<DocumentKey> kept = new HashSet<>();
        for (RowWrite step : all.written) {
            if (isMoveDue.test(step) && moves(step.change(), constraints)) {
                unmoved.add(step.key());
            } else if (step.time()
                    > firstDeletionByCommit.getOrDefault(step.whole().commit(), Long.MAX_VALUE)) {
                kept.add(step.key());
            }
        }
        kept.addAll(unmoved);
        attempted.forEach(step -> unmoved.remove(step.key()));
        Map<DocumentKey, Value.Struct> before = read(kept);
        return () -> compare(before, unmoved);
    }

    /** The deletions of a copy have no time. They come from the server, which has seen every undo. */
    private static long earliestMs(Collection<Long> times) {
        return times.stream()
                .filter(time -> time != 0)
                .mapToLong(HybridClock::milliseconds)
                .min()
                .orElse(AFTER_ALL_REJECTIONS_MS);
    }

    /** @param unmoved the rows whose references must stay too, which SET NULL and SET DEFAULT would change */
    private @Nullable AttemptFailure compare(Map<DocumentKey, Value.Struct> before, Set<DocumentKey> unmoved)
            throws SQLException {
        Map<DocumentKey, Value.Struct> after = read(before.keySet());
        for (Map.Entry<DocumentKey, Value.Struct> row : before.entrySet()) {
            DocumentKey key = row.getKey();
            if (!after.containsKey(key)
                    || (unmoved.contains(key) && !row.getValue().equals(after.get(key)))) {
                String message =
                        "the deletion would cascade to a row of " + key.collection() + " that a device has kept";
                return new AttemptFailure(
                        new Refusal("23001", null, message), AttemptFailure.Kind.IMMEDIATE, "", "", key);
            }
        }
        return null;
    }

    private Candidates candidates() throws SQLException {
        if (candidates == null) {
            Set<String> reachable = new HashSet<>();
            for (Table table : context.tables().values()) {
                if (constraints.cascadesTo(table)) {
                    reachable.add(table.collection());
                }
            }
            Map<DocumentKey, RowWrite> last = new HashMap<>();
            steps.forEach(step ->
                    last.merge(step.key(), step, (one, other) -> one.sequence() > other.sequence() ? one : other));
            Set<DocumentKey> deleted = last.values().stream()
                    .filter(RowWrite::isDeletion)
                    .map(RowWrite::key)
                    .collect(Collectors.toSet());
            Predicate<DocumentKey> isCandidate = key -> reachable.contains(key.collection()) && !deleted.contains(key);
            Set<DocumentKey> waiting = new HashSet<>();
            for (RowChange change : context.waiting()) {
                DocumentKey key = change.event().key();
                if (change.event().after() == null) {
                    waiting.remove(key);
                } else if (isCandidate.test(key)) {
                    waiting.add(key);
                }
            }
            Set<DocumentKey> moving =
                    context.moving().stream().filter(isCandidate).collect(Collectors.toSet());
            Map<DocumentKey, Long> rejectedMs = recentRejections(reachable);
            rejectedMs.keySet().removeIf(isCandidate.negate());
            candidates = new Candidates(
                    steps.stream().filter(step -> isCandidate.test(step.key())).toList(), waiting, moving, rejectedMs);
        }
        return candidates;
    }

    private Map<DocumentKey, Long> recentRejections(Set<String> collections) throws SQLException {
        long sinceMs = earliestMs(steps.stream()
                        .filter(RowWrite::isDeletion)
                        .map(RowWrite::time)
                        .toList())
                - UNDO_MS;
        Map<DocumentKey, Long> rejectedMs = new HashMap<>();
        Sql.query(
                        sql,
                        RECENT_REJECTIONS,
                        row -> Map.entry(
                                new DocumentKey(row.getString(1), DocumentId.of(Json.parse(row.getString(2)))),
                                (long) row.getDouble(3)),
                        sinceMs,
                        collections.toArray(String[]::new))
                .forEach(entry -> rejectedMs.merge(entry.getKey(), entry.getValue(), Math::max));
        return rejectedMs;
    }

    /** Returns the cascading columns of those rows that exist. */
    private Map<DocumentKey, Value.Struct> read(Set<DocumentKey> keys) throws SQLException {
        Map<DocumentKey, Value.Struct> rows = new HashMap<>();
        for (List<DocumentKey> ofTable : keys.stream()
                .collect(Collectors.groupingBy(DocumentKey::collection))
                .values()) {
            Table table = Objects.requireNonNull(
                    context.tables().get(ofTable.getFirst().collection()));
            Table narrow = table.narrowedTo(constraints.cascadingColumns(table));
            for (int next = 0; next < ofTable.size(); ) {
                List<Value> ids = new ArrayList<>();
                ofTable.subList(next, Math.min(ofTable.size(), next + ROWS_PER_QUERY))
                        .forEach(key -> ids.add(key.id().value()));
                for (RowImage row : TableReader.find(sql, narrow, ids)) {
                    if (row.fields() != null) {
                        rows.put(ofTable.get(next), row.fields());
                    }
                    next++;
                }
            }
        }
        return rows;
    }
}
