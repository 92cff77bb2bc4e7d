package io.ibid.cluster.archive;

/**
 * A position, and a time at which the store had it.
 *
 * @param timeUs by the server's wall clock, which may jump
 * @param monotonicMs the reading of the machine's monotonic clock at that time, or {@link #NO_READING}
 */
record Stamp(Position position, long timeUs, long monotonicMs) {
    static final long NO_READING = Long.MIN_VALUE;

    Stamp(Position position, long timeUs) {
        this(position, timeUs, NO_READING);
    }

    long write() {
        return position.write();
    }
}
