package io.ibid;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.serialization.DittoJsonSerializable;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A peer that would be connected with. Immutable. */
public final class DittoConnectionRequest {
    private final String peerKey;
    private final DittoConnectionType connectionType;
    private final DittoJsonSerializable.ObjectValue peerMetadata;
    private final DittoJsonSerializable.ObjectValue identityServiceMetadata;

    /** @param metadata JSON, as the peer says it */
    DittoConnectionRequest(
            String peerKey, DittoConnectionType connectionType, String metadata, Value.Struct identityMetadata) {
        this.peerKey = peerKey;
        this.connectionType = connectionType;
        this.peerMetadata = Metadata.received(metadata);
        this.identityServiceMetadata = Metadata.received(Json.write(identityMetadata));
    }

    /** What names the device that asks, or is asked. */
    public String getPeerKey() {
        return peerKey;
    }

    /** The same as {@link #getPeerKey()}. */
    public String getPeerKeyString() {
        return peerKey;
    }

    /** What would carry the connection. */
    public DittoConnectionType getConnectionType() {
        return connectionType;
    }

    /** Use {@link #getPeerMetadataObject()}. Unmodifiable. */
    @Deprecated
    public Map<String, ?> getPeerMetadata() {
        return peerMetadata.toMap();
    }

    /** What the peer's application has set; empty when it has set nothing. */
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

    /** What an identity service certifies; empty without one. */
    public DittoJsonSerializable.ObjectValue getIdentityServiceMetadataObject() {
        return identityServiceMetadata;
    }

    /** {@link #getIdentityServiceMetadataObject} as JSON. */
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
