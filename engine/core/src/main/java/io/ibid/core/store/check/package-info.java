/**
 * Checks that a store is consistent, by comparing each table with those that hold the same facts in another form. Also
 * rebuilds the tables of a damaged store.
 *
 * <p>Entry point: {@link io.ibid.core.store.check.Check}, called by the command {@code check}. It reads a snapshot and
 * changes nothing.
 */
@NullMarked
package io.ibid.core.store.check;

import org.jspecify.annotations.NullMarked;
