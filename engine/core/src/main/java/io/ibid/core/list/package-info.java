/**
 * Lists that merge, which are a way to read and write a map (docs/internals/lists.md). {@link
 * io.ibid.core.list.StoredList} reads such a map, and {@link io.ibid.core.list.ListDifference} finds the entries that
 * an assigned array inserts, moves and removes. The package knows neither statements nor the CRDT.
 */
@NullMarked
package io.ibid.core.list;

import org.jspecify.annotations.NullMarked;
