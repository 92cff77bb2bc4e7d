package io.ibid.core.sync.send;

import io.ibid.core.env.Logs;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.data.Source;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.subscription.Selection;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.DocumentId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Lets a backfill from nothing find its documents by secondary indexes, instead of reading whole collections.
 *
 * <p>A scan reads the documents that no subscription selects only because the remote peer may hold an older version
 * that was selected. So the remote peer is asked by HELD first. If it holds nothing of a collection, the subscriptions
 * run as statements off the loop, and their results and the tombstones that they select form a {@link Shortlist}. In
 * every other case the lane scans the collection. Loop only.
 */
final class IndexedBackfill {
    private static final Logger log = Logs.of(IndexedBackfill.class);

    /**
     * The entries of the change index that the lane must send of these collections, up to a commit and in the order of
     * its scan. A document may have changed since, and then has another entry after that commit.
     */
    record Shortlist(SortedSet<String> collections, long commit, List<ChangeEntry> entries) {}

    private sealed interface Phase {}

    /** The lane has not scanned yet, so the collections are not chosen. */
    private record Planning() implements Phase {}

    private record Asking() implements Phase {}

    private record Listing() implements Phase {}

    private record Ready(Shortlist shortlist) implements Phase {}

    private record Closed() implements Phase {}

    private final SendContext context;
    private final HeldInquiry.Candidates candidates;
    private final long baseline;
    private final SortedMap<String, List<SubscriptionQuery>> queries = new TreeMap<>();

    /** Volatile, because the listing reads it off the loop. */
    private volatile Phase phase = new Planning();

    IndexedBackfill(SendContext context, HeldInquiry.Candidates candidates, long baseline) {
        this.context = context;
        this.candidates = candidates;
        this.baseline = baseline;
    }

    /**
     * Chooses the collections at the first call. Returns false if no collection of the lane is large and has an index
     * for each of its subscriptions.
     */
    boolean plan(LaneSubscriptions subscriptions, Published snapshot) {
        if (!(phase instanceof Planning)) {
            return true;
        }
        phase = new Asking();
        Source source = snapshot.source(ReadSettings.SHOWN);
        queries.putAll(subscriptions.unpinnedQueries());
        queries.entrySet()
                .removeIf(entry -> !entry.getValue().stream().allMatch(query -> query.mayUse(source.indexes()))
                        || !context.access().isInScope(context.remote(), entry.getKey())
                        || !SyncThreshold.INDEXED_BACKFILL_DOCUMENTS.isExceededBy(source.count(entry.getKey())));
        queries.keySet().forEach(candidates::requestFilter);
        return !queries.isEmpty();
    }

    /** Returns the shortlist, or null while the lane must wait. The end of the wait wakes the pump. */
    @Nullable
    Shortlist poll(Published snapshot) {
        if (phase instanceof Asking && !candidates.awaitsFilter()) {
            queries.keySet().removeIf(collection -> !candidates.isNothingHeld(collection));
            if (queries.isEmpty()) {
                phase = new Ready(nothingListed());
            } else {
                startListing(snapshot.acquire());
            }
        }
        return phase instanceof Ready(Shortlist shortlist) ? shortlist : null;
    }

    boolean isWaiting() {
        return !(phase instanceof Planning || phase instanceof Ready);
    }

    /** Returns the shortlist's memory to the quota, or cancels a listing that has not begun. */
    void close() {
        if (phase instanceof Ready(Shortlist shortlist)) {
            context.host().shortlists().release(shortlist.entries().size());
        }
        phase = new Closed();
    }

    private static Shortlist nothingListed() {
        return new Shortlist(new TreeSet<>(), 0, List.of());
    }

    /** If the store cannot be read, the scan meets the same failure and reports it. */
    private void startListing(Published snapshot) {
        phase = new Listing();
        AtomicReference<Shortlist> result = new AtomicReference<>(nothingListed());
        Runnable listing = () -> {
            if (phase instanceof Listing) {
                result.set(list(snapshot));
            }
        };
        context.env().offload().run(listing, failure -> {
            snapshot.close();
            context.session().event(() -> onListed(Objects.requireNonNull(result.get())));
        });
    }

    private void onListed(Shortlist shortlist) {
        if (phase instanceof Listing) {
            boolean fits =
                    context.host().shortlists().tryReserve(shortlist.entries().size());
            phase = new Ready(fits ? shortlist : nothingListed());
            context.wake().run();
        }
    }

    /** Runs off the loop. */
    private Shortlist list(Published snapshot) {
        SortedSet<String> collections = new TreeSet<>();
        List<ChangeEntry> entries = new ArrayList<>();
        queries.forEach((collection, ofCollection) -> {
            Set<DocumentKey> selected = select(snapshot, collection, ofCollection, entries.size());
            if (selected != null) {
                collections.add(collection);
                selected.forEach(key -> entries.add(Objects.requireNonNull(snapshot.lastChange(key))));
            }
        });
        entries.sort(LaneScan.order(baseline));
        log.debug(
                "The backfill of {} to {} has {} documents by indexes",
                collections,
                context.remote().peerKey(),
                entries.size());
        return new Shortlist(collections, snapshot.commitId(), entries);
    }

    /** Returns null if a statement fails, or if the shortlist would become too long. */
    private static @Nullable Set<DocumentKey> select(
            Published snapshot, String collection, List<SubscriptionQuery> queries, int listed) {
        int capacity = SyncThreshold.SHORTLIST_DOCUMENTS.intValue() - listed;
        Set<DocumentKey> selected = new TreeSet<>();
        for (SubscriptionQuery query : queries) {
            List<DocumentId> ids = query.selectIds(snapshot.source(ReadSettings.SHOWN), capacity + 1);
            if (ids == null) {
                return null;
            }
            ids.forEach(id -> selected.add(new DocumentKey(collection, id)));
            if (SyncThreshold.SHORTLIST_DOCUMENTS.isExceededBy((long) listed + selected.size())) {
                return null;
            }
        }
        snapshot.image().scanTombstones(collection, key -> {
            Record tombstone = Objects.requireNonNull(snapshot.record(key));
            if (queries.stream().anyMatch(query -> Selection.selects(query, tombstone))) {
                selected.add(key);
            }
            return selected.size() <= capacity;
        });
        return selected.size() <= capacity ? selected : null;
    }
}
