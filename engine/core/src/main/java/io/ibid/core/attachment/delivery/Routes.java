package io.ibid.core.attachment.delivery;

import io.ibid.core.attachment.fetch.AttachmentPeer;
import io.ibid.core.attachment.fetch.Fetches;
import io.ibid.core.channel.ChannelLink;
import io.ibid.core.env.PeerKey;
import io.ibid.core.store.record.DocumentKey;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;

/** Chooses the remote peers to which a document's blob may be offered. Loop only. */
final class Routes {
    private final Destinations destinations;
    private final Fetches fetches;

    Routes(Destinations destinations, Fetches fetches) {
        this.destinations = destinations;
        this.fetches = fetches;
    }

    /**
     * Returns whether delivery ends at the remote peer for every collection, because that peer is a device's server or
     * a regional server's upstream.
     */
    boolean isServer(ChannelLink link) {
        return destinations.isServer() ? link.isUpstream() : link.isServer();
    }

    /**
     * Returns the connected servers or, if there is none, the neighbours that lead to a server, the nearest first.
     *
     * @param guesses whether to return all neighbours if presence shows no path, since presence may be limited to
     *     neighbours
     */
    List<AttachmentPeer> towardServer(DocumentKey document, boolean guesses) {
        List<AttachmentPeer> servers = fetches.peers().stream()
                .filter(peer -> isServer(peer.link()) && peer.link().isInScope(document.collection()))
                .toList();
        List<AttachmentPeer> neighbours = servers.isEmpty() ? carriers(document) : List.of();
        if (neighbours.isEmpty()) {
            return servers;
        }
        SortedMap<PeerKey, Integer> relays = destinations.relaysToServer();
        List<AttachmentPeer> leading = neighbours.stream()
                .filter(peer -> relays.containsKey(peer.link().peerKey()))
                .sorted(Comparator.comparing(peer -> relays.get(peer.link().peerKey())))
                .toList();
        return leading.isEmpty() && guesses ? neighbours : leading;
    }

    /** Returns the devices at which the delivery of a blob can end. */
    List<AttachmentPeer> neighbours(DocumentKey document) {
        return carriers(document).stream()
                .filter(peer -> isTrusted(peer.link(), document))
                .toList();
    }

    /** Returns the devices that may carry the document. */
    private List<AttachmentPeer> carriers(DocumentKey document) {
        if (destinations.isServer() || destinations.isBeyondCredential(document)) {
            return List.of();
        }
        return fetches.peers().stream()
                .filter(peer -> !peer.link().isServer()
                        && peer.link().isInScope(document.collection())
                        && peer.link().mayRead(document)
                        && (peer.link().mayWrite(document) || peer.link().relaysAsReader()))
                .toList();
    }

    /** Returns whether the remote peer's receipts are believed. A writer could delete the document anyway. */
    static boolean isTrusted(ChannelLink link, DocumentKey document) {
        return link.mayWrite(document);
    }
}
