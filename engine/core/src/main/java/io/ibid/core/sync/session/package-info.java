/**
 * One link to one remote peer.
 *
 * <p>{@link io.ibid.core.sync.session.Session} performs the {@code Handshake}, dispatches each message to its sender or
 * receiver, keeps the remote peer's login in {@code SessionRights}, and detects a dead link with
 * {@code SessionKeepalive}. Side channels share its link. It reports the steps of its
 * life to a {@link io.ibid.core.sync.session.SessionHost}, which decides whatever concerns more than one session.
 */
@NullMarked
package io.ibid.core.sync.session;

import org.jspecify.annotations.NullMarked;
