package io.ibid.core.store.decision;

import java.util.Collection;
import java.util.List;

/**
 * Chooses the fields that a deleted document keeps in its tombstone. These are the fields that known subscriptions
 * filter on, so that the tombstone reaches those subscribers.
 */
@FunctionalInterface
public interface HintFields {

    /** Keeps no fields. */
    HintFields NONE = collection -> List.of();

    /** Returns the names of the top-level fields to keep. */
    Collection<String> of(String collection);
}
