/**
 * {@link io.ibid.cli.types.TypesCommand} and its generators. A generated type describes every row that
 * {@code SELECT *} can return under the schema. Reading ignores CHECK, so a CHECK becomes only a comment.
 */
@NullMarked
package io.ibid.cli.types;

import org.jspecify.annotations.NullMarked;
