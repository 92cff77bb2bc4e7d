package io.ibid.core.sync.receive;

import io.ibid.core.auth.SetMembers;
import io.ibid.core.env.Env;
import io.ibid.core.query.SubscriptionMatcher;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.storage.Batch;
import io.ibid.core.store.Commit;
import io.ibid.core.store.Writer;
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.image.StoredResumeToken;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.context.SyncConfig;
import io.ibid.core.sync.peer.Access;
import io.ibid.core.sync.progress.BackfillCounts;
import io.ibid.core.sync.progress.BackfillHistory;
import io.ibid.core.sync.progress.EvictionPosition;
import io.ibid.core.sync.progress.MergeDeferrals;
import io.ibid.core.sync.progress.ProgressiveSync;
import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.sync.progress.ResumeTokenCache;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.value.MalformedException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The state that all {@link Receiver}s of one database share, or that outlives their sessions. Loop only. */
public final class ReceiverRegistry {
    private final ResumeTokenCache tokens;
    private final Map<String, SubscriptionMatcher> matchers = new TreeMap<>();
    private final StagingStorage staging;
    private final InterruptedTransfers interrupted;
    private final ProgressiveSync progressiveSync;
    private final BackfillHistory history;
    private final LazyPush.Group lazyPushGroup = new LazyPush.Group();
    private final BackfillPrecedence.Group backfillGroup = new BackfillPrecedence.Group();

    /** The sessions by sender. There is usually one, and two while a link is half open. */
    private final SortedMap<StoreId, List<SessionContext>> sessions = new TreeMap<>();

    /** The writers that have a write in flight, each with its sender. A write may outlast its session. */
    private final Map<UnitWriter, StoreId> writing = new LinkedHashMap<>();

    /** The builds that have all their segments, at most two of each session. Only the first one runs. */
    private final Queue<TableBuild> finishingBuilds = new ArrayDeque<>();

    /** Null on a device, and on a server until its first eviction or returning device. */
    private @Nullable RecentEvictions recentEvictions;

    private boolean isProgressive;

    private boolean hasInterruptedBuild;

    /** The part of the own sets that an interrupted session has received; null for none. */
    private @Nullable SetMembers setsDraft;

    public ReceiverRegistry(
            Env env,
            SyncConfig config,
            Writer writer,
            ResumeTokenCache tokens,
            ProgressiveSync progressiveSync,
            MergeDeferrals merges) {
        this.tokens = tokens;
        this.progressiveSync = progressiveSync;
        this.history = new BackfillHistory(progressiveSync);
        this.staging = new StagingStorage(env, config, writer, merges);
        this.interrupted = new InterruptedTransfers(env.timers());
    }

    /** At startup: loads the stored resume tokens, and continues the progressive sync that one of them may record. */
    public void load(SortedMap<StoreId, StoredResumeToken> stored) {
        stored.forEach((sender, bytes) -> {
            try {
                ResumeToken token = ResumeToken.decode(bytes.bytes());
                tokens.put(sender, token);
                if (token.partial() != null) {
                    progressiveSync.restore(sender, token.partial().queries());
                }
            } catch (MalformedException unreadable) {
                // The next session with this sender logs it, and starts from the beginning.
            }
        });
    }

    /** At startup: keeps what {@link StagingSaver} has stored as interrupted transfers. */
    public void loadSavedTransfers(Published opened, BackfillCounts counts) {
        SavedTransfers.load(staging, opened, counts).forEach(interrupted::keepSaved);
    }

    // ---- sessions

    void sessionStarted(StoreId sender, SessionContext session) {
        sessions.computeIfAbsent(sender, first -> new ArrayList<>(1)).add(session);
        progressiveSync.onConnected(sender);
    }

