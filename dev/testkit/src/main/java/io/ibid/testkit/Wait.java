package io.ibid.testkit;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.ThrowingRunnable;

/**
 * Waits for something that must happen. The condition is checked at once, on the calling thread, and an exception from
 * it ends the wait.
 *
 * <p>To show that something does not happen, wait for the rejection or for a later event, and then assert.
 */
public final class Wait {
    /**
     * The deadline of every such wait, also for futures, queues and latches. Only a hung test takes this long, even on
     * a busy machine.
     */
    public static final long LIMIT_SECONDS = 300;

    public static final Duration LIMIT = Duration.ofSeconds(LIMIT_SECONDS);
    public static final int LIMIT_MS = (int) LIMIT.toMillis();

    private static final Wait QUICKLY = new Wait(20, LIMIT, () -> "");

    private final long intervalMsMax;
    private final Duration limit;
    private final Callable<?> explanation;

    private Wait(long intervalMsMax, Duration limit, Callable<?> explanation) {
        this.intervalMsMax = intervalMsMax;
        this.limit = limit;
        this.explanation = explanation;
    }

    public static void until(Callable<Boolean> condition) {
        QUICKLY.untilTrue(condition);
    }

    public static void until(String what, Callable<Boolean> condition) {
        explained(() -> "waited for " + what).untilTrue(condition);
    }

    /** Returns the first wanted value of the probe. A timeout shows the last one. */
    public static <T> T until(Callable<T> probe, Predicate<? super T> isWanted) {
        return QUICKLY.untilValue(probe, isWanted);
    }

    /** Repeats assertions until they pass. A timeout shows their last failure. */
    public static void untilAsserted(ThrowingRunnable assertions) {
        QUICKLY.factory().untilAsserted(assertions);
    }

    /**
     * Returns a wait whose timeout also shows an explanation, such as the log of a process. The explanation is computed
     * only then.
     */
    public static Wait explained(Callable<?> explanation) {
        return new Wait(QUICKLY.intervalMsMax, LIMIT, explanation);
    }

    /**
     * Sets the longest pause between two checks. Use a longer one for a costly condition, and a shorter one to catch a
     * brief state.
     */
    public Wait everyMs(long intervalMs) {
        return new Wait(intervalMs, limit, explanation);
    }

    /** Sets the deadline, for a test that is about time, or whose work takes minutes. */
    public Wait atMost(Duration deadline) {
        return new Wait(intervalMsMax, deadline, explanation);
    }

    public void untilTrue(Callable<Boolean> condition) {
        untilValue(condition, Boolean::booleanValue);
    }

    public <T> T untilValue(Callable<T> probe, Predicate<? super T> isWanted) {
        AtomicReference<T> last = new AtomicReference<>();
        try {
            factory().until(() -> {
                T value = probe.call();
                last.set(value);
                return isWanted.test(value);
            });
        } catch (ConditionTimeoutException timeout) {
            String message = "still %.4000s after %d s%n%s".formatted(last.get(), limit.toSeconds(), explain());
            throw new AssertionError(message.strip(), timeout);
        }
        return Objects.requireNonNull(last.get());
    }

    private Object explain() {
        try {
            return explanation.call();
        } catch (Exception e) {
            return "the explanation failed: " + e;
        }
    }

    /**
     * The pauses double from 1 ms. Other threads keep their handler of uncaught exceptions, and no thread is started.
     */
    private ConditionFactory factory() {
        return Awaitility.await()
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval((count, last) -> Duration.ofMillis(Math.clamp(2 * last.toMillis(), 1, intervalMsMax)))
                .atMost(limit);
    }
}
