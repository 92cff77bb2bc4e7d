package io.ibid;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A connection between two peers. Immutable. Two connections are equal if they have the same peers and type. */
public final class DittoConnection {
    private final String peer1;
    private final String peer2;
    private final DittoConnectionType connectionType;

    /** The two peer keys may be given in any order. */
    DittoConnection(String one, String other, DittoConnectionType connectionType) {
        boolean isOrdered = one.compareTo(other) <= 0;
        this.peer1 = isOrdered ? one : other;
        this.peer2 = isOrdered ? other : one;
        this.connectionType = connectionType;
    }

    /**
     * Returns an id that is the same on every peer: the smaller peer key, the larger one and the type, separated by
     * colons.
     */
    public String getId() {
        return peer1 + ":" + peer2 + ":" + connectionType.jsonName();
    }

    /** Returns the transport that carries the connection. */
    public DittoConnectionType getConnectionType() {
        return connectionType;
    }

    /** Returns the smaller of the two peer keys. */
    public String getPeer1() {
        return peer1;
    }

    /** Returns the larger of the two peer keys. */
    public String getPeer2() {
        return peer2;
    }

    /** The same as {@link #getPeer1()}. */
    public String getPeerKeyString1() {
        return peer1;
    }

    /** The same as {@link #getPeer2()}. */
    public String getPeerKeyString2() {
        return peer2;
    }

    /** Returns null, because no transport of this version measures distances. */
    public @Nullable Double getApproximateDistanceInMeters() {
        return null;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DittoConnection that && getId().equals(that.getId());
    }

    @Override
    public int hashCode() {
        return Objects.hash(peer1, peer2, connectionType);
    }

    @Override
    public String toString() {
        return getId();
    }
}
