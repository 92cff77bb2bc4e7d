package io.ibid.core.storage.sorted;

/** Runs a store's flushes and merges, in steps of bounded size. A store stays correct if they run late or never. */
@FunctionalInterface
public interface Background {

    /** Runs the step later on any thread, and never inside this call. The steps of a closed store do nothing. */
    void schedule(long delayMs, Runnable step);
}
