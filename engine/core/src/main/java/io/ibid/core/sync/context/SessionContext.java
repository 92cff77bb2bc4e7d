package io.ibid.core.sync.context;

import io.ibid.core.env.LinkProfile;
import io.ibid.core.membership.Membership;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The services that a session offers to its sender and its receiver. Loop only. */
public interface SessionContext {

    /**
     * Runs the body, unless the session has ended, and then flushes the messages that it queued. A protocol violation
     * or an unreadable store ends the session. Every timer and completion callback of a direction must go through here.
     */
    void event(Runnable body);

    /** Queues a message. It is sent at the end of the current event, or earlier if the frame is full. */
    void send(Message message);

    /** Returns false while the remote peer's sets are being evaluated. No document may then be read for that peer. */
    boolean areRightsCurrent();

    /** Runs an {@link #event} as soon as {@link #areRightsCurrent}. */
    void whenRightsAreCurrent(Runnable body);

    Membership.Lookup memberships();

    /** Requests a new credential for neighbours. The session continues. */
    void refreshCredential();

    /** Makes the next dial exchange the token first. */
    void onCredentialOutdated();

    /**
     * Submits received changes, to be decided by the remote peer's sets at that time. If that peer cannot follow a change of
     * them, the session ends and the write fails.
     */
    void submitIfPermitted(Writer writer, Decision decision, Consumer<Decided> done);

    LinkProfile profile();

    /**
     * Returns whether the database has so many sessions that it cannot afford an empty unit for each of them after
     * every commit.
     */
    boolean isCrowded();

    /** Returns how many bytes the remote peer may send beyond those that we have staged. */
    default long creditBytes(SyncConfig config) {
        return Math.min(config.creditBytes(), profile().creditBytes());
    }

    /**
     * Returns the most bytes that the next piece of a backfill may have. If it is 0, the session wakes the sender once
     * there is capacity.
     */
    int bulkAllowance();

    /** As {@link #bulkAllowance}, for a large unit of the live lane, which goes first. */
    int liveAllowance();

    /** Counts a piece that was sent against {@link #bulkAllowance}. */
    void onBulkSent(int bytes);

    /** Lets the side channels send again, after the next step of the sender. */
    void wakeSideChannels();

    /** Runs the task once all that was sent so far has arrived, and all that the remote peer had sent by then. */
    void afterRoundTrip(Runnable task);

    /** Returns the bytes that the link has accepted but not sent yet. */
    long queuedBytes();

    /**
     * Makes the sender repair these documents, of which the remote peer has older versions, whatever the peer
     * subscribes to.
     */
    void enqueueRepairs(List<Message.NeededDocument> behind);

    /** Makes the sender send these documents, whatever the remote peer subscribes to. */
    void enqueueSurplus(List<DocumentKey> documents);

    /** Returns the queries of the remote peer's application; null until it has sent RESUME. */
    @Nullable
    List<SubscriptionQuery> remoteQueries();

    /** Makes the receiver report again that these documents were evicted here. */
    void reportEvicted(List<DocumentKey> documents);

    /**
     * Returns whether the sender has resumed an interrupted lane although this peer has more evictions than a session
     * names.
     */
    boolean hasResumedDespiteEvictions();

    /**
     * Returns whether our RESUME may carry no resume token. Without our token, the remote peer cannot find that it was
     * rolled back.
     */
    boolean mayResumeWithoutToken(Published snapshot);

    /** Sends an ERROR and ends the session. */
    void fail(FaultCode code, String text);

    /**
     * Sends an ERROR and ends the session. Whichever peer dialed waits about {@code retryAfterMs} or more before it
     * reconnects.
     */
    void fail(FaultCode code, String text, long retryAfterMs);

    boolean isEnded();
}
