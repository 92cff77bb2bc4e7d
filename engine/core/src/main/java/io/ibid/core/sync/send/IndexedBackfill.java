package io.ibid.core.sync.send;

import io.ibid.core.env.CheckedPhase;
import io.ibid.core.env.Logs;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.data.Source;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.read.IdLookup;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.subscription.DocumentFinder;
import io.ibid.core.sync.subscription.Shortlist;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Lets a backfill from nothing find its documents by indexes, instead of reading whole collections. A
 * {@link DocumentFinder} runs off the loop, and its result forms a {@link Shortlist}.
 *
 * <p>The list always omits the documents that the remote peer may not read. Of a document that no subscription selects,
 * the peer may hold an older version that was selected. So the list omits those only if the peer has responded to HELD
 * that the subscriptions select none of its copies. The lane scans the collections that are not listed. Loop only.
 */
final class IndexedBackfill {
    private static final Logger log = Logs.of(IndexedBackfill.class);

    private sealed interface Phase extends CheckedPhase<Phase> {
        @Override
        default boolean canBecome(Phase next) {
            return switch (next) {
                case Planning planning -> false;
                case Asking asking -> this instanceof Planning;
                case Listing listing -> this instanceof Asking;
                case Ready ready -> this instanceof Listing;
                case Closed closed -> true;
            };
        }
    }

    /** The lane has not scanned yet, so the collections are not chosen. */
    private record Planning() implements Phase {}

    /** @param queries the collections to list, each with the queries that may narrow its list, if any */
    private record Asking(SortedMap<String, List<SubscriptionQuery>> queries) implements Phase {}

    private record Listing() implements Phase {}

    private record Ready(Shortlist shortlist) implements Phase {}

    private record Closed() implements Phase {}

    private final SendContext context;
    private final HeldInquiry.Candidates candidates;
    private final long baseline;
    private final boolean isResumed;

    /** Volatile, because the listing reads it off the loop. */
    private volatile Phase phase = new Planning();

    private IndexedBackfill(SendContext context, HeldInquiry.Candidates candidates, long baseline, boolean isResumed) {
        this.context = context;
        this.candidates = candidates;
        this.baseline = baseline;
        this.isResumed = isResumed;
    }

    static IndexedBackfill fromStart(SendContext context, HeldInquiry.Candidates candidates, long baseline) {
        return new IndexedBackfill(context, candidates, baseline, false);
    }

    /** The remote peer holds what it has staged, so only the permissions narrow the rest of the backfill. */
    static IndexedBackfill resumed(SendContext context, HeldInquiry.Candidates candidates, long baseline) {
        return new IndexedBackfill(context, candidates, baseline, true);
    }

    /**
     * Chooses the collections at the first call. Returns false if no collection of the lane is large and has an index
     * for its read rules, or for each of its subscriptions.
     */
    boolean plan(LaneSubscriptions subscriptions, Published snapshot) {
        if (!(phase instanceof Planning)) {
            return true;
        }
        Asking asking = new Asking(new TreeMap<>());
        transitionTo(asking);
        subscriptions.unpinnedQueries().forEach((collection, ofCollection) -> {
            if (subscriptions.since(collection) == 0 && context.access().isInScope(context.remote(), collection)) {
                plan(asking, collection, ofCollection, snapshot);
            }
        });
        return !asking.queries.isEmpty();
    }

    private void plan(Asking asking, String collection, List<SubscriptionQuery> ofCollection, Published snapshot) {
        Source source = snapshot.source(ReadSettings.SHOWN);
        IdLookup readable = context.readable().lookupIfLarge(snapshot, collection);
        long documents = readable == null ? source.count(collection) : readable.estimate();
        if (!isResumed && DocumentFinder.prefersStatements(ofCollection, source, documents)) {
            asking.queries.put(collection, ofCollection);
            candidates.requestFilter(collection);
        } else if (readable != null) {
            asking.queries.put(collection, List.of());
        }
    }

    /** Returns the shortlist, or null while the lane must wait. The end of the wait wakes the pump. */
    @Nullable
    Shortlist poll(Published snapshot) {
        if (phase instanceof Asking asking && !candidates.awaitsFilter()) {
            asking.queries.replaceAll(
                    (collection, narrowing) -> candidates.isNothingHeld(collection) ? narrowing : List.of());
            startListing(asking.queries, snapshot.acquire());
        }
        return phase instanceof Ready(Shortlist shortlist) ? shortlist : null;
    }

    /** Returns whether an event is still to come that wakes the pump. After the response to HELD, only a poll is due. */
    boolean isWaiting() {
        return phase instanceof Listing || (phase instanceof Asking && candidates.awaitsFilter());
    }

    /** Returns the shortlist's memory to the quota, or cancels a listing that has not begun. */
    void close() {
        Phase last = phase;
        transitionTo(new Closed()); // first, so that a retry after a full heap releases nothing twice
        if (last instanceof Ready(Shortlist shortlist)) {
            context.host().shortlists().release(shortlist.entries().size());
        }
    }

    private void transitionTo(Phase next) {
        Phase last = phase;
        phase = last.transitionTo(next, this);
    }

    private static Shortlist nothingListed() {
        return new Shortlist(new TreeSet<>(), 0, null, List.of());
    }

    /** If the store cannot be read, the scan meets the same failure and reports it. */
    private void startListing(SortedMap<String, List<SubscriptionQuery>> queries, Published snapshot) {
        transitionTo(new Listing());
        AtomicReference<Shortlist> result = new AtomicReference<>(nothingListed());
        Runnable listing = () -> {
            if (phase instanceof Listing) {
                result.set(list(queries, snapshot));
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
            transitionTo(new Ready(fits ? shortlist : nothingListed()));
            context.wake().run();
        }
    }

    /** Runs off the loop. */
    private Shortlist list(SortedMap<String, List<SubscriptionQuery>> queries, Published snapshot) {
        SortedSet<String> collections = new TreeSet<>();
        List<ChangeEntry> entries = new ArrayList<>();
        queries.forEach((collection, ofCollection) -> {
            DocumentFinder finder = new DocumentFinder(snapshot, collection, context.readable(), ofCollection);
            List<DocumentKey> found = new ArrayList<>();
            Predicate<Record> addIfFits = record -> found.add(record.key())
                    && !SyncThreshold.SHORTLIST_DOCUMENTS.isExceededBy((long) entries.size() + found.size());
            if (!finder.needsScan() && finder.scanWhile(addIfFits)) {
                collections.add(collection);
                found.forEach(key -> entries.add(Objects.requireNonNull(snapshot.lastChange(key))));
            }
        });
        entries.sort(LaneScan.order(baseline));
        log.debug(
                "The backfill of {} to {} has {} documents by indexes",
                collections,
                context.remote().peerKey(),
                entries.size());
        return new Shortlist(collections, snapshot.commitId(), null, entries);
    }

    @Override
    public String toString() {
        return "indexed backfill to " + context.remote().peerKey() + " " + phase.name() + " baseline=" + baseline;
    }
}
