package io.ibid.core.query.execution;

import io.ibid.core.error.IbidException;
import io.ibid.core.query.access.Access;
import io.ibid.core.query.cursor.PlanStats;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Rows;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Evaluator;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A hash index in memory, on the fields that a correlated subquery compares with its outer row by {@code =} or IN. It is
 * built once the runs have rejected more documents than the collection has, so it at most doubles their cost. Confined to
 * one execution.
 */
final class TemporaryIndex {
    /** The index is built after at most this many scans, because unreadable documents are skipped without a count. */
    private static final int SCANS_MAX = 16;

    /** The size of an entry without its id's bytes, with the spare capacity of both arrays. */
    private static final int ENTRY_BYTES = 40;

    private final Term term;
    private final Source source;
    private final Scope statement;

    private final CorrelationKey key;

    private long rejected;
    private int scans;

    /** The most documents that one run has read before the index was built. A longer lookup would be slower. */
    private long readMax;

    /** Whether the index was built, has not fitted into memory, or cannot help. */
    private boolean attempted;

    private @Nullable Table table;

    /**
     * @param entries sorted; each has the hash of a document's keys in its upper half, and its index in the ids below
     * @param ids in CBOR
     */
    private record Table(long[] entries, List<byte[]> ids) {
        /** Returns the index of the first entry that is not less than the given one. */
        int ceiling(long entry) {
            int found = Arrays.binarySearch(entries, entry);
            return found < 0 ? -found - 1 : found;
        }
    }

    /** @param statement the scope that holds the memory until the statement ends */
    TemporaryIndex(Access access, Source source, Scope statement) {
        this.term = access.term();
        this.source = source;
        this.statement = statement;
        this.key = new CorrelationKey(access);
        this.attempted = access.isSettled() || key.isEmpty();
    }

    boolean isBuilt() {
        return table != null;
    }

    /** Records the work that a run has done to find the documents of its first term. */
    void onRun(Plan documents, PlanStats stats) {
        if (!attempted && documents instanceof Plan.Filter filter) {
            long read = stats.of(filter.input(), 0).out();
            rejected += read - stats.of(filter, read).out();
            readMax = Math.max(readMax, read);
            scans += filter.input() instanceof Plan.Scan scan && scan.isWhole() ? 1 : 0;
        }
    }

    /** Returns ids that include all matches of the scope's outer values, or null if the run should not use the index. */
    Plan.@Nullable Ids candidates(Scope run) {
        if (!attempted && (scans >= SCANS_MAX || (rejected > 0 && rejected > source.estimate(term.collection())))) {
            attempted = true;
            table = build();
        }
        Table built = table;
        if (built == null) {
            return null;
        }
        Set<Long> hashes;
        try {
            hashes = key.wantedHashes(run);
        } catch (IbidException failure) { // the filter reports it, if a document gets that far
            return null;
        }
        List<Value> ids = new ArrayList<>();
        for (long hash : hashes) {
            int from = built.ceiling(hash);
            int to = built.ceiling(hash | Integer.MAX_VALUE);
            if (to - from > readMax - ids.size()) {
                return null;
            }
            for (int i = from; i < to; i++) {
                ids.add(Cbor.decode(built.ids.get((int) built.entries[i])));
            }
        }
        Expression shown = new Expression.Names(term.at(), List.of("$temporaryIndex"));
        return new Plan.Ids.Elements(new Compiled(shown, new Evaluator.Constant(new Value.Array(ids))));
    }

    /** Returns null if the index would take more than half of the statement's free memory. */
    private @Nullable Table build() {
        long bytesMax = statement.limits.availableBytes() / 2;
        long bytes = 0;
        long[] entries = new long[16];
        List<byte[]> ids = new ArrayList<>();
        try (Rows rows = source.scan(term.collection(), term.typing())) {
            for (Row row = rows.next(); row != null; row = rows.next()) {
                statement.limits.check();
                byte[] id = Cbor.encode(row.id());
                if (bytes + ENTRY_BYTES + id.length > bytesMax) {
                    statement.memory().shrink(bytes);
                    statement
                            .warnings()
                            .add("a subquery scans " + term.collection()
                                    + " for each row; ADVISE names the missing index");
                    return null;
                }
                bytes += ENTRY_BYTES + id.length;
                statement.memory().grow(ENTRY_BYTES + id.length, "A subquery", "create the index that ADVISE names");
                if (ids.size() == entries.length) {
                    entries = Arrays.copyOf(entries, 2 * entries.length);
                }
                entries[ids.size()] = key.hashOf(row) | ids.size();
                ids.add(id);
            }
        }
        entries = Arrays.copyOf(entries, ids.size());
        Arrays.sort(entries);
        return new Table(entries, ids);
    }
}
