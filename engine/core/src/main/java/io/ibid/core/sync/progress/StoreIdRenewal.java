package io.ibid.core.sync.progress;

import io.ibid.core.env.Clock;
import io.ibid.core.env.Logs;
import io.ibid.core.store.Decided;
import io.ibid.core.store.Writer;
import io.ibid.core.store.decision.Head;
import io.ibid.core.threshold.SyncThreshold;
import org.slf4j.Logger;

/**
 * Gives the store a new id when a remote peer proves that another history has the same id. The proof may be forged, so
 * renewals are at least {@link SyncThreshold#STORE_RENEWAL_PAUSE_MS} apart. That delays no honest peer, which cannot
 * have a second proof while the new id has no history. Loop only.
 */
public final class StoreIdRenewal {
    private static final Logger log = Logs.of(StoreIdRenewal.class);

    private final Clock clock;
    private final Writer writer;
    private final Runnable onRenewed;
    private long notBeforeMs = Long.MIN_VALUE;
    private boolean isOwed;

    /** @param onRenewed called when the new id is durable, which makes the HELLO of every session out of date */
    public StoreIdRenewal(Clock clock, Writer writer, Runnable onRenewed) {
        this.clock = clock;
        this.writer = writer;
        this.onRenewed = onRenewed;
    }

    /** @param evidence why the store must have been restored or copied, for the log */
    public void request(String evidence) {
        long nowMs = clock.monotonicMs();
        if (!SyncThreshold.STORE_RENEWAL_PAUSE_MS.observe(nowMs >= notBeforeMs)) {
            return;
        }
        notBeforeMs = nowMs + SyncThreshold.STORE_RENEWAL_PAUSE_MS.value();
        isOwed = true;
        log.error("This store was restored or copied ({}). It gets a new store id and keeps its documents", evidence);
        writer.submit(Head::renewal, decided -> {
            if (decided instanceof Decided.Failed(Throwable cause)) {
                notBeforeMs = Long.MIN_VALUE; // the next proof tries again
                log.warn("Cannot write the new store id, so the store keeps its old one: {}", cause.getMessage());
            } else {
                isOwed = false;
                onRenewed.run();
            }
        });
    }

    /** Returns whether a proof was accepted, and the new id is not durable yet. */
    public boolean isOwed() {
        return isOwed;
    }
}
