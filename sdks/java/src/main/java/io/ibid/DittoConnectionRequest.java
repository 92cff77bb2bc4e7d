package io.ibid;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.serialization.DittoJsonSerializable;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Describes the remote peer of a connection that awaits approval. Immutable. */
public final class DittoConnectionRequest {
    private final String peerKey;
    private final DittoConnectionType connectionType;
    private final DittoJsonSerializable.ObjectValue peerMetadata;
    private final DittoJsonSerializable.ObjectValue identityServiceMetadata;

    /** @param metadata the JSON that the remote peer has sent */
    DittoConnectionRequest(
            String peerKey, DittoConnectionType connectionType, String metadata, Value.Struct identityMetadata) {
        this.peerKey = peerKey;
        this.connectionType = connectionType;
        this.peerMetadata = Metadata.received(metadata);
        this.identityServiceMetadata = Metadata.received(Json.write(identityMetadata));
    }

    /** Returns the key of the remote peer. */
    public String getPeerKey() {
        return peerKey;
    }

    /** The same as {@link #getPeerKey()}. */
    public String getPeerKeyString() {
        return peerKey;
    }

    /** Returns the transport that would carry the connection. */
    public DittoConnectionType getConnectionType() {
        return connectionType;
    }

    /** Use {@link #getPeerMetadataObject()}. Unmodifiable. */
    @Deprecated
    public Map<String, ?> getPeerMetadata() {
        return peerMetadata.toMap();
    }

    /** Returns the metadata that the remote peer's application has set; empty if there is none. */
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

    /** Returns the metadata that an identity service has certified; empty without one. */
    public DittoJsonSerializable.ObjectValue getIdentityServiceMetadataObject() {
        return identityServiceMetadata;
    }

    /** Returns {@link #getIdentityServiceMetadataObject} as JSON. */
    public String getIdentityServiceMetadataJsonString() {
        return identityServiceMetadata.toJsonString();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DittoConnectionRequest that
                && peerKey.equals(that.peerKey)
                && connectionType == that.connectionType
                && peerMetadata.equals(that.peerMetadata)
                && identityServiceMetadata.equals(that.identityServiceMetadata);
    }

    @Override
    public int hashCode() {
        return Objects.hash(peerKey, connectionType);
    }

    @Override
    public String toString() {
        return "DittoConnectionRequest[peerKey=" + peerKey + ", connectionType=" + connectionType + ", peerMetadata="
                + peerMetadata + "]";
    }
}
