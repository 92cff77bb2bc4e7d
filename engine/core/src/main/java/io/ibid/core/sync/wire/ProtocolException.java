package io.ibid.core.sync.wire;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.ParseLimitException;

/** Ends a session with an ERROR, usually because the remote peer broke the protocol. The text is sent to that peer. */
public final class ProtocolException extends IbidException {
    private static final long serialVersionUID = 1L;

    private final FaultCode fault;
    private final ConnectionFailure.Kind kind;

    public ProtocolException(String message) {
        this(FaultCode.PROTOCOL, message);
    }

    /** @param fault the code of the ERROR */
    public ProtocolException(FaultCode fault, String message) {
        this(fault, new ConnectionFailure(fault.failureKind(), message));
    }

    /** For a failure whose kind is more specific than the code of its ERROR. */
    public ProtocolException(FaultCode fault, ConnectionFailure failure) {
        super(ErrorCode.SYNC_PROTOCOL, failure.text());
        this.fault = fault;
        this.kind = failure.kind();
    }

    public ConnectionFailure failure() {
        return new ConnectionFailure(kind, String.valueOf(getMessage()));
    }

    /**
     * Returns the error for a message whose values do not fit. If other work holds the memory, the remote peer has done
     * nothing wrong, and tries again.
     */
    public static ProtocolException of(String messageType, ParseLimitException cause) {
        return new ProtocolException(
                cause.isTemporary() ? FaultCode.BUSY : FaultCode.LIMIT,
                messageType + " was rejected: " + cause.getMessage() + ", which grows with the receiver's heap");
    }

    public FaultCode fault() {
        return fault;
    }
}
