package io.ibid.core.database;

import io.ibid.core.env.CoalescingTimer;
import io.ibid.core.env.Logs;
import io.ibid.core.env.Timers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.redelivery.Trimming;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.image.SetTable;
import io.ibid.core.store.read.Published;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Deletes the blobs and the delivered copies that lost values of sets have left. A run reads all of both, so nothing waits for
 * it, and a pause follows it. The {@link SetTable} records that a run is due. Loop only.
 */
final class LossCleanup {
    private static final Logger log = Logs.of(LossCleanup.class);
    private static final long PAUSE_MS = 5_000;

    private final Database database;
    private final Trimming trimming;
    private final CoalescingTimer nextRun;
    private boolean isRunning;

    LossCleanup(Database database, Timers timers, Trimming trimming) {
        this.database = database;
        this.trimming = trimming;
        this.nextRun = new CoalescingTimer(timers, this::runIfDue);
    }

    /** Does nothing during a run or a pause, since this is called again after the pause. */
    void runIfDue() {
        if (isRunning || nextRun.isPending()) {
            return;
        }
        attempt(() -> {
            long due;
            try (Published now = database.published()) {
                due = SetTable.dueCleanups(now.image());
            }
            if (due > 0) {
                isRunning = true;
                trimming.dropForbidden(then(() -> database.attachments().discardUnreferenced(then(() -> record(due)))));
            }
        });
    }

    private void record(long done) {
        database.writer()
                .submit(
                        head -> SetTable.dueCleanups(head.newest().image()) == done
                                ? head.localState(List.of(SetTable.putDueCleanups(0)))
                                : Change.NOTHING,
                        decided -> end(decided.failure()));
    }

    private Consumer<@Nullable Throwable> then(Runnable next) {
        return failure -> {
            if (failure == null) {
                attempt(next);
            } else {
                end(failure);
            }
        };
    }

    private void attempt(Runnable step) {
        try {
            step.run();
        } catch (IbidException unreadable) {
            end(unreadable);
        } catch (OutOfMemoryError full) {
            end(null);
            throw full;
        }
    }

    private void end(@Nullable Throwable failure) {
        isRunning = false;
        if (failure instanceof IbidException e && e.code() == ErrorCode.STORE_CLOSED) {
            return;
        }
        nextRun.schedule(PAUSE_MS);
        if (failure != null) {
            log.debug(
                    "Deleting the attachments of lost documents failed, and will be retried: {}", failure.getMessage());
        }
    }
}
