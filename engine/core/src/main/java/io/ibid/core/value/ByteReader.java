package io.ibid.core.value;

import io.ibid.core.platform.ArrayViews;
import java.util.Arrays;

/**
 * Reads what {@link ByteWriter} wrote, or anything else: no input makes it do more than throw
 * {@link MalformedException}, and none makes it allocate more than the input is long.
 */
public final class ByteReader {

    private final byte[] buffer;
    private final int end;
    private int position;

    public ByteReader(byte[] bytes) {
        this(bytes, 0, bytes.length);
    }

    /**
     * Reads the range from {@code offset} up to, not including, {@code end}; it must lie within the array, which is not
     * copied.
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

    /** An unsigned number of up to 64 bits in its shortest form. */
    public long varint() {
        if (position < end && buffer[position] >= 0) {
            return buffer[position++];
        }
        return longVarint();
    }

    private long longVarint() {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            int next = u8();
            value |= (next & 0x7fL) << shift;
            if (next < 0x80) {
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
     * A varint that counts items still to come, of which each takes at least so many bytes: more than can be left is
     * refused before anyone allocates for it.
     */
    public int count(int bytesPerItemMin) {
        long count = varint();
        if (count < 0 || count > remaining() / Math.max(bytesPerItemMin, 1)) {
            throw new MalformedException("A count of " + Long.toUnsignedString(count) + " items, but only "
                    + remaining() + " bytes are left");
        }
        return (int) count;
    }

    /** A varint that is at most so great. */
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

    /** A copy of the next bytes. */
    public byte[] bytes(int length) {
        require(length);
        byte[] bytes = Arrays.copyOfRange(buffer, position, position + length);
        position += length;
        return bytes;
    }

    /** A copy of the bytes behind a varint length. */
    public byte[] blob() {
        return bytes(count(1));
    }

    /** The text behind a varint length in bytes. */
    public String text() {
        return rawText(count(1));
    }

    /** A string of so many bytes. */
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

    /** The index into the array of the next byte. */
    public int position() {
        return position;
    }

    /** Refuses input that continues. */
    public void expectEnd() {
        if (position != end) {
            throw new MalformedException(remaining() + " unexpected bytes at the end");
        }
    }

    /** The array itself: do not change it. */
    public byte[] buffer() {
        return buffer;
    }

    /** A reader of the next bytes, without a copy. This one skips them. */
    public ByteReader slice(int length) {
        require(length);
        position += length;
        return new ByteReader(buffer, position - length, position);
    }

    /** An independent reader of what is left. */
    public ByteReader copy() {
        return new ByteReader(buffer, position, end);
    }

    /** The next byte, which stays the next; -1 at the end. */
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
