/**
 * The definitions and byte formats of secondary indexes: an index and its state, a store's set of indexes, and the keys
 * of entries and of spans.
 *
 * <p>An index has one entry per visible document: the values of the index keys, in their order, followed by the
 * document id. So an equality is a prefix, a range of values is a range of bytes, and a scan returns the documents
 * sorted. If a field has variants of several types, the document has an entry for each variant, because statements in
 * strict mode or with type definitions may see a variant other than the visible one. Such entries are flagged, and a
 * reader checks them against the document.
 *
 * <p>The package {@code store} maintains and reads the entries, and {@code database} builds a new index in batches.
 * Imports {@code query}, {@code value}, {@code storage}, {@code env}.
 */
@NullMarked
package io.ibid.core.index;

import org.jspecify.annotations.NullMarked;
