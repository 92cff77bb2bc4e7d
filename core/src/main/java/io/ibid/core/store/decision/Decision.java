package io.ibid.core.store.decision;

import io.ibid.core.store.change.Proposal;

/**
 * The first half of every change of state. Runs as holder of the write lock, off the loop; may read the head, the clock
 * and random numbers through it, and nothing that another turn may change.
 */
@FunctionalInterface
public interface Decision {

    /** What to do: a {@code Change}, or the {@code Need} of a unit that cannot be applied. */
    Proposal decide(Head head);
}
