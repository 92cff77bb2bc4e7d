package io.ibid.postgres.waiting;

import io.ibid.postgres.change.ConnectorEvents;
import io.ibid.postgres.change.WaitingWrite;
import io.ibid.postgres.session.ConnectorSession;
import io.ibid.postgres.store.ConnectorCheckpoint;
import io.ibid.postgres.store.ConnectorThreshold;
import io.ibid.postgres.store.CopyPlan;
import java.util.List;
import java.util.Objects;

/**
 * Drops the waiting writes of an earlier generation if the documents win anyway, or if the ledger cannot tell whether
 * PostgreSQL has applied them. The documents keep their values, which the copy then delivers or lists. Stateless.
 */
public final class SupersededWaits {
    private static final int BATCH_WRITES = 1_000;

    private SupersededWaits() {}

    /** Returns the checkpoint afterwards. The next attempt of an interrupted copy drops the rest. */
    public static ConnectorCheckpoint drop(ConnectorSession session, ConnectorCheckpoint planned)
            throws InterruptedException {
        boolean keepsIbid = Objects.requireNonNull(planned.copy()).kind() == CopyPlan.Kind.KEEP_IBID;
        boolean dropsAll = keepsIbid || !session.store().configuration().hasLedger();
        List<Long> sequences = WaitingWrites.read(session.feed(), WaitingWrites::sequences);
        CopyPlan listing = Objects.requireNonNull(planned.copy()).withAtLeast(CopyPlan.Undelivered.BY_LEDGER);
        ConnectorCheckpoint stored = planned;
        for (int next = 0; next < sequences.size(); ) {
            PushSettlement settlement = new PushSettlement();
            long bytes = 0;
            for (int end = Math.min(sequences.size(), next + BATCH_WRITES);
                    next < end && !ConnectorThreshold.CONNECTOR_PUSH_BYTES.isReachedBy(bytes);
                    next++) {
                WaitingWrite write = WaitingWrites.findPublished(session.feed(), sequences.get(next));
                // The ledger cannot tell whether the event of a copy was applied, and no copy reads a removed table.
                if (write != null
                        && !write.generation().equals(planned.generation())
                        && (dropsAll || write.event().commit() == ConnectorEvents.COPY_COMMIT)
                        && session.settings()
                                .collections()
                                .contains(write.event().key().collection())) {
                    settlement.remove(write);
                    bytes += WaitingWrite.sizeOf(write.event());
                }
            }
            if (settlement.changesWaits()) {
                stored = session.store()
                        .writer()
                        .commit(stored, stored.withCopy(listing), (head, documents) -> settlement.write(documents));
            }
        }
        return stored;
    }
}
