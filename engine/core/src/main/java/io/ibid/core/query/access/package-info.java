/**
 * Chooses the access path of a FROM term: a lookup by id, one or several indexes, or a scan of the collection.
 *
 * <p>{@link io.ibid.core.query.access.Access} holds the paths that the statement allows.
 * {@link io.ibid.core.query.access.AccessChooser} picks one when the statement runs, because only then are the indexes,
 * the arguments and the numbers of entries known. A {@link io.ibid.core.query.access.Selection} is a SELECT whose plan
 * is derived in this way.
 *
 * <p>Called by {@code preparation}, {@code cursor} (a join looks the inner rows up again for each outer row),
 * {@code explain} and {@code execution}.
 */
@NullMarked
package io.ibid.core.query.access;

import org.jspecify.annotations.NullMarked;
