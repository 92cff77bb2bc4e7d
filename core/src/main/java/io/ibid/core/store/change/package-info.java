/**
 * Decided changes, and applying them.
 *
 * <p>A {@link io.ibid.core.store.change.Change} says all that a commit does. {@link io.ibid.core.store.change.Apply}
 * makes the batch of it: a pure function, so every replica that applies the same unit has the same bytes. A batch that
 * would be too large is written in {@link io.ibid.core.store.change.Parts} that count only when all of them are there.
 *
 * <p>Called by {@link io.ibid.core.store.Store}; {@code decision} makes the changes.
 */
@NullMarked
package io.ibid.core.store.change;

import org.jspecify.annotations.NullMarked;
