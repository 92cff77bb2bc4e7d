package io.ibid;

import io.ibid.core.error.IbidException;
import io.ibid.core.value.Json;
import io.ibid.runtime.device.AppMetadata;
import io.ibid.serialization.DittoJsonSerializable;
import java.util.Map;
import java.util.Objects;

/** JSON objects that applications attach to their peer. */
final class Metadata {

    private Metadata() {}

    /** Parses stored metadata, or that of a remote peer. An empty or invalid string results in an empty object. */
    static DittoJsonSerializable.ObjectValue received(String json) {
        try {
            String object = json.isEmpty() ? "{}" : Json.write(AppMetadata.PEER.parse(json));
            return (DittoJsonSerializable.ObjectValue) DittoJsonSerializable.fromJsonString(object);
        } catch (IbidException | DittoException e) {
            SdkLog.LOG.warn("Ignoring the metadata of a remote peer: {}", e.getMessage());
            return DittoJsonSerializable.of(Map.of());
        }
    }

    static DittoJsonSerializable.ObjectValue convert(Map<String, ?> object, AppMetadata kind) throws DittoException {
        Objects.requireNonNull(object, "metadata");
        try {
            return DittoJsonSerializable.of(object);
        } catch (IllegalArgumentException e) {
            throw DittoException.of(kind.invalid("cannot be converted to JSON: " + e.getMessage()));
        }
    }
}
