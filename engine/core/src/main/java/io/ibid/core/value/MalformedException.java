package io.ibid.core.value;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;

/**
 * Thrown if input does not have the required format. It is the only exception that a decoder of this package throws.
 */
public sealed class MalformedException extends IbidException permits ParseLimitException {
    private static final long serialVersionUID = 1L;

    public MalformedException(String message) {
        super(ErrorCode.VALIDATION, message);
    }
}
