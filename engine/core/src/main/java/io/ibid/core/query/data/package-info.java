/**
 * The interfaces between statements and the store: the data that a statement reads and writes, and the rows that it
 * returns.
 *
 * <p>{@link io.ibid.core.query.data.Source} supplies rows and {@link io.ibid.core.query.data.Target} accepts changes;
 * the store implements both. They hide siblings, type variants and strict mode: a statement passes a
 * {@link io.ibid.core.query.data.Typing}, and sees plain values. A statement asks a {@link io.ibid.core.query.data.Row}
 * only for the paths that it reads, which the store finds in the document's bytes.
 *
 * <p>Every other subpackage of {@code query} calls this one, and so do {@code store}, {@code index}, {@code live} and
 * {@code sync}. It calls none of them.
 */
@NullMarked
package io.ibid.core.query.data;

import org.jspecify.annotations.NullMarked;
