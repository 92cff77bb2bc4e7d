package io.ibid.core.database;

import io.ibid.core.store.Decided;
import io.ibid.core.store.decision.Decision;

/** A decision that queues for the write lock, with the callbacks of its owner. */
public interface Write {

    /** The writer's name in the log. */
    String who();

    /** The decision, which a lock holder runs once. */
    Decision decision();

    /**
     * Whether an earlier lock holder may run the decision together with its own ({@link WritePath#serve}). Such a
     * decision must be short and must not depend on its thread.
     */
    boolean isShared();

    /**
     * This write holds the lock, and its decision has not run: its owner must call {@link WritePath#serve}. Any thread;
     * must not block.
     */
    void granted();

    /**
     * Loop. Revokes the lock if its owner has been idle for {@code idleMs}. Returns true if so; the caller must then
     * release the lock.
     */
    default boolean expire(long idleMs) {
        return false;
    }

    /** Loop. The outcome is durable and, for a commit, published. Called once. */
    void done(Decided decided);
}
