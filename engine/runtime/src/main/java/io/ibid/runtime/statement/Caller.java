package io.ibid.runtime.statement;

/** On whose behalf a statement runs. */
public enum Caller {
    /** This process. */
    SDK("SDK"),
    /** A client of HTTP with a key of the role {@code admin}: everything that this process may. */
    HTTP_ADMIN("http_api"),
    /** One with a key of the role {@code write}: reads and writes documents. */
    HTTP_READWRITE("http_api"),
    /** One with a key of the role {@code read}: reads documents. */
    HTTP_READONLY("http_api"),
    /** The remote query of a server, or of a peer that this device trusts like one: reads everything. */
    SERVER("remote_query"),
    /** The remote query of any other peer: reads what {@link SmallPeerAccess} allows. */
    SMALL_PEER("remote_query");

    private final String requestType;

    Caller(String requestType) {
        this.requestType = requestType;
    }

    /** How {@code system:active_requests} calls it. */
    public String requestType() {
        return requestType;
    }

    boolean isRemote() {
        return this != SDK;
    }
}
