/**
 * The value model of documents, arguments and query results.
 *
 * <p>It has one sealed type, {@link io.ibid.core.value.Value}, with one total order, three encodings (our binary form,
 * CBOR and JSON), and the paths that lead into a value. Values are immutable. Every other package may import this one.
 */
@NullMarked
package io.ibid.core.value;

import org.jspecify.annotations.NullMarked;
