/**
 * Who a remote peer is. {@link io.ibid.core.sync.peer.RemotePeer} is what its HELLO states, and {@link
 * io.ibid.core.sync.peer.Access} what it may read and write.
 */
@NullMarked
package io.ibid.core.sync.peer;

import org.jspecify.annotations.NullMarked;
