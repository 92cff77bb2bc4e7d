package io.ibid.runtime.calls;

import io.ibid.core.env.Timers;
import io.ibid.core.value.Value;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Sends the first value of a source to a watch, and then each change, until the watch is cancelled. */
final class PolledWatch {
    /** The delay that sets no timer, so that only a call of {@link #poll} reads the source again. */
    static final long NEVER = -1;

    private final Call watch;
    private final Timers timers;
    private final LongSupplier delayMs;
    private final Supplier<Value> source;
    private Value sent = Value.MISSING;
    private Timers.Timer timer = () -> {};

    private PolledWatch(Call watch, Timers timers, LongSupplier delayMs, Supplier<Value> source) {
        this.watch = watch;
        this.timers = timers;
        this.delayMs = delayMs;
        this.source = source;
    }

    /** @param delayMs returns the time until the next poll, or {@link #NEVER} */
    static PolledWatch start(Call watch, Timers timers, LongSupplier delayMs, Supplier<Value> source) {
        PolledWatch polled = new PolledWatch(watch, timers, delayMs, source);
        polled.poll();
        watch.onCancel(() -> polled.timer.cancel());
        return polled;
    }

    /** Reads the source now, and again after the delay. The watch must not be cancelled. */
    void poll() {
        timer.cancel();
        long nextMs = delayMs.getAsLong();
        timer = nextMs == NEVER ? () -> {} : timers.after(nextMs, this::poll);
        Value now = source.get();
        if (!now.equals(sent)) {
            sent = now;
            watch.emit(now);
        }
    }
}
