package io.ibid.peer.discovery;

import io.ibid.core.env.PeerKey;
import io.ibid.peer.transport.stream.PeerAddress;
import java.util.List;

/** A peer of this peer's mesh on the local network, with its addresses in order of preference. */
public record Neighbour(PeerKey peer, List<PeerAddress> addresses) {}
