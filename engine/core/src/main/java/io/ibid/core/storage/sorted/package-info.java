/**
 * A log-structured merge tree in pure Java: {@link io.ibid.core.storage.sorted.SortedStorage}.
 * docs/internals/sorted-files.md describes its files and its merges.
 *
 * <p>A write goes to the {@code WriteAheadLog} and the memtable. A full memtable is flushed to a {@code Table}. Tables
 * with disjoint keys form a {@code Run}, and a {@code Merge} makes one run of several. The {@code Catalog} records each
 * such change in the {@code Manifest}, and then shows it to readers through the {@code Head}.
 *
 * <p>No thread waits for a signal: a writer that needs a flush or a merge performs it. Monitors are taken in this
 * order: maintenance, the writer's, merges, the flush, the journal's, the catalog, the head.
 */
@NullMarked
package io.ibid.core.storage.sorted;

import org.jspecify.annotations.NullMarked;
