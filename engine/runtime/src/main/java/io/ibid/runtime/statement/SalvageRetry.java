package io.ibid.runtime.statement;

import io.ibid.core.database.DamageWatch;
import io.ibid.core.env.Timers;
import io.ibid.core.salvage.SalvageInterruption;
import io.ibid.core.storage.file.DamagedFileException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Decides when a statement that has met damage may run again. A device salvages its store, and then repeats the
 * statement once, so that the application sees no error. Any thread.
 */
public record SalvageRetry(DamageWatch watch, Timers timers) {
    /** The wait is limited because the salvage waits for open transactions, one of which may wait for the statement. */
    private static final long WAIT_MS = 60_000;

    /**
     * Returns whether a salvage will remove the cause of a failure. Such a failure leaves a mutation without effect.
     */
    public boolean appliesTo(Throwable failure) {
        return (failure instanceof DamagedFileException || failure instanceof SalvageInterruption) && watch.salvages();
    }

    /** @param next runs once, on the loop. It receives whether the salvage has succeeded in time */
    public void afterSalvage(Consumer<Boolean> next) {
        AtomicBoolean hasEnded = new AtomicBoolean();
        Consumer<Boolean> once = isWhole -> {
            if (!hasEnded.getAndSet(true)) {
                next.accept(isWhole);
            }
        };
        timers.after(0, () -> {
            Timers.Timer deadline = timers.after(WAIT_MS, () -> once.accept(false));
            watch.afterSalvage(() -> {
                deadline.cancel();
                boolean isWhole = watch.damage() == null;
                // The salvage applies the login again after this callback, in the same task.
                timers.after(0, () -> once.accept(isWhole));
            });
        });
    }
}
