/**
 * Full-text search on the entries of WordNet, beside SQLite's FTS5. {@link io.ibid.bench.search.SearchBenchmarks}
 * lists the rows.
 */
@NullMarked
package io.ibid.bench.search;

import org.jspecify.annotations.NullMarked;
