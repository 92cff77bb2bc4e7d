package io.ibid.runtime.sync;

/** The names by which hosts report the addresses that they dial, and by which the diagnosis recognizes them. */
public final class Addresses {
    /** The source of the addresses of neighbours that an earlier run has met. */
    public static final String REMEMBERED_SOURCE = "remembered";

    /** Precedes the name of a transport of the application's own. */
    public static final String STREAM_PREFIX = "stream:";

    private Addresses() {}
}
