package io.ibid.core.sync.receive;

import io.ibid.core.env.CoalescingTimer;
import io.ibid.core.env.Logs;
import io.ibid.core.store.Decided;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.image.StoredResumeToken;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.progress.BackfillHistory.HistoryUpdate;
import io.ibid.core.sync.progress.EvictionPosition;
import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.MalformedException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The resume token for one sender during one session. A token is written in the same commit as the data that it
 * describes. A unit that changes nothing makes no commit, so its token waits for the next commit or for a minute; an
 * older token is always valid. The first token that completes a query, or confirms a device's evictions, is written
 * at once. Loop only.
 */
final class ResumeTokenTracker {
    private static final Logger log = Logs.of(ResumeTokenTracker.class);

    private final ReceiveContext context;

    /** Never ahead of the durable data; null if we have no valid token. */
    private @Nullable ResumeToken current;

    /** The newest token, if it is not on disk yet. */
    private @Nullable ResumeToken unsaved;

    private final CoalescingTimer saveTimer;

    /** The complete queries of the token on disk. */
    private SortedSet<QueryKey> savedQueries = Collections.emptySortedSet();

    /** The filter tags that the sender has sent last. */
    private SortedMap<String, Long> tags = Message.NO_TAGS;

    /** The id of our store at the start of the session. */
    private @Nullable StoreId ownStore;

    /** No eviction that this session knows of is later than this commit of ours. */
    private long evictedAt;

    /** Our commit up to which the remote peer has received our changes. */
    private long arrivedUpTo;

    /** The {@link #lastAntiEntropyMs} of a token that a change of rights has invalidated. */
    private long inheritedAntiEntropyMs = Long.MAX_VALUE;

    ResumeTokenTracker(ReceiveContext context) {
        this.context = context;
        this.saveTimer = new CoalescingTimer(context.env().timers(), this::onSaveDue);
    }

    /** Starts from the token that an earlier session of this process has left, or else from the stored one. */
    @Nullable
    ResumeToken load(Published snapshot) {
        if (ownStore != null) {
            throw new AssertionError("the resume token is loaded twice: " + context.session());
        }
        ownStore = snapshot.storeId();
        ResumeToken stored = readStored(snapshot);
        ResumeToken cached = context.progress().token(context.remote());
        current = cached == null ? stored : cached;
        if (stored != null) {
            savedQueries = cached == null ? stored.complete() : reuse(cached.complete(), stored.complete());
        }
        if (current != null && current.commit() == 0) {
            // RESUME cannot carry this token, so the sender starts all queries from nothing.
            current = current.withoutComplete();
        }
        tags = current == null ? Message.NO_TAGS : current.tags();
        return current;
    }

    /** Returns the token from which {@link #load} would start. */
    @Nullable
    ResumeToken peek(Published snapshot) {
        ResumeToken cached = context.progress().token(context.remote());
        return cached == null ? readStored(snapshot) : cached;
    }

    private @Nullable ResumeToken readStored(Published snapshot) {
        StoredResumeToken stored = snapshot.token(context.sender());
        try {
            return stored == null ? null : ResumeToken.decode(stored.bytes());
        } catch (MalformedException e) {
            log.warn(
                    "Cannot read the resume token for {}, so sync with it starts from the beginning: {}",
                    context.remote().peerKey(),
                    e.getMessage());
            return null;
        }
    }

    /**
     * Prefers the existing object to an equal new one, so that an idle session shares it with the database instead of
     * holding a copy.
     */
    private static <T> T reuse(T existing, T created) {
        return created.equals(existing) ? existing : created;
    }

    // ---- reading

    @Nullable
    ResumeToken current() {
        return current;
    }

    /**
     * Returns whether we have applied a unit of this sender. A token at commit 0 only records a progressive backfill.
     */
    boolean hasPosition() {
        return current != null && current.commit() != 0;
    }

    boolean isComplete(QueryKey query) {
        return current != null && current.complete().contains(query);
    }

    /** Returns those of the queries that this sender has yet to complete. */
    List<QueryKey> incomplete(SortedSet<QueryKey> queries) {
        return queries.stream().filter(query -> !isComplete(query)).toList();
    }

