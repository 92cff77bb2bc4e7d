package io.ibid.peer.engine;

/**
 * How much memory and how many threads a store may use. Both profiles write the same files: a directory may be opened
 * with either.
 */
public enum Profile {
    /**
     * For devices: 12 MB of memory for writes, and 4 MB for each file that is being written. Reads rely on the
     * operating system's file cache.
     */
    SMALL(4 << 20, 8 << 10, 4 << 20, 2),

    /** For servers: fewer and larger flushes, and two compactions beside a flush. */
    SERVER(64 << 20, 8 << 10, 64 << 20, 4);

    /**
     * The size at which a memtable is flushed to a file. The journal to replay after a crash is at most four times
     * this.
     */
    public final long writeBufferBytes;

    /**
     * The size of a data block, all of which a read must verify. Small blocks favour point reads, and large ones favour
     * scans.
     */
    public final long blockBytes;

    public final long tableFileBytes;

    /** The number of concurrent flushes and compactions. */
    public final int backgroundJobs;

    Profile(long writeBufferBytes, long blockBytes, long tableFileBytes, int backgroundJobs) {
        this.writeBufferBytes = writeBufferBytes;
        this.blockBytes = blockBytes;
        this.tableFileBytes = tableFileBytes;
        this.backgroundJobs = backgroundJobs;
    }
}
