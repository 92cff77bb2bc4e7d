/**
 * The identity and rights of a remote peer. {@link io.ibid.core.sync.peer.RemotePeer} holds the facts of its HELLO, and
 * {@link io.ibid.core.sync.peer.Access} decides which documents it may read and write.
 */
@NullMarked
package io.ibid.core.sync.peer;

import org.jspecify.annotations.NullMarked;
