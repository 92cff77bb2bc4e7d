package io.ibid.core.mesh;

import io.ibid.core.auth.Attestation;
import io.ibid.core.env.PeerKey;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The announcement of one peer. Only its owner writes it, and every peer keeps and relays the latest version.
 * Immutable.
 *
 * @param hasServer whether the owner has a link to a server. The servers themselves appear in no record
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
     * Orders the records of one owner.
     *
     * @param epoch grows whenever the owner restarts its sequence
     * @param sequence counts the records of the epoch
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

    /** Returns whether the owner announces a link to this peer. */
    boolean lists(PeerKey peer) {
        return indexOf(peer) >= 0;
    }

    /** Returns the link to a peer that the record {@link #lists}. */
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

    /** Returns whether the two records are equal but for their versions. */
    boolean hasSameFields(PeerRecord other) {
        return description.equals(other.description)
                && hasServer == other.hasServer
                && connections.equals(other.connections)
                && Objects.equals(details, other.details);
    }
}
