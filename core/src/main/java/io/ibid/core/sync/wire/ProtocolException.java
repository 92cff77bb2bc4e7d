package io.ibid.core.sync.wire;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;

/** Ends a session with an ERROR, usually because the remote peer broke the protocol. The text is sent to that peer. */
public final class ProtocolException extends IbidException {
    private static final long serialVersionUID = 1L;

    private final FaultCode fault;

    public ProtocolException(String message) {
        this(FaultCode.PROTOCOL, message);
    }

    /** @param fault the code of the ERROR */
    public ProtocolException(FaultCode fault, String message) {
        super(ErrorCode.SYNC_PROTOCOL, message);
        this.fault = fault;
    }

    public FaultCode fault() {
        return fault;
    }
}