    /**
     * Keeps the session's staged changes for the next session. If the next one has started already, nothing would
     * resume them, so they are discarded.
     */
    void sessionEnded(StoreId sender, SessionContext session, InterruptedTransfer transfer) {
        List<SessionContext> running = sessions.get(sender);
        if (running == null || !running.remove(session)) {
            transfer.discard(); // a full heap has aborted the start of the session
            return;
        }
        if (running.isEmpty()) {
            sessions.remove(sender);
            interrupted.keep(sender, transfer);
            progressiveSync.onDisconnected(sender);
        } else {
            transfer.discard();
        }
    }

    /** Ends the other sessions with the sender, so that only this session receives from it. */
    void endOtherSessions(StoreId sender, SessionContext session) {
        for (SessionContext other : List.copyOf(sessionsWith(sender))) {
            if (other != session) {
                other.fail(FaultCode.DUPLICATE, "the two peers continue over another link");
            }
        }
    }

    private List<SessionContext> sessionsWith(StoreId sender) {
        return Objects.requireNonNull(sessions.get(sender), "no session with this sender has started");
    }

    // ---- writes in flight

    void writeStarted(UnitWriter writer, StoreId sender) {
        if (writing.put(writer, sender) != null) {
            throw new AssertionError("a session with " + sender + " has a second write in flight");
        }
    }

    void writeEnded(UnitWriter writer) {
        if (writing.remove(writer) == null) {
            throw new AssertionError("a write has ended that never started");
        }
    }

    boolean isWriting(UnitWriter writer) {
        return writing.containsKey(writer);
    }

    /** Returns whether changes of this sender are being committed, for a running or an ended session. */
    public boolean isApplying(StoreId sender) {
        return writing.containsValue(sender);
    }

    /** Called when a session has ended without applying its progressive batch, so that its lane's checkpoint is wrong. */
    void onBatchLost() {
        interrupted.restartBackfills();
    }

    // ---- interrupted transfers

    /**
     * Continues the session once the sender's interrupted transfer can be read. Usually that is at once, and then the
     * scratch storage is not touched: it may be unopened, or on a full disk.
     */
    void afterFlush(StoreId sender, SessionContext session, Runnable then) {
        if (interrupted.isFlushed(sender)) {
            then.run();
        } else {
            staging.write(new Batch(), ignored -> session.event(then));
        }
    }

    /** Restarts the interrupted backfills after an eviction, which may remove documents on which they build. */
    public void onCommit(Commit commit, Access access) {
        if (!access.isDevice() && (recentEvictions != null || commit.evicts())) {
            recentEvictions(commit.before()).add(commit);
        }
        if (commit.evicts() && !evictsOnlyLost(commit, access)) {
            interrupted.restartBackfills();
        }
    }

    /** Returns a task that runs {@link EvictionReporter#evictedFrom}, or on a server its equivalent in memory. */
    Supplier<List<EvictionPosition>> evictedFrom(EvictionPosition from, Published snapshot, Access access) {
        return access.isDevice()
                ? () -> EvictionReporter.evictedFrom(from, snapshot)
                : recentEvictions(snapshot).from(from, snapshot);
    }

    /** Starts anew after a commit was missed, or after the store was reopened. */
    private RecentEvictions recentEvictions(Published now) {
        if (recentEvictions == null || !recentEvictions.isAt(now) || recentEvictions.isMostlyPurgedIn(now)) {
            recentEvictions = new RecentEvictions(now);
        }
        return recentEvictions;
    }

    /** Called for another user or other rules with sets, whose evictions {@link #onCommit} would take for losses. */
    public void onOtherSets() {
        interrupted.restartBackfills();
    }

    /** No backfill needs the documents that this peer's sets no longer cover, because a gain brings them whole. */
    private static boolean evictsOnlyLost(Commit commit, Access access) {
        if (access.login().sets() == null || commit.evictedInPlace().stream().anyMatch(access::mayReceive)) {
            return false;
        }
        for (Touch touch : commit.touched()) {
            if (touch.evicted() && access.mayReceive(touch.key())) {
                return false;
            }
        }
        return true;
    }

