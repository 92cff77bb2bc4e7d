package io.ibid.core.sync.shared;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import java.util.List;

/** A session as its two directions know it. Loop only. */
public interface SessionContext {

    /** Runs what something other than a frame causes, a timer or work that is done, and sends what came of it. */
    void event(Runnable body);

    /** Queues a message; it leaves when the event has been dealt with. */
    void send(Message message);

    /** How many bytes a message may carry of the stream of a lane. */
    int chunkBytesMax();

    /** What the link has not sent yet. */
    long queuedBytes();

    /** The partner is behind on these documents: sends what it lacks, whatever it subscribes to. */
    void owe(List<Message.Wanted> behind);

    /** The partner shall be sent these documents, whatever it subscribes to. */
    void offer(List<DocumentKey> documents);

    /** Tells the remote peer once more that these evicted documents are not here. */
    void reportEvicted(List<DocumentKey> documents);

    /** Ends the session with an ERROR. */
    void fail(FaultCode code, String text);

    /** Likewise, and asks the partner to stay away for so long; we do not dial it meanwhile either. */
    void fail(FaultCode code, String text, long retryAfterMs);

    boolean isEnded();
}
