package io.ibid.core.storage.sorted;

import io.ibid.core.storage.file.FileCipher;
import io.ibid.core.storage.file.FlippedBit;
import io.ibid.core.storage.file.OpenFile;
import io.ibid.core.storage.file.StoreCipher;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a damaged table by the headers of its frames, so it needs neither the root nor an index. Confined to one
 * thread.
 */
final class FrameScan {
    private static final int SEARCH_BYTES = 4 << 10;

    /** A longer frame is not searched for a flipped bit, because the time grows with the square of its length. */
    private static final int CORRECTED_FRAME_BYTES = 8 << 10;

    /**
     * A range of the file.
     *
     * @param frame null if no valid header begins it
     * @param block null unless it is an intact data block
     */
    record Piece(
            long offset,
            long end,
            @Nullable Frame frame,
            boolean isData,
            boolean isIntact,
            @Nullable Block block) {
        boolean hasLostEntries() {
            return !isIntact && (isData || frame == null);
        }
    }

    private final OpenFile file;
    private final FileCipher cipher;
    private final long length;
    private long offset = StoreCipher.SALT_BYTES;

    /** @param length where the table ends */
    FrameScan(OpenFile file, FileCipher cipher, long length) {
        this.file = file;
        this.cipher = cipher;
        this.length = length;
    }

    /** Returns null at the end of the file. */
    @Nullable
    Piece next() throws IOException {
        if (offset >= length) {
            return null;
        }
        Frame frame = findFrame();
        Piece piece = frame != null && frame.offset() == offset
                ? read(frame)
                : new Piece(offset, frame == null ? length : frame.offset(), null, false, false, null);
        offset = piece.end;
        return piece;
    }

    private @Nullable Frame findFrame() throws IOException {
        ByteBuffer window = ByteBuffer.allocate(SEARCH_BYTES + Frame.HEADER_BYTES);
        for (long start = offset; start < length; start += SEARCH_BYTES) {
            int read = file.read(start, window.array(), window.capacity());
            for (int at = 0; at + Frame.HEADER_BYTES <= read; at++) {
                Frame frame = new Frame(start + at, window.getInt(at));
                long header = window.getLong(at);
                boolean fits = frame.plainLength(cipher) > 0 && frame.length() > 0 && frame.end() <= length;
                if (fits && (header == frame.header(true) || header == frame.header(false))) {
                    return frame;
                }
            }
        }
        return null;
    }

    private Piece read(Frame frame) throws IOException {
        byte[] sealed = new byte[frame.length()];
        byte[] plain = new byte[frame.length()];
        file.read(frame.offset(), sealed, sealed.length);
        boolean isData = ByteBuffer.wrap(sealed).getLong() == frame.header(true);
        boolean isIntact = frame.open(cipher, isData, sealed, 0, plain);
        Block block = isData && isIntact ? new Block(plain, frame.plainLength(cipher)) : null;
        return new Piece(frame.offset(), frame.end(), frame, isData, isIntact, block);
    }

    /** If a damaged piece is one frame with one flipped bit, writes that bit back and returns true. */
    boolean correct(Piece piece) throws IOException {
        long bytes = piece.end - piece.offset;
        if (bytes > CORRECTED_FRAME_BYTES || bytes <= Frame.HEADER_BYTES + cipher.tagBytes()) {
            return false;
        }
        Frame frame = new Frame(piece.offset, (int) bytes);
        byte[] sealed = new byte[frame.length()];
        byte[] plain = new byte[frame.length()];
        file.read(frame.offset(), sealed, sealed.length);
        // A wrong header fails at once, so only one of the two kinds costs time.
        int bit = FlippedBit.find(
                sealed,
                0,
                sealed.length,
                () -> frame.open(cipher, true, sealed, 0, plain) || frame.open(cipher, false, sealed, 0, plain));
        if (bit == FlippedBit.NONE) {
            return false;
        }
        FlippedBit.flip(sealed, 0, bit);
        file.write(frame.offset(), sealed, sealed.length);
        file.force();
        return true;
    }
}
