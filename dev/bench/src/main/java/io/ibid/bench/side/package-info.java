/**
 * The three stores that the rows {@code store/*} and {@code query/*} compare: Ibid, SQLite, and RocksDB without a
 * database around it.
 */
@NullMarked
package io.ibid.bench.side;

import org.jspecify.annotations.NullMarked;
