package io.ibid.core.sync.receive;

import io.ibid.core.store.Commit;
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.peer.Access;
import io.ibid.core.sync.progress.EvictionPosition;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/**
 * Reports evicted documents in FORGET, so that the sender no longer assumes that we hold them. An eviction is
 * unconfirmed until we apply a unit whose CUT names its FORGET as read.
 *
 * <p>The evictions from before the session are its <i>backlog</i>, which may be longer than any session. It is reported
 * in pages, each after the CUT that confirms the one before. So changes pass in both directions meanwhile, and the
 * resume token records how far the report has come. Loop only.
 */
final class EvictionReporter {
    private static final long UNSENT = Long.MAX_VALUE;
    private static final long NO_PAGE = -1;

    private final ReceiveContext context;
    private List<DocumentKey> unsent = new ArrayList<>();
    private final Map<DocumentKey, Eviction> unconfirmed = new TreeMap<>();

    /** The unconfirmed evictions of this session that a subscription may select, by collection. */
    private final Map<String, Set<DocumentKey>> awaited = new TreeMap<>();

    private long lastForget;
    /** The last FORGET that an applied unit has confirmed; 0 stands for RESUME. */
    private long confirmedForget = -1;

    private final Queue<EvictionPosition> backlog = new ArrayDeque<>(0);
    /** The collections of the whole backlog, including the pages that are sent. */
    private final Set<String> backlogCollections = new TreeSet<>();
    /** The FORGET that ends the last page; 0 stands for RESUME. */
    private long pageForget = NO_PAGE;

    /** The last FORGET that has named a part of the backlog; 0 stands for RESUME. */
    private long backlogForget = NO_PAGE;

    /**
     * @param forget the number of the FORGET that reports it, or {@link #UNSENT}
     * @param commit our commit that evicted the document first, or an earlier one
     */
    private record Eviction(long forget, long commit) {}

    EvictionReporter(ReceiveContext context) {
        this.context = context;
    }

    /**
     * Returns the documents that the commit has evicted, at most one more than may be unconfirmed.
     *
     * @param mayBeInFlight tests whether we may be sending a version of a snapshot to the remote peer
     */
    List<DocumentKey> evictedBy(Commit commit, BiPredicate<Published, Record> mayBeInFlight) {
        List<DocumentKey> evicted = new ArrayList<>(commit.evictedInPlace());
        evicted.removeIf(this::isLost);
        for (Touch touch : commit.touched()) {
            if (touch.evicted() && (!isLost(touch.key()) || mayArriveLate(commit, touch.key(), mayBeInFlight))) {
                evicted.add(touch.key());
                if (SyncThreshold.UNCONFIRMED_EVICTIONS.isExceededBy(evicted.size())) {
                    break;
                }
            }
        }
        return evicted;
    }

    /**
     * Returns whether the sender knows that our sets do not cover the document. Its eviction needs no report, because a gain
     * brings it whole.
     */
    private boolean isLost(DocumentKey key) {
        Access access = context.access();
        return access.login().sets() != null
                && !access.mayReceive(key)
                && !access.isStillOfferedBy(context.remote(), key);
    }

    /** A gain would miss a version that our server commits only afterwards, and that it takes for one that we hold. */
    private boolean mayArriveLate(Commit eviction, DocumentKey key, BiPredicate<Published, Record> mayBeInFlight) {
        Record evicted = context.remote().publishesSets() ? eviction.before().record(key) : null;
        return evicted != null && mayBeInFlight.test(eviction.before(), evicted);
    }

    /** Returns the evictions from this position on, in order; at most one more than a session reports. Off the loop. */
    static List<EvictionPosition> evictedFrom(EvictionPosition from, Published snapshot) {
        Image image = snapshot.image();
        List<EvictionPosition> all =
                snapshot.evictedAfter(from.commit() - 1, SyncThreshold.RESUME_EVICTIONS.intValue() + 1).stream()
                        .map(key -> new EvictionPosition(
                                Objects.requireNonNull(image.eviction(image.collection(key.collection()), key.id()))
                                        .commit(),
                                key))
                        .toList();
        // A truncated list must still exceed the limit, so it is not filtered.
        return all.size() > SyncThreshold.RESUME_EVICTIONS.value()
                ? all
                : all.stream().filter(eviction -> eviction.compareTo(from) >= 0).toList();
    }