    /**
     * Returns whether this sender has yet to complete a query that was complete before: by another sender, or by an
     * invalidated token.
     */
    boolean repeatsCompleteQuery(SortedSet<QueryKey> queries) {
        return incomplete(queries).stream().anyMatch(context.registry()::wasComplete);
    }

    /** Returns the queries of the progressive backfill that the token records. */
    SortedSet<QueryKey> partialQueries() {
        ResumeToken.Partial partial = current == null ? null : current.partial();
        return partial == null ? Collections.emptySortedSet() : partial.queries();
    }

    SortedMap<String, Long> tags() {
        return tags;
    }

    /**
     * The wall time of the last anti-entropy round with this sender, whatever the queries were then;
     * {@code Long.MAX_VALUE} without a token.
     */
    long lastAntiEntropyMs() {
        return current == null ? Long.MAX_VALUE : current.comparedMs();
    }

    /**
     * Returns false once our store has a new id. The sender omits the changes that it has received from the former id,
     * and those may be lost. Called under the write lock.
     */
    boolean isValidFor(Head head) {
        return head.storeId().equals(ownStore);
    }

    // ---- events that restrict the token

    /**
     * Makes the queries on these collections start from nothing; an empty list means all. The next session starts from
     * the former token again, unless a unit has replaced it.
     */
    void invalidate(List<String> collections) {
        if (collections.isEmpty()) {
            tags = Message.NO_TAGS;
            setCurrent(null);
        } else if (current != null) {
            setCurrent(current.without(collections));
        }
        unsaved = null;
    }

    /** Invalidates the token without postponing anti-entropy, because only some collections are reconciled now. */
    void invalidateKeepingAntiEntropy() {
        inheritedAntiEntropyMs = lastAntiEntropyMs();
        invalidate(List.of());
    }

    /** Keeps only these queries in the token, and parks the others. */
    void restrictTo(SortedSet<QueryKey> wanted) {
        if (current != null) {
            current = reuse(current, dropParkedIfEvicted(current, current.restrictedTo(wanted, context.wallMs())));
        }
    }

    /** Notes that documents were evicted, at this commit of ours or before. */
    void noteEviction(long commit) {
        evictedAt = Math.max(evictedAt, commit);
        current = current == null ? null : dropParkedIfEvicted(current, current);
    }

    /**
     * Drops the parked queries if an eviction is unconfirmed. A parked query promises that we hold the documents that
     * it selected. So no query is parked at a position from before an eviction, even if it is cancelled later: the
     * evicted documents have not come back yet.
     */
    private ResumeToken dropParkedIfEvicted(ResumeToken before, ResumeToken after) {
        return before.asOf() < evictedAt ? after.withoutParked() : after;
    }

    // ---- the next token

    void updateTags(SortedMap<String, Long> changes) {
        tags = ResumeToken.merged(tags, changes);
    }

    void noteArrived(long commit) {
        arrivedUpTo = commit;
    }

    /** Returns our commit up to which the remote peer has received our changes, as of its last CUT or ACK. */
    long arrivedUpTo() {
        return Math.max(arrivedUpTo, context.progress().acknowledged());
    }

    /**
     * Returns the token that holds once the unit of this CUT is applied.
     *
     * @param unreported the next session reports the evictions from this position on
     */
    ResumeToken after(Message.Cut cut, EvictionPosition unreported, SortedSet<QueryKey> complete) {

        long nowMs = context.wallMs();
        long comparedMs = Math.min(nowMs, inheritedAntiEntropyMs);
        ResumeToken next = current == null
                ? new ResumeToken(
                        cut.commit(), cut.chain(), unreported, complete, tags, new TreeMap<>(), comparedMs, null)
                : dropParkedIfEvicted(
                        current, current.advanced(cut.commit(), cut.chain(), unreported, complete, tags, nowMs));
        // Another session may have committed a progressive batch since this one loaded the token.
        SortedSet<QueryKey> partial = context.registry().progressiveSync().queriesFrom(context.sender());
        partial.removeAll(complete);
        return next.partial() != null || partial.isEmpty()
                ? next
                : next.withPartial(new ResumeToken.Partial(partial, null, tags));
    }

