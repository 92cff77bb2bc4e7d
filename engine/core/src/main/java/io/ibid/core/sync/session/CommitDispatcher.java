package io.ibid.core.sync.session;

import io.ibid.core.env.Logs;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.store.Commit;
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.peer.Access;
import io.ibid.core.sync.subscription.Selection;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Passes each commit to the sessions that it concerns, so that a write costs the same however many other devices are
 * connected.
 *
 * <p>A session is <i>active</i> or <i>dormant</i>. An active one gets every commit. In a crowded database, a session
 * becomes dormant between its events, even while it has work in flight, and its subscriptions enter the
 * {@link SubscriptionIndex}. It becomes active again before any of its own events, and before a commit that
 *
 * <ul>
 *   <li>changes a document that its remote peer may read, and that one of its subscriptions selects before or after the
 *       change;
 *   <li>comes from its remote peer, which may need repairs;
 *   <li>evicts a document that its remote peer may read, or brings one back. Only a server tells those from other
 *       evictions, and only while it retains no copies;
 *   <li>is so large that matching it would take longer than activating all sessions.
 * </ul>
 *
 * So the sender of a dormant session has missed only commits in which it would have found nothing, and if it was caught
 * up it skips them at once. Its keepalive timer is an event too, and sends the CUT that advances the remote peer's
 * resume token. Loop only.
 */
public final class CommitDispatcher {
    private static final Logger log = Logs.of(CommitDispatcher.class);

    /** Reading both versions of a document takes as long as this many tests of a condition. */
    private static final int TESTS_PER_DOCUMENT = 32;

    /** Activating this many sessions costs about as much as {@link SyncThreshold#DISPATCH_TESTS}. */
    private static final int SESSIONS_PER_BUDGET = 128;

    private final Access access;
    private final ReaderIndex readers;
    private final Set<Session> active = new LinkedHashSet<>();
    private final Set<Session> dormant = new LinkedHashSet<>();

    /** The dormant sessions by remote store. There is usually one, and two while a link is half open. */
    private final Map<StoreId, List<Session>> dormantByStore = new LinkedHashMap<>();

    private final SubscriptionIndex index = new SubscriptionIndex();

    /** The last commit that the dormant sessions may skip. */
    private long head;

    private long deliveries;
    private long candidates;
    private boolean verifies;

    public CommitDispatcher(Access access) {
        this.access = access;
        this.readers = new ReaderIndex(access);
    }

    public void add(Session session) {
        active.add(session);
    }

    public void remove(Session session) {
        activate(session);
        active.remove(session);
        index.remove(session);
        readers.remove(session);
    }

    public boolean isCrowded() {
        return SyncThreshold.CROWD_SESSIONS.isExceededBy(active.size() + dormant.size());
    }

    /** Returns how often a session was given a commit. */
    public long deliveries() {
        return deliveries;
    }

    /**
     * Returns how many subscriptions the index has named for a changed document, each of which may have to be tested.
     */
    public long candidates() {
        return candidates;
    }

    public void verifySkippedSessions() {
        verifies = true;
    }

    public void onCommit(Commit commit) {
        // A cell's returning tills deliver in bulk, which even a few connected sessions should not each scan.
        boolean isBulk = access.isRegional()
                && SyncThreshold.BACKLOG_STEP_DOCUMENTS.isExceededBy(commit.touchedUpTo(Integer.MAX_VALUE));
        if (isCrowded() || isBulk) {
            active.stream().filter(Session::maySkipCommits).toList().forEach(this::deactivate);
        }
        RoutedEvictions evictions = commit.evicts() ? route(commit) : null;
        if (commit.evicts()) {
            dormant.stream()
                    .filter(session -> isConcerned(evictionsOf(session, evictions)))
                    .toList()
                    .forEach(this::activate);
        }
        if (!dormant.isEmpty() && !activateConcerned(commit)) {
            List.copyOf(dormant).forEach(this::activate);
        }
        if (verifies) {
            dormant.forEach(session -> verifyUnconcerned(session, commit));
        }
        head = commit.id();
        deliveries += active.size();
        List.copyOf(active).forEach(session -> session.onCommit(commit, evictionsOf(session, evictions)));
    }

