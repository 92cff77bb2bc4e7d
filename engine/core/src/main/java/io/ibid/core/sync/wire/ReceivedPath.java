package io.ibid.core.sync.wire;

import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.Path;

/** A path in a reader's dictionary, with what is worked out once for all entries that name it. One thread. */
final class ReceivedPath {
    final Path path;
    final int depth;
    final long chars;

    /** The path as it was spelled out on the wire, which is also its staged form. */
    final byte[] bytes;

    /** The last path for which {@link #follows} was true. */
    private Path predecessor;

    ReceivedPath(Path path, byte[] bytes) {
        this.path = path;
        this.depth = path.depth();
        this.chars = path.chars();
        this.bytes = bytes;
        this.predecessor = Path.ROOT;
    }

    /** Whether this path sorts after the other one, and does not lie below it. Neither may be the root. */
    @SuppressWarnings("ReferenceEquality") // a dictionary hands out one object for each path
    boolean follows(ReceivedPath other) {
        return other.path == predecessor || compareWith(other);
    }

    private boolean compareWith(ReceivedPath other) {
        boolean follows = other.path.compareTo(path) < 0 && !path.startsWith(other.path);
        // The dictionary's memory stays bounded only if it refers to no long path.
        if (follows && other.bytes.length <= SyncThreshold.DICTIONARY_VALUE_BYTES.value()) {
            predecessor = other.path;
        }
        return follows;
    }
}
