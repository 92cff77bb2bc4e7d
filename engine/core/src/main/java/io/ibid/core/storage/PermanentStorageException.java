package io.ibid.core.storage;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;

/**
 * A {@code store/backend} failure after which the storage rejects writes until it is reopened, even if the cause has
 * passed.
 */
public final class PermanentStorageException extends IbidException {
    private static final long serialVersionUID = 1L;

    public PermanentStorageException(String message, Throwable cause) {
        super(ErrorCode.STORE_BACKEND, message, cause);
    }
}
