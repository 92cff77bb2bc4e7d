package io.ibid.core.store.decision;

import io.ibid.core.store.change.Proposal;

/**
 * Decides what a write will change; {@code Apply} then turns the result into a batch. A decision runs off the loop
 * while it holds the write lock. It may read the head, and through it the clock and random numbers, but no state that
 * the loop may change meanwhile.
 */
@FunctionalInterface
public interface Decision {

    /** Returns a {@code Change}, or the {@code Need} of a unit that cannot be applied. */
    Proposal decide(Head head);
}
