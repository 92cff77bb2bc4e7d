/**
 * Side channels: protocols that share the link of a sync session with the documents. Presence, attachments and remote
 * queries are side channels.
 *
 * <p>A protocol implements {@link io.ibid.core.channel.SideChannel}. After each handshake, the session's
 * {@code ChannelMultiplexer} opens every side channel with a {@link io.ibid.core.channel.ChannelLink} to the remote
 * peer, and gets a handler that holds the protocol's state for that peer. The first byte of a frame selects the handler
 * ({@link io.ibid.core.channel.ChannelId}); 0 is the session's own channel. The session does the handshake and the
 * keepalive, and closes the handlers when it ends. This package is all that sync and the protocols know of each other.
 */
@NullMarked
package io.ibid.core.channel;

import org.jspecify.annotations.NullMarked;
