package io.ibid;

import io.ibid.serialization.DittoJsonSerializable;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** JSON objects that applications attach to their peer. */
final class Metadata {

    private Metadata() {}

    /** Parses the metadata of a remote peer. An empty or invalid string results in an empty object. */
    static DittoJsonSerializable.ObjectValue received(String json) {
        try {
            return json.isEmpty() ? DittoJsonSerializable.of(Map.of()) : parse(json, "metadata of a peer");
        } catch (DittoException e) {
            SdkLog.LOG.warn("{}", e.getMessage());
            return DittoJsonSerializable.of(Map.of());
        }
    }

    /** @param what the name of the object in error messages */
    static DittoJsonSerializable.ObjectValue parse(String json, String what) throws DittoException {
        Objects.requireNonNull(json, "json");
        try {
            if (DittoJsonSerializable.fromJsonString(json) instanceof DittoJsonSerializable.ObjectValue object) {
                return object;
            }
        } catch (DittoException e) {
            throw invalid("The " + what + " is not valid JSON: " + e.getMessage(), e);
        }
        throw invalid("The " + what + " must be a JSON object", null);
    }

    private static DittoException invalid(String message, @Nullable Throwable cause) {
        return new DittoException.PresenceException("presence/metadata-invalid", message, cause);
    }
}
