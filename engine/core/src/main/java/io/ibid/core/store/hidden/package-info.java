/**
 * The hidden copies: evicted documents that a store keeps, and that no statement sees. Each is a record in one table,
 * under a <i>holder</i> that gives its state.
 *
 * <ul>
 * <li>A user holds the copies with that user's undelivered changes. They never expire, and may be
 *     {@linkplain io.ibid.core.store.hidden.Suspension suspended}.
 * <li>The {@linkplain io.ibid.core.store.hidden.Custody carried} copies have changes of other devices that no server is
 *     known to have. Any login that may write the document delivers them.
 * <li>The delivered copies belong to no user, and expire. They serve a server that loses changes, and the next write of
 *     a document with many actors.
 * </ul>
 *
 * <p>{@link io.ibid.core.store.hidden.HiddenCopies} reads the table, {@link io.ibid.core.store.hidden.HiddenCopyWriter}
 * writes it, and {@link io.ibid.core.store.hidden.Keeper} decides what stays of a delivered document. See
 * docs/internals/decisions/removal.md.
 */
@NullMarked
package io.ibid.core.store.hidden;

import org.jspecify.annotations.NullMarked;
