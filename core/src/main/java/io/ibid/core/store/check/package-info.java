/**
 * Checks a store against itself: every table against those that say the same in another way.
 *
 * <p>Entry point: {@link io.ibid.core.store.check.Check}, called by the command {@code check}. It reads a snapshot and
 * changes nothing.
 */
@NullMarked
package io.ibid.core.store.check;

import org.jspecify.annotations.NullMarked;
