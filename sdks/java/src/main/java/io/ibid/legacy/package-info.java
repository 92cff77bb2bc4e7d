/**
 * The API from before DQL: collections, {@code find(...)} with conditions in the older query language, live queries
 * with events, updates in a callback, and write transactions. Its entry points are
 * {@code ditto.store.collection("cars")} and {@code ditto.collection("cars")}.
 *
 * <p>It is a layer over DQL: a query becomes a statement, a live query an observer, and {@code subscribe()} a
 * subscription. All of them run with strict mode off, regardless of the system parameter. No method declares an
 * exception, but failures are thrown as {@link io.ibid.DittoException}s. Callbacks run on the database's threads, one
 * at a time for each live query.
 */
@NullMarked
package io.ibid.legacy;

import org.jspecify.annotations.NullMarked;
