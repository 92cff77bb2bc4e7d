package io.ibid.peer.engine;

/**
 * How much memory and how many threads a store may use. Both profiles write the same files: a directory may be opened
 * with either.
 */
public enum Profile {
    /**
     * For devices: 12 MB of memory for writes, and 4 MB for each file that is being made; what is read stays in the
     * system's cache of files.
     */
    SMALL(4 << 20, 8 << 10, 4 << 20, 2),

    /** For servers: fewer and larger flushes, two compactions beside a flush. */
    SERVER(64 << 20, 8 << 10, 64 << 20, 4);

    /**
     * What is gathered in memory before it becomes a file. The journal to replay after a crash is at most four times
     * this.
     */
    public final long writeBufferBytes;

    /** What one read has to check: small blocks favour point reads, large ones scans. */
    public final long blockBytes;

    public final long tableFileBytes;

    /** Flushes and compactions at once. */
    public final int backgroundJobs;

    Profile(long writeBufferBytes, long blockBytes, long tableFileBytes, int backgroundJobs) {
        this.writeBufferBytes = writeBufferBytes;
        this.blockBytes = blockBytes;
        this.tableFileBytes = tableFileBytes;
        this.backgroundJobs = backgroundJobs;
    }
}
