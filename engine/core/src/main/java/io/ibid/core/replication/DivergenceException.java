package io.ibid.core.replication;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;

/**
 * The log has lost records, so a replica may be the last copy of acknowledged writes. Its store must be neither changed
 * nor replaced.
 */
public final class DivergenceException extends IbidException {
    private static final long serialVersionUID = 1L;

    public DivergenceException(String message) {
        super(ErrorCode.STORE_CORRUPT, message);
    }
}
