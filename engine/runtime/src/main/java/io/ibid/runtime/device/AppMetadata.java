package io.ibid.runtime.device;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import io.ibid.runtime.threshold.SdkThreshold;
import java.nio.charset.StandardCharsets;

/** The JSON objects that an application attaches to its peer. */
public enum AppMetadata {
    PEER("peer metadata", SdkThreshold.APP_PEER_METADATA_BYTES),
    SMALL_PEER_INFO("small peer info", SdkThreshold.APP_SMALL_PEER_INFO_BYTES);

    private final String title;
    private final SdkThreshold bytesMax;

    AppMetadata(String title, SdkThreshold bytesMax) {
        this.title = title;
        this.bytesMax = bytesMax;
    }

    /** @throws IbidException {@code presence/metadata-invalid} unless the string is a JSON object */
    public Value.Struct parse(String json) {
        try {
            if (Json.parse(json) instanceof Value.Struct object) {
                return object;
            }
        } catch (MalformedException e) {
            throw invalid("is not valid JSON: " + e.getMessage());
        }
        throw invalid("must be a JSON object");
    }

    /** Returns the error {@code presence/metadata-invalid}, whose message begins with the name of this object. */
    public IbidException invalid(String problem) {
        return new IbidException(ErrorCode.METADATA_INVALID, "The " + title + " " + problem);
    }

    /**
     * Returns the object as compact JSON, to which the limit of the size applies. It may nest as deep as any value.
     *
     * @throws IbidException {@code presence/metadata-invalid} or {@code presence/metadata-too-large}
     */
    public String checked(String json) {
        String compact = Json.write(parse(json));
        int bytes = compact.getBytes(StandardCharsets.UTF_8).length;
        if (bytesMax.isExceededBy(bytes)) {
            throw new IbidException(
                    ErrorCode.METADATA_TOO_LARGE,
                    "The " + title + " of " + bytes + " bytes exceeds the limit of " + bytesMax.value() + " bytes");
        }
        return compact;
    }
}
