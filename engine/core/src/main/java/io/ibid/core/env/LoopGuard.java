package io.ibid.core.env;

/** Checks the thread of a method that is marked "Loop only". A host with threads implements it in its loop and timers. */
public interface LoopGuard {
    /** Asserts that the caller runs on the loop, if Java's assertions are enabled, as they are in tests. */
    default void assertOnLoop() {}

    /** As {@link #assertOnLoop()}, for a part that has only the loop's executor, whose type the core must not name. */
    static void assertOn(Object loop) {
        if (loop instanceof LoopGuard guard) {
            guard.assertOnLoop();
        }
    }
}