    /**
     * Drops all tokens and transfers, because our store has a new id. Senders have omitted the changes that came from
     * the former id, and those may be lost.
     */
    public void onStoreRenewed() {
        tokens.clear();
        interrupted.discardAll();
    }

    /** Stops waiting for a store that will not connect again, and discards its staged changes. */
    public void onStoreGone(StoreId sender) {
        interrupted.discard(sender);
        progressiveSync.end(sender);
    }

    /**
     * Called when a sender has a new store. The new store cannot resume the transfers of the former one, but takes over
     * its progressive sync.
     *
     * @return the tokens to store in one write
     */
    public List<SidePut> onStoreReplaced(StoreId former, StoreId successor) {
        interrupted.discard(former);
        SortedSet<QueryKey> partlyVisible = progressiveSync.queriesFrom(former);
        progressiveSync.onReplaced(former, successor);
        ResumeToken token = tokens.of(former);
        if (token == null || token.partial() == null) {
            return List.of();
        }
        SidePut withoutBackfill = replaceToken(former, token.withPartial(null));
        return partlyVisible.isEmpty() || tokens.of(successor) != null
                ? List.of(withoutBackfill)
                : List.of(withoutBackfill, replaceToken(successor, token.forSuccessor(partlyVisible)));
    }

    private SidePut replaceToken(StoreId sender, ResumeToken token) {
        tokens.put(sender, token);
        return SidePut.token(sender, token.encode());
    }

    InterruptedTransfers interrupted() {
        return interrupted;
    }

    // ---- queries

    /** Returns the queries that some sender has completed. */
    SortedSet<QueryKey> completeQueries() {
        return tokens.complete();
    }

    boolean wasComplete(QueryKey query) {
        return tokens.isComplete(query) || history.wasComplete(query);
    }

    public BackfillHistory history() {
        return history;
    }

    /** Returns whether some sender has completed the query, and no progressive sync shows it in parts. */
    boolean isCausallyComplete(QueryKey query) {
        return tokens.isComplete(query) && !progressiveSync.includes(query);
    }

    /** Returns a matcher for all queries of a collection, which later units use again. Only under the write lock. */
    SubscriptionMatcher matcherOf(String collection, List<SubscriptionQuery> queries) {
        SubscriptionMatcher matcher = matchers.get(collection);
        if (matcher == null || !matcher.queries().equals(queries)) {
            matcher = new SubscriptionMatcher(queries);
            matchers.put(collection, matcher);
        }
        return matcher;
    }

    /** Sets whether the backfills that start from now on may become visible in batches. */
    public void setProgressive(boolean isProgressive) {
        this.isProgressive = isProgressive;
    }

    boolean isProgressive() {
        return isProgressive;
    }

    ProgressiveSync progressiveSync() {
        return progressiveSync;
    }

    StagingStorage staging() {
        return staging;
    }

    BackfillPrecedence.Group backfillGroup() {
        return backfillGroup;
    }

    LazyPush.Group lazyPushGroup() {
        return lazyPushGroup;
    }

    Queue<TableBuild> finishingBuilds() {
        return finishingBuilds;
    }

    /** Called when a session has ended while a commit waited for its {@link TableBuild}. */
    void noteInterruptedBuild() {
        hasInterruptedBuild = true;
    }

    /**
     * Returns true once after {@link #noteInterruptedBuild}. The next commit then waits for no build, because a commit
     * outlasts its session, and all sessions may be shorter than a build.
     */
    boolean takeInterruptedBuild() {
        boolean had = hasInterruptedBuild;
        hasInterruptedBuild = false;
        return had;
    }

    void keepSetsDraft(SetMembers draft) {
        setsDraft = draft;
    }

    @Nullable
    SetMembers takeSetsDraft() {
        SetMembers draft = setsDraft;
        setsDraft = null;
        return draft;
    }
}
