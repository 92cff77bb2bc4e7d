/**
 * The rows {@code store/*}, which compare local reads and writes with SQLite and with plain RocksDB.
 *
 * <p>All sides do the same work with the same durability, which is verified: for Ibid and RocksDB by their own counts
 * of fsyncs, and for SQLite by reading its settings back and by checking that it takes as long as the disk does.
 */
@NullMarked
package io.ibid.bench.store;

import org.jspecify.annotations.NullMarked;