    /** Filters the result of {@link #evictedFrom}, unless that is truncated. */
    List<EvictionPosition> withoutLost(List<EvictionPosition> all) {
        return all.size() > SyncThreshold.RESUME_EVICTIONS.value()
                ? all
                : all.stream().filter(eviction -> !isLost(documentOf(eviction))).toList();
    }

    /** Omits the documents that the remote peer may not read, since it must not learn their ids. */
    List<DocumentKey> revealable(List<DocumentKey> documents) {
        return documents.stream().filter(this::isRevealable).toList();
    }

    private boolean isRevealable(DocumentKey key) {
        return context.access().mayRead(context.remote(), context.remote().presentPermissions(), key);
    }

    void addBacklog(List<EvictionPosition> evictions) {
        evictions.stream()
                .filter(eviction -> isRevealable(documentOf(eviction)))
                .forEach(backlog::add);
        backlog.forEach(eviction -> backlogCollections.add(documentOf(eviction).collection()));
    }

    /** Returns whether all evictions from before the session were in these collections. */
    boolean isBacklogWithin(List<String> collections) {
        return collections.containsAll(backlogCollections);
    }

    static DocumentKey documentOf(EvictionPosition eviction) {
        return Objects.requireNonNull(eviction.document());
    }

    /** Removes the first page of the backlog, which the first CUT confirms. */
    List<DocumentKey> takePageForResume() {
        if (lastForget != 0) {
            throw new AssertionError("FORGET " + lastForget + " has preceded RESUME: " + context.session());
        }
        pageForget = backlog.isEmpty() ? NO_PAGE : 0;
        backlogForget = pageForget;
        return takePage().stream().map(EvictionReporter::documentOf).toList();
    }

    private List<EvictionPosition> takePage() {
        int listBytes = context.config().listBytesMax();
        ListBudget budget = new ListBudget(Math.min(listBytes, SyncThreshold.EVICTION_PAGE_BYTES.intValue()));
        List<EvictionPosition> page = new ArrayList<>();
        while (!backlog.isEmpty() && budget.tryAdd(documentOf(backlog.element()), 0)) {
            page.add(backlog.remove());
        }
        if (!page.isEmpty()) {
            SyncThreshold.EVICTION_PAGE_BYTES.observe(!backlog.isEmpty());
        }
        return page;
    }

    /** Sends the queued documents, and the first page of the backlog unless RESUME has carried it. */
    void startReport() {
        if (!backlog.isEmpty() && pageForget == NO_PAGE) {
            sendPage();
        } else {
            flush();
        }
    }

    /**
     * Sends the next page if the last one is confirmed. The page also waits until no evicted version can be in flight
     * to the remote peer, since the resume token could not record it.
     */
    void continueReport(long arrivedUpTo) {
        if (!backlog.isEmpty()
                && confirmedForget >= pageForget
                && arrivedUpTo >= backlog.element().commit()) {
            sendPage();
        }
    }

    private void sendPage() {
        long before = lastForget;
        takePage().forEach(eviction -> add(List.of(documentOf(eviction)), eviction.commit()));
        flush();
        pageForget = lastForget;
        backlogForget = lastForget > before ? lastForget : backlogForget;
    }

    /**
     * Sends a page of documents whose evictions the resume token need not record, because each session reports them.
     */
    void sendPage(List<DocumentKey> documents) {
        add(documents, context.head() + 1);
        flush();
        pageForget = documents.isEmpty() ? pageForget : lastForget;
    }

    /** Returns whether an applied unit has brought back what we had evicted before the session, as far as it is selected. */
    boolean isBacklogConfirmed() {
        return backlog.isEmpty() && confirmedForget >= backlogForget;
    }

    /** Notes that an evicted document may come back, if it was queued. */
    void await(DocumentKey key) {
        if (unconfirmed.containsKey(key)) {
            awaited.computeIfAbsent(key.collection(), first -> new TreeSet<>()).add(key);
        }
    }

