package io.ibid.core.database;

import io.ibid.core.store.Decided;
import io.ibid.core.store.decision.Decision;

/** A decision that queues for the write lock, with the callbacks of its owner. */
public interface Write {

    /** Returns the writer's name in the log. */
    String who();

    /** Returns the decision, which a lock holder runs once. */
    Decision decision();

    /**
     * Whether an earlier lock holder may run the decision together with its own ({@link WritePath#serve}). Such a
     * decision must be short and must not depend on its thread.
     */
    boolean isShared();

    /**
     * Called when this write holds the lock and its decision has not run. Its owner must then call
     * {@link WritePath#serve}. Runs on any thread, and must not block. It is called again after an
     * {@link OutOfMemoryError}, so it must then have had no effect.
     */
    void granted();

    /**
     * Revokes the lock if its owner has been idle for {@code idleMs}, and returns whether it did. The caller must then
     * release the lock. Loop only.
     */
    default boolean expire(long idleMs) {
        return false;
    }

    /** Called once, on the loop, when the outcome is durable and, for a commit, published. */
    void done(Decided decided);
}
