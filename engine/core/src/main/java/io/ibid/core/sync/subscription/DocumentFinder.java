package io.ibid.core.sync.subscription;

import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Span;
import io.ibid.core.store.read.IdLookup;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.peer.Permitted;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.DocumentId;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the permitted records of one collection, and as few others as the indexes allow. It chooses among a lookup by
 * the permissions, a lookup by the ids that some queries name, the statements of these queries, and a scan. Used off
 * the loop, by one thread, while its snapshot is open.
 */
public final class DocumentFinder {
    /** A statement costs less than a scan of so many documents. */
    private static final int DOCUMENTS_PER_STATEMENT = 100;

    private final Published snapshot;
    private final String collection;
    private final Permitted permitted;

    private @Nullable IdLookup lookup;

    /** The documents that the queries select, if their statements have found them. They replace the lookup. */
    private @Nullable Set<DocumentKey> selected;

    private boolean usesQueries;
    private long examinedTombstones;

    /** @param queries the finder may skip the records that none of them selects; empty to skip none */
    public DocumentFinder(Published snapshot, String collection, Permitted permitted, List<SubscriptionQuery> queries) {
        this.snapshot = snapshot;
        this.collection = collection;
        this.permitted = permitted;
        this.lookup = permitted.lookup(snapshot, collection);
        if (!queries.isEmpty() && queries.stream().noneMatch(SubscriptionQuery::isUnfiltered)) {
            narrowTo(queries);
        }
    }

    private void narrowTo(List<SubscriptionQuery> queries) {
        Source source = snapshot.source(ReadSettings.SHOWN);
        long cost = lookup == null ? Long.MAX_VALUE : lookup.estimate();
        IdLookup byIds = IdLookup.of(snapshot, collection, queries);
        long costByIds = byIds == null ? Long.MAX_VALUE : byIds.estimate();
        if (costByIds < cost) {
            lookup = byIds;
            cost = costByIds;
            usesQueries = true;
        }
        if (prefersStatements(queries, source, Math.min(cost, source.count(collection)))) {
            selected = runStatements(source, queries, cost);
            usesQueries |= selected != null;
        }
    }

    /** Returns whether indexes serve all the queries, and their statements should replace a scan of so many documents. */
    public static boolean prefersStatements(List<SubscriptionQuery> queries, Source source, long documents) {
        return (SyncThreshold.INDEXED_BACKFILL_DOCUMENTS.isExceededBy(documents)
                        || documents > (long) DOCUMENTS_PER_STATEMENT * queries.size())
                && queries.stream().allMatch(query -> query.mayUse(source.indexes()));
    }

    /** Returns null if a statement fails, if the result is too long, or if it takes more reads than the lookup. */
    private @Nullable Set<DocumentKey> runStatements(Source source, List<SubscriptionQuery> queries, long readsMax) {
        long max = Math.min(readsMax, SyncThreshold.SHORTLIST_DOCUMENTS.value());
        Set<DocumentKey> keys = new TreeSet<>();
        for (SubscriptionQuery query : queries) {
            List<DocumentId> ids = query.selectIds(source, (int) max + 1, readsMax);
            if (ids == null) {
                return null;
            }
            ids.forEach(id -> keys.add(new DocumentKey(collection, id)));
            if (SyncThreshold.SHORTLIST_DOCUMENTS.isExceededBy(keys.size()) || keys.size() > max) {
                return null;
            }
        }
        boolean fits = snapshot.image().scanTombstones(collection, key -> {
            snapshot.syncReads().count();
            Record tombstone = Objects.requireNonNull(snapshot.record(key));
            if (queries.stream().anyMatch(query -> Selection.selects(query, tombstone))) {
                keys.add(key);
            }
            return keys.size() <= max && ++examinedTombstones <= readsMax;
        });
        return fits ? keys : null;
    }

    /** Returns whether {@link #scanWhile} reads the whole collection. */
    public boolean needsScan() {
        return lookup == null && selected == null;
    }

    /** Returns whether {@link #scanWhile} may skip permitted records because of the queries. */
    boolean usesQueries() {
        return usesQueries;
    }

    /** Passes each record once, tombstones included, in no defined order. Returns false as soon as the visitor does. */
    public boolean scanWhile(Predicate<Record> visitor) {
        Predicate<Record> ifPermitted = record -> {
            snapshot.syncReads().count();
            return !permitted.contains(record.key()) || visitor.test(record);
        };
        if (selected != null) {
            return selected.stream().allMatch(key -> ifPermitted.test(Objects.requireNonNull(snapshot.record(key))));
        }
        return lookup == null ? snapshot.scanWhile(collection, Span.ALL, ifPermitted) : lookup.scanWhile(ifPermitted);
    }
}
