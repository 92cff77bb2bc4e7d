package io.ibid.web.disk;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.platform.Crc32c;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One file of the {@link Catalog}: a frame with a snapshot, frames with changes, and zeros. A frame is its length, its
 * CRC-32C, a rising sequence number and its content. The first content begins with the format and the length of the
 * file, so that truncation cannot pass for an older state.
 */
final class CatalogCopy {
    private static final int FORMAT = 1;
    private static final int HEADER_BYTES = 2 * Integer.BYTES;
    private static final int SNAPSHOT_OVERHEAD_BYTES = HEADER_BYTES + Long.BYTES + 1 + Integer.BYTES;
    private static final int SEQUENCE_BITS = 40;
    private static final int SPARE_BYTES = 32 << 10;

    /** Enough for a million attachments. */
    private static final int BYTES_MAX = 256 << 20;

    final String name;
    final HostFile file;
    private int capacity;
    private int end;
    private int wantedCapacity;

    /**
     * The sequence number of the last frame. It is 0 if the file is unreadable, or if a failed write has left it in
     * doubt.
     */
    private long sequence;

    private boolean isTorn;

    CatalogCopy(HostFiles files, String name) {
        this.name = name;
        this.file = files.file(name);
    }

    long sequence() {
        return sequence;
    }

    /** Returns whether {@link #read} found a snapshot, and only zeros after the last intact frame. */
    boolean isWhole() {
        return sequence > 0 && !isTorn;
    }

    /** Returns the contents of the frames before the first that is not intact. */
    List<ByteReader> read(String path) throws IOException {
        capacity = (int) Math.min(file.length(), BYTES_MAX);
        byte[] bytes = readAll();
        List<ByteReader> contents = new ArrayList<>();
        for (ByteReader frame = frameAt(bytes, end); frame != null; frame = frameAt(bytes, end)) {
            int frameBytes = HEADER_BYTES + frame.remaining();
            long number = frame.fixed64();
            if (number <= sequence || (end == 0 && recordedCapacity(frame, path) > capacity)) {
                break;
            }
            sequence = number;
            end += frameBytes;
            contents.add(frame);
        }
        for (int i = end; i < capacity && !isTorn; i++) {
            isTorn = bytes[i] != 0;
        }
        return contents;
    }

    /** Adds every intact frame, wherever it lies. */
    void salvage(CatalogRecovery recovery, String path) throws IOException {
        byte[] bytes = readAll();
        for (int at = 0; at < bytes.length; ) {
            ByteReader frame = frameAt(bytes, at);
            int next = frame == null ? at + 1 : at + HEADER_BYTES + frame.remaining();
            if (frame != null) {
                long number = frame.fixed64();
                if (at == 0) {
                    recordedCapacity(frame, path);
                }
                recovery.add(number, frame, at == 0);
            }
            at = next;
        }
    }

    private byte[] readAll() throws IOException {
        byte[] bytes = new byte[capacity];
        file.read(0, bytes, 0, capacity);
        return bytes;
    }

    private static @Nullable ByteReader frameAt(byte[] bytes, int at) {
        ByteReader in = new ByteReader(bytes, at, bytes.length);
        if (in.remaining() < HEADER_BYTES + Long.BYTES) {
            return null;
        }
        int length = in.fixed32();
        int checksum = in.fixed32();
        // The upper bytes of a sequence number are zero. Testing them first saves most checksums during a search
        // through damage.
        boolean isIntact = length >= Long.BYTES
                && length <= in.remaining()
                && new ByteReader(bytes, at + HEADER_BYTES, bytes.length).fixed64() >>> SEQUENCE_BITS == 0
                && checksum == checksum(bytes, at + HEADER_BYTES, length);
        return isIntact ? in.slice(length) : null;
    }

    private static int recordedCapacity(ByteReader snapshot, String path) {
        int format = snapshot.u8();
        if (format != FORMAT) {
            throw new IbidException(
                    ErrorCode.STORE_FORMAT,
                    "cannot open the database in " + path + ": its files have format " + format
                            + ", and this version reads format " + FORMAT + "; use a newer version of Ibid"
                            + Failures.OR_DELETE);
        }
        return snapshot.fixed32();
    }

    static int checksum(byte[] bytes, int offset, int length) {
        Crc32c crc = new Crc32c();
        crc.update(bytes, offset, length);
        return (int) crc.getValue();
    }

    /** Makes the next write a snapshot. */
    void invalidate() {
        sequence = 0;
    }

    /** Appends the changes, or else replaces everything by the snapshot, which includes them. */
    void write(long number, byte[] changes, Supplier<byte[]> snapshot) throws IOException {
        byte[] frame = frame(new ByteWriter().fixed64(number).bytes(changes));
        boolean canAppend = sequence > 0 && frame.length <= capacity - end;
        invalidate();
        if (canAppend) {
            file.write(end, frame, 0, frame.length);
            end += frame.length;
        } else {
            rewrite(number, snapshot.get());
        }
        file.flush();
        sequence = number;
    }

    private void rewrite(long number, byte[] snapshot) throws IOException {
        wantedCapacity = snapshot.length + snapshot.length / 2 + SPARE_BYTES;
        if (!reserve() && snapshot.length + SNAPSHOT_OVERHEAD_BYTES > capacity) {
            throw Failures.full();
        }
        byte[] frame = frame(
                new ByteWriter().fixed64(number).u8(FORMAT).fixed32(capacity).bytes(snapshot));
        file.write(0, Arrays.copyOf(frame, capacity), 0, capacity);
        end = frame.length;
    }

    /** Returns false while the disk has no space for the changes that may follow the last snapshot. */
    boolean reserve() throws IOException {
        if (capacity < wantedCapacity && wantedCapacity <= BYTES_MAX && file.resize(wantedCapacity)) {
            capacity = wantedCapacity;
            end = capacity; // the next write is a snapshot, which records the capacity
        }
        return capacity >= wantedCapacity;
    }

    private static byte[] frame(ByteWriter content) {
        byte[] bytes = content.toByteArray();
        return new ByteWriter(HEADER_BYTES + bytes.length)
                .fixed32(bytes.length)
                .fixed32(checksum(bytes, 0, bytes.length))
                .bytes(bytes)
                .toByteArray();
    }
}
