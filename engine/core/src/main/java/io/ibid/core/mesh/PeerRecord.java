package io.ibid.core.mesh;

import io.ibid.core.auth.Attestation;
import io.ibid.core.env.PeerKey;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * All that a peer tells about itself. Only its owner writes it; everybody keeps the latest and passes it on. Immutable.
 *
 * @param hasServer whether the owner has a link to a server; the servers themselves are in no record
 * @param connections the owner's links to other peers, ascending by their keys
 * @param details null if the owner runs version 0.1
 */
record PeerRecord(
        PeerKey owner,
        Version version,
        PeerDescription description,
        boolean hasServer,
        List<Connection> connections,
        @Nullable PeerDetails details) {
    private static final Comparator<Connection> BY_PEER = Comparator.comparing(Connection::peer);

    PeerRecord {
        connections = List.copyOf(connections);
    }

    /**
     * Which of two records of one owner is the later one.
     *
     * @param epoch grows whenever the owner begins anew
     * @param sequence counts its records since
     */
    record Version(long epoch, long sequence) implements Comparable<Version> {
        @Override
        public int compareTo(Version other) {
            int byEpoch = Long.compare(epoch, other.epoch);
            return byEpoch != 0 ? byEpoch : Long.compare(sequence, other.sequence);
        }

        boolean isAfter(Version other) {
            return compareTo(other) > 0;
        }
    }

    boolean hasLinks() {
        return hasServer || !connections.isEmpty();
    }

    /** Whether the owner says that it has a link to this peer. */
    boolean lists(PeerKey peer) {
        return indexOf(peer) >= 0;
    }

    /** The link to a peer that the record {@link #lists}. */
    Connection connectionTo(PeerKey peer) {
        return connections.get(indexOf(peer));
    }

    private int indexOf(PeerKey peer) {
        return Collections.binarySearch(connections, new Connection(peer, ""), BY_PEER);
    }

    @Nullable
    Attestation identity() {
        return details == null ? null : details.identity();
    }

    PeerRecord withoutIdentity() {
        return details == null
                ? this
                : new PeerRecord(owner, version, description, hasServer, connections, details.withIdentity(null));
    }

    boolean isHiddenFromServers() {
        return details != null && details.isHiddenFromServers();
    }

    boolean reportsToServer() {
        return hasServer && details != null;
    }

    /** Whether it says the same, whenever it was said. */
    boolean saysSame(PeerRecord other) {
        return description.equals(other.description)
                && hasServer == other.hasServer
                && connections.equals(other.connections)
                && Objects.equals(details, other.details);
    }
}
