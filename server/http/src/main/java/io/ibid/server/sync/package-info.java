/**
 * Sync over the HTTP port. A device that has logged in opens a WebSocket at {@code /_ditto}, presents its token in
 * HELLO, and speaks the same protocol as over TCP. The WebSocket carries frames as binary messages, and is a
 * {@link io.ibid.peer.transport.link.Wire} to the database.
 */
@NullMarked
package io.ibid.server.sync;

import org.jspecify.annotations.NullMarked;
