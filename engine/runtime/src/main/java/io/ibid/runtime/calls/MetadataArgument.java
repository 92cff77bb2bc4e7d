package io.ibid.runtime.calls;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;

/** The JSON object in the argument {@code value} of a call. */
final class MetadataArgument {
    private MetadataArgument() {}

    /** The page has checked the type and the size. But it accepts JSON that peers reject, such as deep nesting. */
    static String of(Call call) {
        String json = call.text("value");
        try {
            Json.parse(json);
            return json;
        } catch (MalformedException e) {
            throw new IbidException(ErrorCode.VALIDATION, "The metadata is not valid: " + e.getMessage(), e);
        }
    }
}