    private void awaitOnlyUnconfirmed() {
        awaited.values().forEach(keys -> keys.removeIf(each -> !unconfirmed.containsKey(each)));
        awaited.values().removeIf(Set::isEmpty);
    }

    /** Omits the queries on collections with a document that was evicted in this session, and may be about to come back. */
    SortedSet<QueryKey> withoutAwaited(SortedSet<QueryKey> queries) {
        if (awaited.isEmpty()) {
            return queries;
        }
        SortedSet<QueryKey> rest = new TreeSet<>(queries);
        rest.removeIf(query -> awaited.containsKey(query.collection()));
        return rest;
    }

    boolean arePagesConfirmed() {
        return backlog.isEmpty() && confirmedForget >= pageForget;
    }

    /** Queues the documents for {@link #flush}. They were evicted at this commit of ours or later. */
    void add(List<DocumentKey> documents, long commit) {
        if (documents.isEmpty()) {
            return;
        }
        unsent.addAll(documents);
        markUnsent(documents, commit);
    }

    private void markUnsent(List<DocumentKey> documents, long commit) {
        documents.forEach(key -> unconfirmed.merge(
                key,
                new Eviction(UNSENT, commit),
                (earlier, later) -> new Eviction(UNSENT, Math.min(earlier.commit, commit))));
    }

    /**
     * Reports the evictions of a commit that the remote peer's sets have not seen, once they show which ids it may learn. The
     * resume token does not pass the evictions meanwhile.
     */
    void addWhenRevealable(List<DocumentKey> documents, long commit, Runnable flush) {
        markUnsent(documents, commit);
        context.session().whenRightsAreCurrent(() -> {
            documents.stream().filter(key -> !isRevealable(key)).forEach(unconfirmed::remove);
            awaitOnlyUnconfirmed();
            add(revealable(documents), commit);
            flush.run();
        });
    }

    /** Sends the queued documents, in as many messages as they need. Those that we would only refuse stay queued. */
    void flush() {
        List<DocumentKey> queued = unsent;
        List<DocumentKey> rest = new ArrayList<>();
        unsent = new ArrayList<>();
        for (DocumentKey key : queued) {
            (context.access().isStillOfferedBy(context.remote(), key) ? unsent : rest).add(key);
        }
        while (!rest.isEmpty()) {
            List<DocumentKey> part = rest.subList(0, ListBudget.countFitting(context.config(), rest));
            rest = rest.subList(part.size(), rest.size());
            lastForget++;
            part.forEach(key ->
                    unconfirmed.computeIfPresent(key, (same, eviction) -> new Eviction(lastForget, eviction.commit)));
            context.session().send(new Message.Forget(lastForget, part));
        }
    }

    int unconfirmedCount() {
        return unconfirmed.size();
    }

    /** Returns a copy of the evictions that a sender does not know if it has read up to this FORGET. */
    Set<DocumentKey> unconfirmedAt(long forgetSeen) {
        Set<DocumentKey> keys = new TreeSet<>();
        unconfirmed.forEach((key, eviction) -> {
            if (eviction.forget > forgetSeen) {
                keys.add(key);
            }
        });
        return keys;
    }

    /** Returns the position before which a sender knows all evictions if it has read up to this FORGET. */
    EvictionPosition firstUnconfirmed(long forgetSeen) {
        EvictionPosition first = backlog.isEmpty() ? EvictionPosition.after(context.head()) : backlog.element();
        for (Map.Entry<DocumentKey, Eviction> entry : unconfirmed.entrySet()) {
            if (entry.getValue().forget > forgetSeen) {
                first = first.min(new EvictionPosition(entry.getValue().commit, entry.getKey()));
            }
        }
        return first;
    }

    /** Called when a unit was applied whose sender had read up to this FORGET. */
    void confirm(long forgetSeen) {
        confirmedForget = forgetSeen;
        unconfirmed.values().removeIf(eviction -> eviction.forget <= forgetSeen);
        awaitOnlyUnconfirmed();
    }
}
