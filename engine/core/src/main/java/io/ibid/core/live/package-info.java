/**
 * Live queries: finds the observers that a commit affects, and decides when each is notified.
 *
 * <p>For each commit, an observer costs only the tests of the changed documents. An index on the predicates of all
 * queries finds the queries that a document may affect. If each document yields one row, the result is cached and only
 * that row is updated. An aggregating query keeps its groups, and updates those of the document. Other queries run
 * again when a changed document meets their condition before or after the change. A listener receives only the newest
 * state: while it is busy, changes are merely recorded.
 *
 * <p>The package is confined to the loop, except for the methods that a listener calls. Windows are loaded, and large
 * commits are read, off the loop.
 */
@NullMarked
package io.ibid.core.live;

import org.jspecify.annotations.NullMarked;
