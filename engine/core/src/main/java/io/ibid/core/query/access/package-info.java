/**
 * Chooses how the rows of a FROM term are found: by id, by one index or several, or by reading the collection.
 *
 * <p>{@link io.ibid.core.query.access.Access} holds the ways that the text allows.
 * {@link io.ibid.core.query.access.AccessChooser} takes one when the statement is run, because only then the indexes,
 * the arguments and the number of their entries are known. A {@link io.ibid.core.query.access.Selection} is a SELECT
 * whose plan is made like that.
 *
 * <p>Called by {@code preparation}, {@code cursor} (a join looks for the inner rows anew for each outer one),
 * {@code explain} and {@code execution}.
 */
@NullMarked
package io.ibid.core.query.access;

import org.jspecify.annotations.NullMarked;
