/**
 * Decided changes, and the code that applies them.
 *
 * <p>A {@link io.ibid.core.store.change.Change} describes all effects of a commit.
 * {@link io.ibid.core.store.change.Apply} turns it into a batch. That is a pure function, so every replica that applies
 * the same unit has the same bytes. A batch that would be too large is written in
 * {@link io.ibid.core.store.change.Parts}, which take effect only once all of them are stored.
 *
 * <p>{@link io.ibid.core.store.Store} calls this package, and {@code decision} makes the changes.
 */
@NullMarked
package io.ibid.core.store.change;

import org.jspecify.annotations.NullMarked;
