package io.ibid.runtime.sync;

/** The names by which hosts report the addresses that they dial, and by which the diagnosis recognizes them. */
public final class Addresses {
    /** The source of the addresses of neighbours that an earlier run has met. */
    public static final String REMEMBERED_SOURCE = "remembered";

    /** The prefix of the address of a transport that the application supplies. */
    public static final String STREAM_PREFIX = "stream:";

    private Addresses() {}
}
