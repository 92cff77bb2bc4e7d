package io.ibid.core.env;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;

/** A token, a certificate or a login was not accepted. */
public class CredentialRejectedException extends IbidException {
    private static final long serialVersionUID = 1L;

    private final ConnectionFailure.Kind kind;

    public CredentialRejectedException(ConnectionFailure.Kind kind, String reason) {
        super(ErrorCode.AUTHENTICATION_FAILED, reason);
        this.kind = kind;
    }

    public ConnectionFailure failure() {
        return new ConnectionFailure(kind, String.valueOf(getMessage()));
    }
}
