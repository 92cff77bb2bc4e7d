package io.ibid.runtime.calls;

import io.ibid.core.env.Timers;
import io.ibid.core.value.Value;
import java.util.function.Supplier;

/** Sends the first value of a source to a watch, and then each change, until the watch is cancelled. */
final class PolledWatch {
    private final Call watch;
    private final Timers timers;
    private final long intervalMs;
    private final Supplier<Value> source;
    private Value sent = Value.MISSING;
    private Timers.Timer timer = () -> {};

    private PolledWatch(Call watch, Timers timers, long intervalMs, Supplier<Value> source) {
        this.watch = watch;
        this.timers = timers;
        this.intervalMs = intervalMs;
        this.source = source;
    }

    static void start(Call watch, Timers timers, long intervalMs, Supplier<Value> source) {
        PolledWatch polled = new PolledWatch(watch, timers, intervalMs, source);
        polled.poll();
        watch.onCancel(() -> polled.timer.cancel());
    }

    private void poll() {
        Value now = source.get();
        if (!now.equals(sent)) {
            sent = now;
            watch.emit(now);
        }
        timer = timers.after(intervalMs, this::poll);
    }
}
