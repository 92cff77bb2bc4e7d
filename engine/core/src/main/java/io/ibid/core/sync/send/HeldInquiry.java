package io.ibid.core.sync.send;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.context.SessionKey;
import io.ibid.core.sync.reconcile.HashFilter;
import io.ibid.core.sync.reconcile.ItemHash;
import io.ibid.core.sync.wire.HeldStep;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.SyncThreshold;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The sender's half of the HELD exchange, which finds the documents that left a subscription while no
 * {@link DepartureTracker} ran. The remote peer would show their old versions forever. A document is a <i>candidate</i>
 * if it changed in that time and no subscription selects it now. Only the peer knows whether it holds a candidate, so
 * it is asked before the lane's next CUT.
 *
 * <p>The peer responds to ASK with a FILTER of the copies that the lane's subscriptions select. Or it responds
 * with LIST_PLEASE, gets a LIST of the candidates, and returns its HITS. Only hashes cross the wire. One request is pending
 * at a time.
 *
 * <p>A lane collects candidates in <i>pages</i>. After a full page its scan waits for the responses, and then reports a
 * checkpoint that covers them. After an interruption the pages start small and double, so a session of any length
 * settles some. Loop only.
 */
final class HeldInquiry {
    private enum Phase {
        AWAITING_FILTER_OR_LIST_PLEASE,
        AWAITING_HITS
    }

    /** A request about one collection. It has no documents if the lane wants only the filter. */
    private static final class Request {
        private final SendLane lane;
        private final List<DocumentKey> documents;
        private final String collection;
        private final List<Long> queries;
        private Phase phase = Phase.AWAITING_FILTER_OR_LIST_PLEASE;

        Request(SendLane lane) {
            this.lane = lane;
            this.collection = lane.candidates().nextCollection();
            this.documents = lane.candidates().take(collection);
            this.queries = lane.subscriptions().idsOn(collection);
        }

        /** Returns false if the lane has got a further subscription, whose copies the response does not cover. */
        boolean coversLane() {
            return new TreeSet<>(queries).containsAll(lane.subscriptions().idsOn(collection));
        }
    }

    private final SendContext context;
    private final SendUnit unit;
    private final SendLanes lanes;
    private @Nullable Request pending;

    /** Identifies a request to its timeout, which outlasts the response and must not keep the candidates in memory. */
    private long requests;

    HeldInquiry(SendContext context, SendUnit unit, SendLanes lanes) {
        this.lanes = lanes;
        this.context = context;
        this.unit = unit;
    }

    boolean isPending() {
        return pending != null;
    }

    /** Asks about the lane's candidates of one collection, or for a filter that it awaits. No CUT may be unanswered. */
    void ask(SendLane lane) {
        if (pending != null) {
            throw new AssertionError(
                    "a HELD request about " + pending.collection + " is still pending: " + context.session());
        }
        if (unit.isAwaitingResponse()) {
            throw new AssertionError("a HELD request would precede the response to a CUT: " + context.session());
        }
        Request request = new Request(lane);
        if (SyncThreshold.HELD_CANDIDATES.isExceededBy(request.documents.size())) {
            throw new AssertionError(
                    "a HELD request would name " + request.documents.size() + " candidates: " + context.session());
        }
        pending = request;
        lane.candidates().unanswered = request.documents.size();
        context.session().send(new Message.Held(request.collection, question(request)));
        long number = ++requests;
        context.startRequestTimeout("HELD", () -> isPending() && requests == number);
    }

    /** Names the lane's queries if other backfills or the live lane carry further ones, whose copies are their concern. */
    private HeldStep.Question question(Request request) {
        int count = request.documents.isEmpty() ? HeldStep.Question.FILTER_ONLY : request.documents.size();
        boolean namesQueries = context.remote().answersHeldByQuery()
                && request.lane != lanes.live()
                && lanes.all().stream()
                        .anyMatch(other ->
                                other != request.lane && other.subscriptions().covers(request.collection));
        return namesQueries ? new HeldStep.AskOfQueries(count, request.queries) : new HeldStep.Ask(count);
    }

    /** Handles the response, and queues the candidates that the remote peer may hold. */
    void on(Message.Held response) {
        Request request = pending;
        if (request == null || !request.collection.equals(response.collection())) {
            throw new ProtocolException("HELD about " + response.collection() + " without a request");
        }
        SendLane lane = request.lane;
        Candidates candidates = lane.candidates();
        switch (response.step()) {
            case HeldStep.Filter(HashFilter filter)
            when request.phase == Phase.AWAITING_FILTER_OR_LIST_PLEASE -> {
                finish(request);
                enqueueHeld(lane, request.documents, filter);
                if (request.coversLane()) {
                    enqueueHeld(lane, candidates.acceptFilter(request.collection, filter), filter);
                }
            }
            case HeldStep.ListRequest please
            when request.phase == Phase.AWAITING_FILTER_OR_LIST_PLEASE -> {
                request.phase = Phase.AWAITING_HITS;
                List<Long> hashes =
                        request.documents.stream().map(candidates::hash).toList();
                HeldStep listing = hashes.isEmpty() ? HeldStep.Listing.ofNoCandidates() : new HeldStep.Listing(hashes);
                context.session().send(new Message.Held(request.collection, listing));
            }
            case HeldStep.Hits hits
            when request.phase == Phase.AWAITING_HITS && request.documents.isEmpty() -> finish(request);
            case HeldStep.Hits(List<Integer> indexes)
            when request.phase == Phase.AWAITING_HITS -> {
                finish(request);
                for (int index : indexes) {
                    if (index >= request.documents.size()) {
                        throw new ProtocolException(
                                "HELD with a hit at " + index + " in a list of " + request.documents.size());
                    }
                    lane.enqueueRepair(request.documents.get(index));
                }
            }
            default -> throw new ProtocolException("HELD about " + request.collection + " out of order");
        }
    }

