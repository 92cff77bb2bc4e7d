package io.ibid.core.sync.status;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.PeerKey;
import org.jspecify.annotations.Nullable;

/**
 * A connection or a login that a remote peer has attempted, and that either side has rejected.
 *
 * @param host the remote peer's address without the port, which changes with every attempt
 * @param peer null if the attempt failed before the remote peer was identified
 */
public record Rejection(String host, @Nullable PeerKey peer, ConnectionFailure failure) {}
