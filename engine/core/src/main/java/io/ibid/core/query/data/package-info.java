/**
 * What a statement is asked over and what it answers: the bridge to the store.
 *
 * <p>{@link io.ibid.core.query.data.Source} gives rows and {@link io.ibid.core.query.data.Target} takes changes; the
 * store implements both. Siblings, type variants and strict mode are visible only through them: a statement says with
 * {@link io.ibid.core.query.data.Typing} how fields are typed and sees plain values. A
 * {@link io.ibid.core.query.data.Row} is asked for exactly the paths that are read, which the store finds in the bytes
 * of the document.
 *
 * <p>Every other subpackage of {@code query} calls this one, and so do {@code store}, {@code index}, {@code live} and
 * {@code sync}; it calls none.
 */
@NullMarked
package io.ibid.core.query.data;

import org.jspecify.annotations.NullMarked;
