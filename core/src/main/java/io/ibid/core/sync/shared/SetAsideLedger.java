package io.ibid.core.sync.shared;

import io.ibid.core.sync.peer.SetAside;
import io.ibid.core.sync.wire.Message;
import java.util.List;

/** What is known beyond a session about the documents that do not sync with one remote peer. Loop only. */
public interface SetAsideLedger {
    SetAside current();

    /** Replaces the state. It is written to disk a moment later. */
    void update(SetAside next);

    /** Queues the write of the state at once. */
    void save();

    /** Our greatest commit that the remote peer has acknowledged. It passes the documents that are set aside. */
    long acknowledged();

    /** The number of our last REFUSED to the remote peer, whether or not it arrived; 0 for none. */
    long lastReport();

    void setLastReport(long report);

    /** The remote peer's wall clock shows this time now. */
    void clockShows(long wallMs);

    /** The remote peer has refused these documents for their timestamps. */
    void refusedAsMisdated(List<Message.Refusal> refusals);
}
