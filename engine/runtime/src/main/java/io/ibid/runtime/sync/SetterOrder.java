package io.ibid.runtime.sync;

import io.ibid.core.env.Logs;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Lets getters and setters take effect in the order of their calls, although a setter may wait for a port or for the
 * disk. The bound on the open calls bounds the queue. Loop only.
 */
public final class SetterOrder {
    private static final Logger LOG = Logs.of(SetterOrder.class);

    /** A setter that may end later. */
    public interface Setter {
        /** @param done must be called once, on the loop, with the failure or with null. This method may throw instead */
        void start(Consumer<@Nullable Throwable> done);
    }

    private record Turn(Setter setter, Consumer<@Nullable Throwable> done) {}

    private final Queue<Turn> turns = new ArrayDeque<>();
    private boolean isSetterInFlight;
    private boolean isAdvancing;

    /** Runs a setter, and then passes its failure or null to {@code done}, which must not throw. */
    public void add(Setter setter, Consumer<@Nullable Throwable> done) {
        turns.add(new Turn(setter, done));
        advance();
    }

    /** Runs an action once the setters so far have ended. */
    public void whenIdle(Runnable action) {
        add(done -> done.accept(null), none -> action.run());
    }

    /** Returns the {@code done} of a setter that no call waits for. */
    public static Consumer<@Nullable Throwable> logFailure(String action) {
        return failure -> {
            if (failure != null) {
                LOG.error("{} failed", action, failure);
            }
        };
    }

    /** A loop, since a long queue of setters that end at once would overflow the stack. */
    private void advance() {
        if (isAdvancing) {
            return;
        }
        isAdvancing = true;
        try {
            while (!isSetterInFlight && !turns.isEmpty()) {
                start(turns.remove());
            }
        } finally {
            isAdvancing = false;
        }
    }

    private void start(Turn turn) {
        isSetterInFlight = true;
        try {
            turn.setter.start(failure -> finish(turn, failure));
        } catch (RuntimeException | Error e) {
            finish(turn, e);
        }
    }

    private void finish(Turn turn, @Nullable Throwable failure) {
        isSetterInFlight = false;
        turn.done.accept(failure);
        advance();
    }
}
