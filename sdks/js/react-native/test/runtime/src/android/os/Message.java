package android.os;

import java.util.concurrent.Delayed;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A task in a {@link Looper}. Those that are due at the same time keep their order. */
public final class Message implements Delayed {
    private static final AtomicLong COUNT = new AtomicLong();

    final Handler handler;
    final Runnable task;
    private final long dueNs;
    private final long number = COUNT.incrementAndGet();

    Message(Handler handler, Runnable task, long delayMs) {
        this.handler = handler;
        this.task = task;
        this.dueNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMs);
    }

    @Override
    public long getDelay(TimeUnit unit) {
        return unit.convert(dueNs - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    @Override
    public int compareTo(Delayed delayed) {
        Message other = (Message) delayed;
        return dueNs == other.dueNs ? Long.compare(number, other.number) : Long.compare(dueNs, other.dueNs);
    }
}
