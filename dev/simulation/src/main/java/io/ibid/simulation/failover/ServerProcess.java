package io.ibid.simulation.failover;

import io.ibid.core.env.Clock;
import io.ibid.core.env.Randomness;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.simulation.network.VirtualTime;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * One incarnation of a server's process. It has a clock, and models its threads as events, which a pause delays and a
 * crash drops.
 */
final class ServerProcess implements Clock, Randomness {
    private static final long WALL_START_MS = 1_750_000_000_000L;

    private final VirtualTime time;
    private final SplittableRandom random;
    private final long skewMs;
    private boolean isUp = true;
    private long pausedUntilUs;

    ServerProcess(VirtualTime time, SplittableRandom random) {
        this.time = time;
        this.random = random;
        this.skewMs = random.nextLong(-60_000, 60_000);
    }

    boolean isUp() {
        return isUp;
    }

    boolean isRunning() {
        return isUp && time.nowUs() >= pausedUntilUs;
    }

    void kill() {
        isUp = false;
    }

    void pauseFor(long us) {
        pausedUntilUs = time.nowUs() + us;
    }

    /** Runs a task after a delay and any pause. Tasks keep their order across a pause. */
    void after(long delayUs, Runnable task) {
        time.after(delayUs, () -> {
            if (isRunning()) {
                task.run();
            } else if (isUp) {
                after(pausedUntilUs - time.nowUs(), task);
            }
        });
    }

    /**
     * Blocks one of the process's threads until the condition holds. The rest of the run continues inside this call.
     */
    void block(BooleanSupplier until) {
        while (!isRunning() || !until.getAsBoolean()) {
            if (!isUp) {
                throw new IbidException(ErrorCode.STORE_CLOSED, "the process has died");
            }
            time.step();
        }
    }

    @Override
    public long wallMs() {
        return WALL_START_MS + monotonicMs() + skewMs;
    }

    @Override
    public long monotonicMs() {
        return time.nowUs() / 1_000;
    }

    @Override
    public void fill(byte[] bytes) {
        random.nextBytes(bytes);
    }

    @Override
    public long below(long bound) {
        return random.nextLong(bound);
    }
}
