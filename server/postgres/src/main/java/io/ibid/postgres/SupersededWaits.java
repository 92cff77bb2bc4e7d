package io.ibid.postgres;

import java.util.List;
import java.util.Objects;

/**
 * Drops the waiting writes that a copy supersedes, by the rule for pending events. With those events, a new generation
 * loses the markers that tell whether PostgreSQL has applied a waiting write. The documents keep their values, which the
 * copy then delivers or lists. Stateless.
 */
final class SupersededWaits {
    private static final int BATCH_WRITES = 1_000;

    private SupersededWaits() {}

    /** Returns the checkpoint afterwards. The next attempt of an interrupted copy drops the rest. */
    static Checkpoint drop(Session session, Checkpoint planned) throws InterruptedException {
        boolean keepsIbid = Objects.requireNonNull(planned.copy()).kind() == CopyPlan.Kind.KEEP_IBID;
        boolean dropsAll = keepsIbid || !session.store().configuration().hasLedger();
        List<Long> sequences = session.feed().readWaiting(WaitingWrites::sequences);
        Checkpoint stored = planned;
        for (int next = 0; next < sequences.size(); ) {
            Settlement settlement = new Settlement();
            long bytes = 0;
            for (int end = Math.min(sequences.size(), next + BATCH_WRITES);
                    next < end && !ConnectorThreshold.CONNECTOR_PUSH_BYTES.isReachedBy(bytes);
                    next++) {
                WaitingWrite write = session.feed().findWaiting(sequences.get(next));
                // The ledger cannot tell whether the event of a copy was applied, and no copy reads a removed table.
                if (write != null
                        && !write.generation().equals(planned.generation())
                        && (dropsAll || write.event().commit() == Reconciler.COMMIT)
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
                        .commit(stored, stored, (head, documents) -> settlement.write(documents));
            }
        }
        return stored;
    }
}
