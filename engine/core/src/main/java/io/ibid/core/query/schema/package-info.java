/**
 * The model of declared collections: a {@link io.ibid.core.query.schema.DeclaredSchema} holds a tree of
 * {@link io.ibid.core.query.schema.FieldShape} for each collection.
 *
 * <p>{@code syntax} builds the model, and {@code data} passes it to the store. It calls no other package of
 * {@code query}.
 */
@NullMarked
package io.ibid.core.query.schema;

import org.jspecify.annotations.NullMarked;
