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

/** A peer in the presence graph. Immutable. Two peers are equal if all their properties are. */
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
        PeerDescription description = peer.description();
        this.source = peer;
        this.peerKey = peer.key();
        this.deviceName = description == null ? "" : description.deviceName();
        this.os = description == null || description.os().isEmpty() ? null : description.os();
        this.version = description == null || description.release().isEmpty() ? null : description.release();
        this.isConnectedToServer = peer.hasServer();
        this.isCompatible = version == null ? null : true;
        this.peerMetadata = Metadata.received(description == null ? "" : description.metadata());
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

    /** Returns the key that identifies the device. It stays the same for as long as the device's directory exists. */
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

    /** Returns the device's name, which is empty until the peer has sent it. */
    public String getDeviceName() {
        return deviceName;
    }

    /**
     * Returns {@code Android}, {@code Linux}, {@code macOS}, {@code Windows} or {@code Generic}, or null until the peer
     * has sent it.
     */
    public @Nullable String getOs() {
        return os;
    }

    /** Returns the peer's SDK version, or null until the peer has sent it. */
    public @Nullable String getDittoSdkVersion() {
        return version;
    }

    /** Returns whether the peer has a direct link to a server. */
    public boolean isConnectedToDittoServer() {
        return isConnectedToServer;
    }

    /** Returns whether the peer speaks this protocol, or null if that is unknown. */
    public @Nullable Boolean isCompatible() {
        return isCompatible;
    }

    /** The same as {@link #isCompatible()}. */
    public @Nullable Boolean getIsCompatible() {
        return isCompatible;
    }

    /** Returns the peer's connections, sorted by {@link DittoConnection#getId}. */
    public List<? extends DittoConnection> getConnections() {
        return connections;
    }

    /** Use {@link #getPeerMetadataObject()}. Unmodifiable. */
    @Deprecated
    public Map<String, ?> getPeerMetadata() {
        return peerMetadata.toMap();
    }

    /** Returns the metadata that the peer's application has set; empty if there is none. */
    public DittoJsonSerializable.ObjectValue getPeerMetadataObject() {
        return peerMetadata;
    }

    /** Returns {@link #getPeerMetadataObject} as JSON. */
    public String getPeerMetadataJsonString() {
        return peerMetadata.toJsonString();
    }

    /** Use {@link #getIdentityServiceMetadataObject()}. Unmodifiable. */
    @Deprecated
    public Map<String, ?> getIdentityServiceMetadata() {
        return identityServiceMetadata.toMap();
    }

    /**
     * Returns the {@code identityServiceMetadata} of the peer's login, which is empty without a login. The server signs
     * it, so it can be trusted over any number of hops.
     */
    public DittoJsonSerializable.ObjectValue getIdentityServiceMetadataObject() {
        return identityServiceMetadata;
    }

    /** Returns {@link #getIdentityServiceMetadataObject} as JSON. */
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
