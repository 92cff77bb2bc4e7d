package io.ibid.core.query;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Sizes;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;

/** Bounds what one statement is given. */
final class ArgumentSize {

    private ArgumentSize() {}

    /** @throws IbidException {@code query/arguments-invalid} naming the limit */
    static void require(Value.Struct arguments) {
        // Most are so small that not even three bytes per char would reach the limit; only the others are measured.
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
