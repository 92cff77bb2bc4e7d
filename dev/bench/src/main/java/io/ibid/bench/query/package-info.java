/**
 * The rows {@code query/*}, which run statements over 100,000 indexed documents. One reference is SQLite, with
 * documents in its binary JSON and indexes on expressions. The other is plain RocksDB with the same gets, scans and
 * puts, which is the lower bound.
 *
 * <p>Ibid and SQLite have the same documents, indexes and durability, and read each query's whole result. A checksum of
 * each slice verifies that their results are equal.
 */
@NullMarked
package io.ibid.bench.query;

import org.jspecify.annotations.NullMarked;
