package io.ibid.runtime.statement;

/** The party on whose behalf a statement runs. */
public enum Caller {
    /** This process. */
    SDK("SDK"),
    /** An HTTP client with a key of the role {@code admin}. It has all rights of this process. */
    HTTP_ADMIN("http_api"),
    /** An HTTP client with a key of the role {@code write}. It reads and writes documents. */
    HTTP_READWRITE("http_api"),
    /** An HTTP client with a key of the role {@code read}. It reads documents. */
    HTTP_READONLY("http_api"),
    /** The remote query of a server, or of a peer that this device trusts like a server. It may read everything. */
    SERVER("remote_query"),
    /** The remote query of any other peer. {@link SmallPeerAccess} limits its reads. */
    SMALL_PEER("remote_query");

    private final String requestType;

    Caller(String requestType) {
        this.requestType = requestType;
    }

    /** Returns the name of this caller in {@code system:active_requests}. */
    public String requestType() {
        return requestType;
    }

    boolean isRemote() {
        return this != SDK;
    }
}
