package io.ibid.core.storage.file;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;

/** A {@code store/corrupt} that concerns the bytes of a file, and not the meaning of an entry that was read intact. */
public final class DamagedFileException extends IbidException {
    private static final long serialVersionUID = 1L;

    public DamagedFileException(String message) {
        super(ErrorCode.STORE_CORRUPT, message);
    }

    public DamagedFileException(String message, Throwable cause) {
        super(ErrorCode.STORE_CORRUPT, message, cause);
    }
}
