package io.ibid.core.value;

import io.ibid.core.platform.ArrayViews;
import java.util.Arrays;

/**
 * Reads the formats of {@link ByteWriter} from bytes that may be hostile. No input causes anything worse than a
 * {@link MalformedException}, and none makes the reader allocate more than the input's length.
 */
public final class ByteReader {

    private final byte[] buffer;
    private final int end;
    private int position;

    public ByteReader(byte[] bytes) {
        this(bytes, 0, bytes.length);
    }

    /**
     * Reads the range from {@code offset} up to, not including, {@code end}. The range must lie within the array, which
     * is not copied.
     */
    public ByteReader(byte[] bytes, int offset, int end) {
        if (offset < 0 || end < offset || end > bytes.length) {
            throw new AssertionError("Range " + offset + ".." + end + " of " + bytes.length + " bytes");
        }
        this.buffer = bytes;
        this.position = offset;
        this.end = end;
    }

    public int u8() {
        if (position >= end) {
            throw over(1);
        }
        return buffer[position++] & 0xff;
    }

    /** Reads an unsigned number of up to 64 bits, which must be in its shortest form. */
    public long varint() {
        if (position < end && buffer[position] >= 0) {
            return buffer[position++];
        }
        return longVarint();
    }

    private long longVarint() {
        byte[] bytes = buffer;
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            if (position >= end) {
                throw over(1);
            }
            int next = bytes[position++];
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                if (next == 0 && shift > 0) {
                    throw new MalformedException("Non-minimal varint at byte " + (position - 1));
                }
                if (shift == 63 && next > 1) {
                    break;
                }
                return value;
            }
        }
        throw new MalformedException("Varint longer than 64 bits at byte " + (position - 1));
    }

    public long zigzag() {
        long value = varint();
        return (value >>> 1) ^ -(value & 1);
    }

    /**
     * Reads a varint that counts the following items, each of which takes at least the given number of bytes. A count
     * that the remaining input cannot hold is rejected before the caller allocates for it.
     */
    public int count(int bytesPerItemMin) {
        long count = varint();
        if (count < 0 || count > end - position || count * bytesPerItemMin > end - position) {
            throw new MalformedException("A count of " + Long.toUnsignedString(count) + " items, but only "
                    + remaining() + " bytes are left");
        }
        return (int) count;
    }

    /** Reads a varint that must not exceed {@code max}. */
    public int varint(int max) {
        long value = varint();
        if (value < 0 || value > max) {
            throw new MalformedException(
                    "The number " + Long.toUnsignedString(value) + " exceeds the maximum of " + max);
        }
        return (int) value;
    }

    public int fixed32() {
        require(4);
        int value = ArrayViews.getInt(buffer, position);
        position += 4;
        return value;
    }

    public long fixed64() {
        require(8);
        long value = ArrayViews.getLong(buffer, position);
        position += 8;
        return value;
    }

    /** Reads a copy of the next bytes. */
    public byte[] bytes(int length) {
        require(length);
        byte[] bytes = Arrays.copyOfRange(buffer, position, position + length);
        position += length;
        return bytes;
    }

    /** Reads a varint length, and a copy of that many bytes. */
    public byte[] blob() {
        return bytes(count(1));
    }

    /** Reads a varint length, and a string of that many bytes. */
    public String text() {
        return rawText(count(1));
    }

    /** Like {@link #text}, for the name of a field. Recent names share one string. */
    public String name() {
        int length = count(1);
        position += length;
        return Names.of(buffer, position - length, length);
    }

    /** Reads a string of the given number of bytes. */
    String rawText(int length) {
        require(length);
        String text = Utf8.decode(buffer, position, length);
        position += length;
        return text;
    }

    public ByteReader skip(int length) {
        require(length);
        position += length;
        return this;
    }

    public int remaining() {
        return end - position;
    }

    /** Returns the array index of the next byte. */
    public int position() {
        return position;
    }

    /** Throws if any input remains. */
    public void expectEnd() {
        if (position != end) {
            throw new MalformedException(remaining() + " unexpected bytes at the end");
        }
    }

    /** Returns the underlying array, which must not be changed. */
    public byte[] buffer() {
        return buffer;
    }

    /** Returns a reader of the next bytes, without copying them, and skips them in this reader. */
    public ByteReader slice(int length) {
        require(length);
        position += length;
        return new ByteReader(buffer, position - length, position);
    }

    /** Returns an independent reader of the remaining bytes. */
    public ByteReader copy() {
        return new ByteReader(buffer, position, end);
    }

    /** Returns the next byte without consuming it, or -1 at the end. */
    public int peek() {
        return position < end ? buffer[position] & 0xff : -1;
    }

    private void require(int length) {
        if (length < 0 || length > end - position) {
            throw over(length);
        }
    }

    private MalformedException over(int length) {
        return new MalformedException(
                "Truncated input: " + length + " bytes needed at byte " + position + ", " + remaining() + " left");
    }
}
