package io.ibid.core.query;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Sizes;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;

/** Limits the total size of a statement's arguments. */
final class ArgumentSize {

    private ArgumentSize() {}

    /** @throws IbidException {@code query/arguments-invalid} naming the limit */
    static void require(Value.Struct arguments) {
        // Most arguments stay below the limit even at three bytes per char, so only the others are measured exactly.
        if (3 * Sizes.of(arguments) > QueryThreshold.ARGUMENT_BYTES.value()) {
            long bytes = Cbor.length(arguments);
            if (QueryThreshold.ARGUMENT_BYTES.isExceededBy(bytes)) {
                throw new IbidException(
                        ErrorCode.QUERY_ARGUMENTS_INVALID,
                        "The arguments are " + bytes + " bytes long; the limit is "
                                + QueryThreshold.ARGUMENT_BYTES.intValue() + " bytes per statement");
            }
        }
    }
}
