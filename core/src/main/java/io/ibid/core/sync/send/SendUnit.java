package io.ibid.core.sync.send;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.threshold.SyncThreshold;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The unit that a supplier is making, the CUT that closed the one before, and the partner's answer to it. Loop only. */
final class SendUnit {
    /** The head that the partner knows of: the last CUT, or where it resumed. */
    private long lastCut;

    private long lastCutAtMs;
    /** The last piece on the live lane that a CUT has closed. */
    private long closed;

    private boolean isRepeated;
    private Message.@Nullable Cut unanswered;
    /** How often each document was needed. */
    private Map<DocumentKey, Integer> needs = Collections.emptyMap();

    private long needed;

    void begun(long nowMs) {
        lastCutAtMs = nowMs;
    }

    void resumed(long commit) {
        lastCut = commit;
    }

    long lastCut() {
        return lastCut;
    }

    long lastCutAtMs() {
        return lastCutAtMs;
    }

    /** Whether there is something in it, now that the live lane has carried so many pieces. */
    boolean hasContent(long sequence) {
        return isRepeated || sequence > closed;
    }

    boolean isUnanswered() {
        return unanswered != null;
    }

    /** Whether a CUT has closed a unit that is not acknowledged yet. */
    boolean isInFlight() {
        return unanswered != null || isRepeated;
    }

    /** How long an empty unit up to this commit waits for company, 0 for no longer, negative for ever. */
    long emptyWaitMs(long at, boolean isForeign, long nowMs) {
        if (at == lastCut) {
            return -1;
        }
        SyncThreshold delay = isForeign ? SyncThreshold.EMPTY_UNIT_MS : SyncThreshold.OWN_EMPTY_UNIT_MS;
        return delay.isReachedBy(nowMs - lastCutAtMs) ? 0 : lastCutAtMs + delay.value() - nowMs;
    }

    void cut(Message.Cut cut, long nowMs) {
        unanswered = cut;
        isRepeated = false;
        closed = cut.sequence();
        lastCut = cut.commit();
        lastCutAtMs = nowMs;
    }

    void on(Message.Ack ack) {
        Message.Cut cut = answered("ACK");
        if (ack.commit() != cut.commit()) {
            throw new ProtocolException("ACK of " + ack.commit() + ", but the CUT was of " + cut.commit());
        }
        unanswered = null;
        needs = Collections.emptyMap();
        needed = 0;
    }

    /** @param sent how many documents the unit has carried so far, those that were needed before counted again */
    void on(Message.Need need, long sent) {
        answered("NEED");
        needs = needs.isEmpty() ? new TreeMap<>() : needs;
        needed += need.documents().size();
        if (needed > sent) {
            throw new ProtocolException(
                    FaultCode.NEED, "NEED of " + needed + " documents of a unit that has carried " + sent);
        }
        unanswered = null;
        isRepeated = true;
        for (Message.Wanted wanted : need.documents()) {
            int times = needs.merge(wanted.key(), 1, Integer::sum);
            if (SyncThreshold.NEEDS_PER_DOCUMENT.isReachedBy(times)) {
                throw new ProtocolException(
                        FaultCode.NEED,
                        "document " + wanted.key().id() + " in " + wanted.key().collection() + " was needed " + times
                                + " times in one unit");
            }
        }
    }

    private Message.Cut answered(String by) {
        Message.Cut cut = unanswered;
        if (cut == null) {
            throw new ProtocolException(by + " without an unanswered CUT");
        }
        return cut;
    }
}
