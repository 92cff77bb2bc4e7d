package io.ibid.cluster.archive;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;

/**
 * How far a store has come. All three numbers only grow.
 *
 * @param write the number of its last write
 * @param changes how many of its writes a user would miss; see {@link WriteEffect}
 * @param commit its newest commit, or {@link #UNKNOWN_COMMIT}
 */
record Position(long write, long changes, long commit) {
    static final long UNKNOWN_COMMIT = -1;
    static final Position ORIGIN = new Position(0, 0, 0);

    /** Format 1 has only the number of a write, so every write counts as a change. */
    static Position ofFormat1(long write) {
        return new Position(write, write, UNKNOWN_COMMIT);
    }

    Position min(Position other) {
        return other.write < write ? other : this;
    }

    ByteWriter writeTo(ByteWriter out) {
        return out.varint(write).varint(changes).varint(commit + 1);
    }

    static Position read(ByteReader in) {
        return readRest(in.varint(), in);
    }

    /** Reads the numbers that follow that of the write. */
    static Position readRest(long write, ByteReader in) {
        return new Position(write, in.varint(), in.varint() - 1);
    }
}
