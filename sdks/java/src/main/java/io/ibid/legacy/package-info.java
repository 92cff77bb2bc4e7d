/**
 * The API from before DQL: collections, {@code find(...)} with conditions in the older query language, live queries
 * with events, updates in a callback, and write transactions. Its entry points are
 * {@code ditto.store.collection("cars")} and {@code ditto.collection("cars")}.
 *
 * <p>It is a layer over DQL: a query becomes a statement, a live query an observer, and {@code subscribe()} a
 * subscription. All of them run with strict mode off, regardless of the system parameter. No method declares an
 * exception, but failures are thrown as {@link io.ibid.DittoException}s. Callbacks run on the database's threads, one
 * at a time for each live query, and a slow one skips intermediate states, but never the last one. An exception from
 * the callback of an update or a transaction propagates out of that call.
 *
 * <p>No class name is in both this package and {@code io.ibid}, so a program can import all of both. The manual's page
 * {@code docs/reference/dql.md} has the language of conditions.
 *
 * <h2>The same in DQL</h2>
 *
 * <ul>
 *   <li>{@code upsert} is {@code INSERT ... ON ID CONFLICT DO UPDATE}. The strategy {@code InsertIfAbsent} is {@code DO
 *       NOTHING}, {@code InsertDefaultIfAbsent} is {@code INITIAL DOCUMENTS}, and {@code UpdateDifferentValues} is
 *       {@code DO UPDATE_LOCAL_DIFF}.
 *   <li>{@code exec}, {@code remove} and {@code evict} are SELECT, DELETE and EVICT.
 *   <li>{@code sort}, {@code limit} and {@code offset} are ORDER BY, LIMIT and OFFSET.
 *   <li>Unlike DQL's SET, {@code set} replaces a map, which keeps none of its former fields.
 * </ul>
 *
 * <h2>Differences from Ditto</h2>
 *
 * <ul>
 *   <li>{@code set(value, true)}, which sets a default, writes only when the field has no local value. Ditto gives such
 *       a write the oldest possible timestamp, so that any other write wins.
 *   <li>Incrementing a field that holds a plain number makes a counter that starts at that number, as in DQL.
 *   <li>Argument names may contain only letters, digits and {@code _}.
 * </ul>
 */
@NullMarked
package io.ibid.legacy;

import org.jspecify.annotations.NullMarked;
