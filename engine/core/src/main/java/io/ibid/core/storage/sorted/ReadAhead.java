package io.ibid.core.storage.sorted;

import org.jspecify.annotations.Nullable;

/** Reads the data blocks of a scan several at a time, into buffers that it reuses. Confined to one thread. */
final class ReadAhead {
    private static final int BYTES_MAX = 64 << 10;
    private static final int BYTES_OF_ALL_RUNS = 512 << 10;
    private static final byte[] EMPTY = {};

    private final boolean reverse;
    private final int bytesMax;
    private byte[] sealed = EMPTY;
    private byte[] plain = EMPTY;

    // The table of which a range is in the buffer {@code sealed}.
    private @Nullable Table table;
    private long from;
    private long to;

    ReadAhead(boolean reverse, int runs) {
        this.reverse = reverse;
        bytesMax = Math.min(BYTES_MAX, BYTES_OF_ALL_RUNS / runs);
    }

    /**
     * Returns a block that is valid until the next call.
     *
     * @param blocksSoFar how long the scan has been, which suggests how long it will continue
     */
    @SuppressWarnings("ReferenceEquality") // a file has one Table
    Block read(Table wanted, Frame frame, int blocksSoFar) {
        if (wanted != table || frame.offset() < from || frame.end() > to) {
            int length = (int) Math.max(frame.length(), Math.min(bytesMax, (long) blocksSoFar * frame.length()));
            table = null;
            from = reverse ? Math.max(0, frame.end() - length) : frame.offset();
            to = Math.min(wanted.bytes(), from + length);
            sealed = fitted(sealed, length);
            wanted.read(from, sealed, (int) (to - from));
            table = wanted;
        }
        plain = fitted(plain, frame.length());
        return new Block(plain, wanted.open(frame, true, sealed, (int) (frame.offset() - from), plain));
    }

    private static byte[] fitted(byte[] buffer, int length) {
        return buffer.length >= length ? buffer : new byte[length + 512];
    }
}
