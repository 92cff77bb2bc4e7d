package io.ibid.web.engine;

import java.security.SecureRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Drives a {@link Loop} on the test's thread. Its clock moves only in {@link #advance}, and while {@link #await} is
 * idle.
 */
public final class TestLoop implements Loop.Host {
    private final SecureRandom random = new SecureRandom();
    private final BlockingQueue<Runnable> posted = new LinkedBlockingQueue<>();
    private final Loop loop = new Loop(this);
    private long nowMs;
    private long skippedMs;
    private long turns;
    private long wakeAtMs = Long.MAX_VALUE;

    public Loop loop() {
        return loop;
    }

    /** Returns how many turns the loop has run. */
    public long turns() {
        return turns;
    }

    /** Any thread. Runs the task between two turns, as an event of the host. */
    public void post(Runnable task) {
        posted.add(task);
    }

    /** Runs one turn if one is due. */
    public boolean step() {
        for (Runnable task = posted.poll(); task != null; task = posted.poll()) {
            task.run();
        }
        if (wakeAtMs > nowMs) {
            return false;
        }
        wakeAtMs = Long.MAX_VALUE;
        turns++;
        loop.turn();
        return true;
    }

    /** Runs until only timers are left. */
    public void settle() {
        advance(0);
    }

    /** Lets virtual time pass. */
    public void advance(long ms) {
        long endMs = nowMs + ms;
        while (step() || nowMs < endMs) {
            long nextMs = Math.clamp(wakeAtMs, nowMs, endMs);
            skippedMs += nextMs - nowMs;
            nowMs = nextMs;
        }
    }

    /** Runs in real time until the condition holds, for two minutes at most. */
    public void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
        for (settle(); !condition.getAsBoolean(); settle()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("the condition did not come true");
            }
            try {
                Runnable task = posted.poll(5, TimeUnit.MILLISECONDS);
                if (task == null) {
                    nowMs += 5;
                } else {
                    task.run();
                }
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }
    }

    @Override
    public long wallMs() {
        return System.currentTimeMillis() + skippedMs;
    }

    @Override
    public long nanoTime() {
        return nowMs * 1_000_000;
    }

    @Override
    public void fill(byte[] bytes) {
        random.nextBytes(bytes);
    }

    @Override
    public void wakeAfter(long delayMs) {
        wakeAtMs = nowMs + delayMs;
    }
}
