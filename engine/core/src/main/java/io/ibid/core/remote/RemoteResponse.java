package io.ibid.core.remote;

/** The outcome of a remote query on one device. */
public sealed interface RemoteResponse {

    /** The statement has run; {@link ResponseRows} reads the body. */
    record Rows(byte[] body) implements RemoteResponse {}

    /**
     * The device rejected the request, the statement failed, or the response did not arrive.
     *
     * @param code the text of an {@link io.ibid.core.error.ErrorCode}
     */
    record Failed(String code, String description) implements RemoteResponse {}
}