    /**
     * Returns the position from which the next session must report evictions. That includes an evicted version that
     * is still in flight to the remote peer, because a later session would assume that we hold it.
     *
     * @param unconfirmed the sender knew of all evictions before this position at its CUT
     */
    EvictionPosition unreported(EvictionPosition unconfirmed) {
        EvictionPosition arrived = EvictionPosition.after(Math.min(arrivedUpTo, evictedAt));
        return arrivedUpTo >= evictedAt
                ? unconfirmed
                : unconfirmed.min(current == null ? arrived : arrived.max(current.unreported()));
    }

    /**
     * Returns the token that holds once a progressive batch is applied. Before the first CUT it records nothing else.
     */
    ResumeToken withPartial(ResumeToken.Partial partial) {
        return current != null
                ? current.withPartial(partial)
                : new ResumeToken(
                        0,
                        0,
                        EvictionPosition.after(context.head()),
                        new TreeSet<>(),
                        Message.NO_TAGS,
                        new TreeMap<>(),
                        context.wallMs(),
                        partial);
    }

    /**
     * Returns whether the token is the first to record that a sync scope or a lost right withholds documents. Such a
     * token must be durable before the ACK, on which the sender drops its repairs and refusals of these documents.
     */
    boolean narrowsFilter(ResumeToken token) {
        SortedMap<String, Long> before = current == null ? Message.NO_TAGS : current.tags();
        return token.tags().entrySet().stream()
                .filter(tag -> tag.getValue() == ResumeToken.TAG_OUT_OF_SCOPE || before.containsKey(tag.getKey()))
                .anyMatch(tag -> !tag.getValue().equals(before.get(tag.getKey())));
    }

    /** Advances to a token that was written with its changes. */
    void advanceSaved(ResumeToken token) {
        setCurrent(token);
        unsaved = null;
        savedQueries = token.complete();
    }

    /** Advances to a token whose unit made no commit. */
    void advanceUnsaved(ResumeToken token) {
        boolean confirmsEvictions = confirmsEvictions(token);
        setCurrent(token);
        unsaved = token;
        if (token.commit() > 0 && (confirmsEvictions || !savedQueries.containsAll(token.complete()))) {
            // Without this token, the next session would request every document that these queries select. And a
            // device that restarts offline would not know that they are complete.
            save();
        } else {
            saveTimer.schedule(SyncThreshold.TOKEN_SAVE_MS.startTimer());
        }
    }

    private boolean confirmsEvictions(ResumeToken next) {
        return context.access().isDevice() && current != null && current.asOf() < evictedAt && next.asOf() >= evictedAt;
    }

    /** Records that an anti-entropy round has just ended. */
    void noteAntiEntropy() {
        if (current != null) {
            advanceUnsaved(current.comparedAt(context.wallMs()));
        }
    }

    private void setCurrent(@Nullable ResumeToken token) {
        if (ownStore == null) {
            throw new AssertionError("the resume token changes before it is loaded: " + context.session());
        }
        if (token != null && current != null && token.commit() < current.commit()) {
            throw new AssertionError("the resume token cannot go back to commit " + token.commit() + ": " + this);
        }
        current = token == null ? null : dropParkedIfEvicted(token, token);
        context.progress().setToken(context.remote(), current);
    }

    /** A write in flight has a newer token, which this one must not overwrite. */
    private void onSaveDue() {
        SyncThreshold.TOKEN_SAVE_MS.expired();
        if (!context.registry().isApplying(context.sender())) {
            save();
        } else if (unsaved != null && !context.session().isEnded()) {
            saveTimer.schedule(SyncThreshold.TOKEN_SAVE_MS.startTimer());
        }
    }

    private void save() {
        ResumeToken token = unsaved;
        if (token != null && !context.session().isEnded()) {
            if (current == null || token.commit() > current.commit()) {
                throw new AssertionError(
                        "a token of commit " + token.commit() + " would be stored ahead of its data: " + this);
            }
            advanceSaved(token);
            HistoryUpdate history = context.historyUpdate(token);
            List<SidePut> puts = new ArrayList<>(history.puts());
            puts.add(SidePut.token(context.sender(), token.encode()));
            context.submit(head -> head.sidePutsOnly(puts), 0, decided -> {
                if (!(decided instanceof Decided.Failed)) {
                    context.registry().history().onSaved(history);
                }
            });
        }
    }

    @Override
    public String toString() {
        return "token=" + (current == null ? "none" : current.commit());
    }
}
