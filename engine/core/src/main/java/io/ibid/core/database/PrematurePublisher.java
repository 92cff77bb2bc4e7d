package io.ibid.core.database;

import static io.ibid.core.threshold.Ablation.OBSERVE_BEFORE_FSYNC;
import static io.ibid.core.threshold.Ablation.SEND_BEFORE_FSYNC;

import io.ibid.core.store.Commit;
import io.ibid.core.store.Store;
import io.ibid.core.store.read.Published;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A deliberately faulty publisher, which only the simulator switches on: observers (OBSERVE_BEFORE_FSYNC) or sessions (SEND_BEFORE_FSYNC)
 * see each commit before its fsync. It lives in the core because no wrapper around the environment sees a commit before
 * it is published.
 */
final class PrematurePublisher extends CommitPublisher {
    private final Consumer<Commit> earlyObservers;
    private final @Nullable Consumer<Commit> earlySessions;
    /** With SEND_BEFORE_FSYNC, the state after the newest written commit. */
    private @Nullable Published head;

    static boolean isEnabled() {
        return OBSERVE_BEFORE_FSYNC.isOn() || SEND_BEFORE_FSYNC.isOn();
    }

    PrematurePublisher(
            Store store,
            TaskRecovery taskRecovery,
            Consumer<Commit> sets,
            Consumer<Commit> observers,
            Consumer<Commit> sessions) {
        super(
                store,
                taskRecovery,
                sets,
                OBSERVE_BEFORE_FSYNC.isOn() ? commit -> {} : observers,
                SEND_BEFORE_FSYNC.isOn() ? commit -> {} : sessions);
        this.earlyObservers = OBSERVE_BEFORE_FSYNC.isOn() ? observers : commit -> {};
        this.earlySessions = SEND_BEFORE_FSYNC.isOn() ? sessions : null;
    }

    @Override
    public void written(Commit commit) {
        earlyObservers.accept(commit);
        if (earlySessions != null) {
            Published previous = head;
            head = commit.after().acquire();
            if (previous != null) {
                previous.close();
            }
            earlySessions.accept(commit);
        }
    }

    @Override
    Published snapshotForSessions() {
        return head == null ? super.snapshotForSessions() : head.acquire();
    }
}
