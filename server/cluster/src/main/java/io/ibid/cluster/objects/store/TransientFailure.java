package io.ibid.cluster.objects.store;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import org.jspecify.annotations.Nullable;

/**
 * A call to an object store has failed for a reason that may be temporary, such as a status 500 or a lost
 * connection.
 */
sealed class TransientFailure extends IbidException {
    private static final long serialVersionUID = 1;

    TransientFailure(String message, @Nullable Throwable cause) {
        super(ErrorCode.STORE_BACKEND, message, cause);
    }

    /** The store works, but asks for fewer requests. */
    static final class Throttled extends TransientFailure {
        private static final long serialVersionUID = 1;

        Throttled(String message) {
            super(message, null);
        }
    }
}
