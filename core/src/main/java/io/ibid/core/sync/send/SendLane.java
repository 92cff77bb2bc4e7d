package io.ibid.core.sync.send;

import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.shared.RecentChanges;
import io.ibid.core.sync.wire.Message;
import java.util.List;

/**
 * What a partner gets on one lane: its queries there, where it stands with them in our history, and the stream that brings them. Lives
 * until its CUT; the live lane as long as the session. Loop only.
 */
final class SendLane {

    private final SendStream stream;
    private final Suspects suspects;
    private final LaneSubscriptions interest = new LaneSubscriptions();
    private final ChangeCursor cursor;
    private boolean isDrained;

    SendLane(SendStream stream, StoreId partner, Suspects suspects, RecentChanges fresh, Evictions evictions) {
        this.stream = stream;
        this.suspects = suspects;
        this.cursor = new ChangeCursor(interest, partner, suspects, fresh, evictions);
        cursor.startAt(Long.MAX_VALUE);
    }

    int number() {
        return stream.number();
    }

    SendStream stream() {
        return stream;
    }

    LaneSubscriptions interest() {
        return interest;
    }

    ChangeCursor cursor() {
        return cursor;
    }

    Suspects suspects() {
        return suspects;
    }

    /**
     * Reads on, by one piece at most, and sends what is full as far as the credit goes.
     *
     * @return whether more can be done at once
     */
    boolean advance(Published snapshot) {
        isDrained = !stream.isFull() && cursor.gather(snapshot, stream) && !stream.isFull();
        if (interest.isReconciling()) {
            // The cursor has passed over that query's documents: a session that went on from here would never get them.
            stream.forgetMarks();
        }
        sendFullChunks(snapshot);
        return !isDrained && stream.maySend() && !suspects.isFull();
    }

    /**
     * Like {@link #advance}, but sends only what waits out of turn, and leaves the cursor where it is.
     *
     * @return whether more can be done at once
     */
    boolean sendOutOfTurn(Published snapshot) {
        isDrained = false;
        cursor.gatherOutOfTurn(snapshot, stream);
        sendFullChunks(snapshot);
        return stream.maySend() || !cursor.isBackedUp();
    }

    private void sendFullChunks(Published snapshot) {
        while (stream.isFull() && stream.maySend()) {
            stream.send(snapshot);
        }
    }

    /** Everything behind this commit is looked at again. */
    void moveBackTo(long since) {
        cursor.moveBackTo(since);
        stream.forgetMarks();
    }

    /** The partner has all that the query selected at the commit, as far as the filter let it through then. */
    void settled(long query, long commit) {
        interest.settled(query, commit);
        moveBackTo(interest.isReopened() ? 0 : commit);
    }

    /** Takes up a download that broke off in an earlier session, with all its queries. */
    void carryOn(List<RemoteSubscription> queries, Message.Unfinished download) {
        queries.forEach(wanted -> wanted.wasReconciled = true);
        interest.addAll(queries);
        cursor.carryOn(interest.since(), download.reached());
        download.needed().forEach(wanted -> cursor.needed(wanted.key(), wanted.vector()));
    }

    /** Does nothing for now. */
    void rest() {
        isDrained = false;
    }

    /** Whether it is time to ask the partner what it holds. */
    boolean hasQuestion() {
        return !suspects.isEmpty() && (isDrained || suspects.isFull());
    }

    /** Whether all that there was in the snapshot that was read last has been dealt with. */
    boolean isCaughtUp() {
        return isDrained && suspects.isEmpty() && !interest.isReconciling();
    }

    /** A CUT: the partner has everything up to the commit, or will have with the unit under way. */
    void cut(long at) {
        stream.cut();
        interest.caughtUp(at);
        cursor.cut(at);
        suspects.cut();
    }
}