    /** Returns null if each session must read the evictions itself. A peer with sets omits those that it has lost. */
    private @Nullable RoutedEvictions route(Commit commit) {
        if (access.isDevice() || access.login().sets() != null || (active.isEmpty() && dormant.isEmpty())) {
            return null;
        }
        updateReaders();
        try {
            return new RoutedEvictions(commit, readers);
        } catch (IbidException e) {
            log.debug("Cannot route commit {}, so each session reads it and reports its own failure", commit.id(), e);
            return null;
        }
    }

    private static boolean isConcerned(@Nullable List<DocumentKey> routed) {
        return routed == null || !routed.isEmpty();
    }

    private void updateReaders() {
        readers.update(active);
        readers.update(dormant);
    }

    private @Nullable List<DocumentKey> evictionsOf(Session session, @Nullable RoutedEvictions evictions) {
        return evictions != null && session.isOpen() && access.serves(Objects.requireNonNull(session.remote()))
                ? evictions.of(session)
                : null;
    }

    private void deactivate(Session session) {
        if (!active.remove(session) || dormant.contains(session)) {
            throw new AssertionError("a session becomes dormant twice after commit " + head + ": " + session);
        }
        index.put(session, session.sender().allQueries());
        dormant.add(session);
        dormantByStore
                .computeIfAbsent(storeOf(session), store -> new ArrayList<>(1))
                .add(session);
    }

    /** Makes a dormant session active, and has no effect on any other. */
    public void activate(Session session) {
        if (dormant.remove(session)) {
            dormantByStore.computeIfPresent(storeOf(session), (store, sessions) -> {
                sessions.remove(session);
                return sessions.isEmpty() ? null : sessions;
            });
            active.add(session);
            session.sender().skipTo(head, index.skipped(session));
        }
    }

    private static StoreId storeOf(Session session) {
        return Objects.requireNonNull(session.remote()).storeId();
    }

    /** Activates the sessions that the commit concerns. Returns false if any dormant session may still be concerned. */
    private boolean activateConcerned(Commit commit) {
        StoreId origin = commit.origin();
        if (origin != null) {
            List.copyOf(dormantByStore.getOrDefault(origin, List.of())).forEach(this::activate);
        }
        try {
            boolean mayRetain = commit.evicts() && commit.after().retained().count() > 0;
            return !mayRetain && activateSubscribers(commit);
        } catch (IbidException e) {
            log.debug("Cannot match commit {}, so each session reads it and reports its own failure", commit.id(), e);
            return false;
        }
    }

    private boolean activateSubscribers(Commit commit) {
        if (commit.collections().stream().noneMatch(index::covers)) {
            return true;
        }
        Map<String, Integer> changed = new TreeMap<>();
        long tests = 0;
        int budgets = Math.max(1, dormant.size() / SESSIONS_PER_BUDGET);
        boolean areReadersUpdated = false;
        for (Touch touch : commit.touched()) {
            if (touch.evicted()) {
                continue;
            }
            if (SyncThreshold.DISPATCH_TESTS.isReachedBy(tests / budgets)) {
                return false;
            }
            tests += TESTS_PER_DOCUMENT;
            String collection = touch.key().collection();
            if (index.covers(collection) && !dormant.isEmpty()) {
                changed.merge(collection, 1, Integer::sum);
                commit.after().syncReads().count();
                Record before = commit.before().record(touch.key());
                if (before == null && commit.before().wasEvicted(touch.key())) {
                    if (!areReadersUpdated) {
                        updateReaders();
                        areReadersUpdated = true;
                    }
                    tests += readers.find(touch.key(), this::activate);
                }
                Record after = commit.after().record(touch.key());
                long earlier = candidates;
                index.find(collection, before, after, (session, queries) -> {
                    candidates += queries.size();
                    if (dormant.contains(session)
                            && queries.stream().anyMatch(query -> selects(query, after) || selects(query, before))
                            && session.sender().mayRead(touch.key())) {
                        activate(session);
                    }
                });
                tests += candidates - earlier;
            }
        }
        changed.forEach(index::countChanges);
        return true;
    }

    private static boolean selects(SubscriptionQuery query, @Nullable Record record) {
        return record != null && Selection.selects(query, record);
    }

    /** Asks the sender's own lanes, as an active session would, and does not use the index. */
    private static void verifyUnconcerned(Session session, Commit commit) {
        boolean isConcerned = !session.isEnded()
                && (!session.maySkipCommits() || session.sender().isConcernedBy(commit));
        if (isConcerned) {
            throw new AssertionError("commit " + commit.id() + " has skipped a session that it concerns: " + session);
        }
    }
}
