package io.ibid;

import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.value.Json;
import io.ibid.runtime.sync.PresenceJson;
import io.ibid.serialization.DittoJsonSerializable;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A peer in the presence graph. Immutable; equal by everything that it tells. */
public final class DittoPeer {
    private final PresenceJson.Peer source;
    private final String peerKey;
    private final String deviceName;
    private final @Nullable String os;
    private final @Nullable String version;
    private final boolean isConnectedToServer;
    private final @Nullable Boolean isCompatible;
    private final DittoJsonSerializable.ObjectValue peerMetadata;
    private final DittoJsonSerializable.ObjectValue identityServiceMetadata;
    private final List<DittoConnection> connections;

    DittoPeer(PresenceJson.Peer peer) {
        PeerDescription told = peer.description();
        this.source = peer;
        this.peerKey = peer.key();
        this.deviceName = told == null ? "" : told.deviceName();
        this.os = told == null || told.os().isEmpty() ? null : told.os();
        this.version = told == null || told.release().isEmpty() ? null : told.release();
        this.isConnectedToServer = peer.hasServer();
        this.isCompatible = version == null ? null : true;
        this.peerMetadata = Metadata.received(told == null ? "" : told.metadata());
        this.identityServiceMetadata = Metadata.received(Json.write(peer.identityMetadata()));
        this.connections = peer.connections().stream()
                .map(link -> new DittoConnection(
                        peer.key(), link.peer().toString(), DittoConnectionType.of(link.transport())))
                .sorted(Comparator.comparing(DittoConnection::getId))
                .toList();
    }

    PresenceJson.Peer source() {
        return source;
    }

    /** What names the device; the same as long as its directory exists. */
    public String getPeerKey() {
        return peerKey;
    }

    /** The same as {@link #getPeerKey()}. */
    public String getPeerKeyString() {
        return peerKey;
    }

    /** Use {@link #getPeerKey()}. */
    @Deprecated
    public DittoAddress getAddress() {
        return new DittoAddress(peerKey);
    }

    /** Empty as long as the peer has not told it. */
    public String getDeviceName() {
        return deviceName;
    }

    /**
     * {@code Android}, {@code Linux}, {@code macOS}, {@code Windows} or {@code Generic}; null as long as the peer has
     * not told it.
     */
    public @Nullable String getOs() {
        return os;
    }

    /** Null as long as the peer has not told it. */
    public @Nullable String getDittoSdkVersion() {
        return version;
    }

    /** Whether it has a link to a server of its own. */
    public boolean isConnectedToDittoServer() {
        return isConnectedToServer;
    }

    /** Whether it speaks our protocol; null when that is not known. */
    public @Nullable Boolean isCompatible() {
        return isCompatible;
    }

    /** The same as {@link #isCompatible()}. */
    public @Nullable Boolean getIsCompatible() {
        return isCompatible;
    }

    /** By {@link DittoConnection#getId}. */
    public List<? extends DittoConnection> getConnections() {
        return connections;
    }

    /** Use {@link #getPeerMetadataObject()}. Unmodifiable. */
    @Deprecated
    public Map<String, ?> getPeerMetadata() {
        return peerMetadata.toMap();
    }

    /** What its application has set; empty when it has set nothing. */
    public DittoJsonSerializable.ObjectValue getPeerMetadataObject() {
        return peerMetadata;
    }

    /** {@link #getPeerMetadataObject} as JSON. */
    public String getPeerMetadataJsonString() {
        return peerMetadata.toJsonString();
    }

    /** Use {@link #getIdentityServiceMetadataObject()}. Unmodifiable. */
    @Deprecated
    public Map<String, ?> getIdentityServiceMetadata() {
        return identityServiceMetadata.toMap();
    }

    /**
     * The {@code identityServiceMetadata} of the peer's login. The server signs it, so it holds over any number of
     * hops. Empty without a login.
     */
    public DittoJsonSerializable.ObjectValue getIdentityServiceMetadataObject() {
        return identityServiceMetadata;
    }

    /** {@link #getIdentityServiceMetadataObject} as JSON. */
    public String getIdentityServiceMetadataJsonString() {
        return identityServiceMetadata.toJsonString();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DittoPeer that
                && peerKey.equals(that.peerKey)
                && deviceName.equals(that.deviceName)
                && Objects.equals(os, that.os)
                && Objects.equals(version, that.version)
                && isConnectedToServer == that.isConnectedToServer
                && Objects.equals(isCompatible, that.isCompatible)
                && peerMetadata.equals(that.peerMetadata)
                && identityServiceMetadata.equals(that.identityServiceMetadata)
                && connections.equals(that.connections);
    }

    @Override
    public int hashCode() {
        return peerKey.hashCode();
    }

    @Override
    public String toString() {
        return PresenceJson.peer(source);
    }
}
