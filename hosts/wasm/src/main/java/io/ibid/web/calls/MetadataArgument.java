package io.ibid.web.calls;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.device.AppMetadata;

/** The JSON object in the argument {@code value} of a call. */
final class MetadataArgument {
    private MetadataArgument() {}

    /**
     * Returns the JSON if remote peers will accept it. They reject deep nesting, for example.
     *
     * @throws IbidException {@code validation/invalid}, the code that the released npm package gives
     */
    static String of(Call call, AppMetadata kind) {
        String json = call.text("value");
        try {
            kind.checkSize(json);
            kind.parse(json);
            return json;
        } catch (IbidException e) {
            throw new IbidException(ErrorCode.VALIDATION, String.valueOf(e.getMessage()), e);
        }
    }
}
