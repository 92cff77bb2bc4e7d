package io.ibid.peer.runtime.thread;

import io.ibid.core.env.Clock;
import java.util.concurrent.TimeUnit;

/** The machine's clocks. */
public final class SystemClock implements Clock {
    @Override
    public long wallMs() {
        return System.currentTimeMillis();
    }

    @Override
    public long monotonicMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }
}
