package io.ibid.peer.runtime.remote;

import io.ibid.core.remote.RemoteResponse;

/** The response of one device, and the time from the request until it was complete. */
public record PeerResponse(String peerKey, RemoteResponse response, long elapsedMs) {}