    private void finish(Request request) {
        pending = null;
        request.lane.candidates().requested.remove(request.collection);
        request.lane.candidates().unanswered = 0;
    }

    private static void enqueueHeld(SendLane lane, List<DocumentKey> documents, HashFilter filter) {
        for (DocumentKey key : documents) {
            if (filter.mayContain(lane.candidates().hash(key))) {
                lane.enqueueRepair(key);
            }
        }
    }

    /**
     * The candidates of one lane that were not asked about yet, and the filters that the remote peer has sent since the
     * last CUT.
     */
    static final class Candidates {
        private static final int DOUBLINGS_MAX = 20;

        private final SendContext context;
        /** In the order of the scan, so that later changes leave the runs of an interrupted transfer whole. */
        private final SortedMap<String, Set<DocumentKey>> byCollection = new TreeMap<>();

        private int size;

        /** The number of candidates in the pending request. */
        private int unanswered;

        /** The number of candidates in this page, including those that are settled. */
        private int pageSize;

        /** How often the length of a page has doubled. */
        private int doublings;

        private final Map<String, HashFilter> filters = new TreeMap<>();

        /** The collections of {@link #requestFilter} whose response has not arrived. */
        private final SortedSet<String> requested = new TreeSet<>();

        /** Allocated on demand, since most sessions have no candidates. */
        private @Nullable ItemHash hasher;

        Candidates(SendContext context, boolean startsSmall) {
            this.doublings = startsSmall ? 0 : DOUBLINGS_MAX;
            this.context = context;
        }

        /**
         * Keeps the candidate for the next request, unless the collection's filter is known. Returns true if that
         * filter shows that the remote peer may hold the document.
         */
        boolean add(DocumentKey key) {
            if (Ablation.SKIP_HELD_INQUIRY.isOn() || !context.mayShare(key)) {
                return false;
            }
            HashFilter filter = filters.get(key.collection());
            if (filter != null) {
                return filter.mayContain(hash(key));
            }
            if (byCollection
                    .computeIfAbsent(key.collection(), name -> new LinkedHashSet<>())
                    .add(key)) {
                size++;
                pageSize++;
            }
            return false;
        }

        /** Makes the lane ask about the collection at once, unless the filter is known. The response need not be a filter. */
        void requestFilter(String collection) {
            if (!filters.containsKey(collection)) {
                requested.add(collection);
            }
        }

        boolean awaitsFilter() {
            return !requested.isEmpty();
        }

        /** Returns whether the remote peer has responded that the lane's subscriptions select none of its copies. */
        boolean isNothingHeld(String collection) {
            HashFilter filter = filters.get(collection);
            return filter != null && filter.size() == 0;
        }

        /** Returns whether the lane has nothing to ask, and awaits no filter. */
        boolean isEmpty() {
            return size == 0 && !awaitsFilter();
        }

        /** Returns whether the page is full. The lane's scan pauses until {@link #nextPage}. */
        boolean isFull() {
            return SyncThreshold.HELD_CANDIDATES.isReachedBy(pageSize)
                    || SyncThreshold.FIRST_HELD_CANDIDATES.isReachedBy(pageSize >> doublings);
        }

        /** Returns whether the remote peer has responded about every candidate, and to every request for a filter. */
        boolean areSettled() {
            return isEmpty() && unanswered == 0;
        }

        private void assertSettled(String event) {
            if (!areSettled()) {
                throw new AssertionError(event + " would pass " + (size + unanswered)
                        + " HELD candidates and the filters of " + requested + ": " + context.session());
            }
        }

        void nextPage() {
            assertSettled("a new page");
            pageSize = 0;
            doublings = Math.min(doublings + 1, DOUBLINGS_MAX);
        }

        /** Drops the filters, which lack the documents that were sent since. */
        void dropFilters() {
            filters.clear();
        }

        /** Drops the filters. From a CUT on, all departures are tracked. */
        void onCut() {
            assertSettled("a CUT");
            filters.clear();
            pageSize = 0;
        }

        private String nextCollection() {
            return requested.isEmpty() ? byCollection.firstKey() : requested.first();
        }

        /** Keeps the filter for later candidates. Removes and returns those that were added since the request. */
        private List<DocumentKey> acceptFilter(String collection, HashFilter filter) {
            filters.put(collection, filter);
            return take(collection);
        }

        private List<DocumentKey> take(String collection) {
            Set<DocumentKey> kept = byCollection.remove(collection);
            List<DocumentKey> taken = kept == null ? List.of() : List.copyOf(kept);
            size -= taken.size();
            return taken;
        }

        private long hash(DocumentKey key) {
            if (hasher == null) {
                hasher = SessionKey.heldHash();
            }
            return hasher.hash(key);
        }
    }
}
