package io.ibid.core.storage.journal;

import io.ibid.core.storage.file.FlippedBit;
import io.ibid.core.storage.file.Folder;
import io.ibid.core.storage.file.OpenFile;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the entries in a sequence of blocks that are known to be whole. */
final class Entries implements AutoCloseable {

    private static final int PIECE_BLOCKS = 128;

    private final Folder folder;
    private final List<Run> runs;
    /** The position of the next byte to read. */
    private long position;

    private final long limit;
    private final byte[] piece = new byte[PIECE_BLOCKS * Block.BYTES];
    /** The first block in the buffer {@link #piece}. */
    private long pieceFirst;

    private long pieceLimit;
    private @Nullable Run run;
    private @Nullable OpenFile handle;

    Entries(Folder folder, List<Run> runs, long position, long limitNumber) {
        this.folder = folder;
        this.runs = runs;
        this.position = position;
        this.limit = limitNumber * Block.CONTENT_BYTES;
    }

    /** Returns the position after the entry that was read last. */
    long position() {
        return position;
    }

    /** Returns the next entry, or null if no whole one is left. */
    byte @Nullable [] next() throws IOException {
        long length = 0;
        while (length == 0) {
            if (position >= limit) {
                return null;
            }
            length = length();
            if (length == 0) {
                // Skips the padding of a block that was written before it was full.
                position = Block.boundary(position);
            }
        }
        if (length > limit - position) {
            return null;
        }
        byte[] entry = new byte[Math.toIntExact(length)];
        for (int read = 0; read < entry.length; ) {
            int from = load();
            int part = Math.min(entry.length - read, Block.CONTENT_BYTES - place());
            System.arraycopy(piece, from, entry, read, part);
            read += part;
            position += part;
        }
        return entry;
    }

    private long length() throws IOException {
        long length = 0;
        for (int shift = 0; position < limit; shift += 7) {
            byte next = piece[load()];
            position++;
            length |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return length;
            }
        }
        return Long.MAX_VALUE;
    }

    private int place() {
        return (int) (position % Block.CONTENT_BYTES);
    }

    /** Loads the block of the next byte if necessary, and returns that byte's offset in the buffer. */
    private int load() throws IOException {
        long number = position / Block.CONTENT_BYTES;
        if (number < pieceFirst || number >= pieceLimit) {
            Run at = runOf(number);
            if (handle == null || !at.equals(run)) {
                close();
                handle = folder.open(at.file());
                run = at;
            }
            handle.read(at.at() + (number - at.first()) * Block.BYTES, piece, piece.length);
            if (at.flippedBit() != FlippedBit.NONE) {
                FlippedBit.flip(piece, 0, at.flippedBit());
            }
            pieceFirst = number;
            pieceLimit = Math.min(at.limit(), number + PIECE_BLOCKS);
        }
        return (int) (number - pieceFirst) * Block.BYTES + Block.HEADER_BYTES + place();
    }

    private Run runOf(long number) {
        return runs.stream()
                .filter(candidate -> candidate.first() <= number && number < candidate.limit())
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() throws IOException {
        if (handle != null) {
            handle.close();
            handle = null;
        }
    }
}
