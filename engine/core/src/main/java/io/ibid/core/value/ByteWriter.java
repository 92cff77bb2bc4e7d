package io.ibid.core.value;

import io.ibid.core.platform.ArrayViews;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A growing byte array, with which every binary format of the core is written. Numbers are unsigned LEB128 ("varint",
 * shortest form only) or big-endian. A writer can be reused after {@link #clear()}, and is not thread-safe.
 * {@link ByteReader} is its counterpart.
 */
public final class ByteWriter {

    private static final int VARINT_MAX = 10;
    private static final int DECIMAL_MAX = 20;

    /** From this length on, a string is encoded by the JDK, which handles many characters at once. */
    private static final int LONG_TEXT = 32;

    private byte[] buffer;
    private int size;

    public ByteWriter() {
        this(64);
    }

    public ByteWriter(int capacity) {
        buffer = new byte[Math.max(capacity, 16)];
    }

    /** Writes the lowest 8 bits. */
    public ByteWriter u8(int value) {
        if (size == buffer.length) {
            grow(1);
        }
        buffer[size++] = (byte) value;
        return this;
    }

    /** Writes an unsigned number in 1 to 10 bytes, with 7 bits each, lowest first. */
    public ByteWriter varint(long value) {
        if ((value & ~0x7fL) == 0 && size < buffer.length) {
            buffer[size++] = (byte) value;
        } else {
            reserve(VARINT_MAX);
            size = putVarint(buffer, size, value);
        }
        return this;
    }

    /** Writes a byte and then a varint. */
    public ByteWriter u8Varint(int first, long value) {
        reserve(1 + VARINT_MAX);
        buffer[size] = (byte) first;
        size = putVarint(buffer, size + 1, value);
        return this;
    }

    /** Writes a varint into an array that has space for it, and returns the position after it. */
    public static int putVarint(byte[] bytes, int start, long value) {
        int at = start;
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            bytes[at++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        bytes[at] = (byte) rest;
        return at + 1;
    }

    /** Returns the number of bytes that a varint takes. */
    public static int varintLength(long value) {
        int length = 1;
        for (long rest = value >>> 7; rest != 0; rest >>>= 7) {
            length++;
        }
        return length;
    }

    /** Writes a signed number as a varint that is short if the number is small, whatever its sign. */
    public ByteWriter zigzag(long value) {
        return varint((value << 1) ^ (value >> 63));
    }

    /** Writes 4 bytes, big-endian. */
    public ByteWriter fixed32(int value) {
        reserve(4);
        ArrayViews.putInt(buffer, size, value);
        size += 4;
        return this;
    }

    /** Writes 8 bytes, big-endian. */
    public ByteWriter fixed64(long value) {
        reserve(8);
        ArrayViews.putLong(buffer, size, value);
        size += 8;
        return this;
    }

    /** Writes the bytes, without a length. */
    public ByteWriter bytes(byte[] bytes) {
        return bytes(bytes, 0, bytes.length);
    }

    /** Writes the range, without a length. */
    public ByteWriter bytes(byte[] bytes, int offset, int length) {
        if (buffer.length - size < length) { // the native image would not inline reserve()
            grow(length);
        }
        ArrayViews.copy(bytes, offset, buffer, size, length);
        size += length;
        return this;
    }

    /** Writes the reader's remaining bytes, without a length. The reader does not advance. */
    public ByteWriter bytes(ByteReader rest) {
        return bytes(rest.buffer(), rest.position(), rest.remaining());
    }

    /** Writes a range of another writer's bytes, without a length. */
    public ByteWriter bytes(ByteWriter other, int from, int to) {
        return bytes(other.buffer, from, to - from);
    }

    /**
     * Returns a reader of the bytes written from the position up to now, without a copy. It stays valid while this
     * writer only appends.
     */
    public ByteReader from(int position) {
        return new ByteReader(buffer, position, size);
    }

    /** Writes the length as a varint, and then the bytes. */
    public ByteWriter blob(byte[] bytes) {
        varint(bytes.length);
        return bytes(bytes, 0, bytes.length);
    }

    /**
     * Writes the length in bytes as a varint, and then the string in UTF-8.
     *
     * @throws MalformedException if the string holds a lone surrogate
     */
    public ByteWriter text(String text) {
        int chars = text.length();
        if (chars >= LONG_TEXT) {
            byte[] encoded = Utf8.encode(text);
            return varint(encoded.length).bytes(encoded);
        }
        reserve(VARINT_MAX + chars);
        int start = size;
        varint(chars);
        if (!ascii(text)) {
            size = start;
            int length = Utf8.length(text);
            varint(length);
            reserve(length);
            size = Utf8.encode(text, buffer, size);
        }
        return this;
    }

    /**
     * Appends a string for which the space is reserved, if it is ASCII. Otherwise returns false, and leaves the size
     * unchanged.
     */
    private boolean ascii(String text) {
        byte[] target = buffer;
        int at = size;
        int chars = text.length();
        for (int i = 0; i < chars; i++) {
            char c = text.charAt(i);
            if (c >= 0x80) {
                return false;
            }
            target[at + i] = (byte) c;
        }
        size = at + chars;
        return true;
    }

    /**
     * Writes one byte and then a range, if the range is ASCII. Otherwise returns false, and leaves the size unchanged.
     * For a short range, one loop costs less than a check and a bulk copy.
     */
    boolean tryAscii(int head, byte[] bytes, int offset, int length) {
        if (buffer.length - size <= length) {
            grow(length + 1);
        }
        byte[] target = buffer;
        int at = size + 1;
        int bits = 0;
        for (int i = 0; i < length; i++) {
            byte next = bytes[offset + i];
            target[at + i] = next;
            bits |= next;
        }
        if (bits < 0) {
            return false;
        }
        target[size] = (byte) head;
        size = at + length;
        return true;
    }

    /** Writes the string in UTF-8, without a length. */
    ByteWriter rawText(String text) {
        if (text.length() >= LONG_TEXT) {
            return bytes(Utf8.encode(text));
        }
        reserve(text.length());
        if (!ascii(text)) {
            reserve(Utf8.length(text));
            size = Utf8.encode(text, buffer, size);
        }
        return this;
    }

    /** Writes a number in decimal digits. */
    ByteWriter decimal(long number) {
        reserve(DECIMAL_MAX);
        byte[] target = buffer;
        if (number < 0) {
            target[size++] = '-';
        }
        // Computes with negative numbers, because their range is greater by one.
        long rest = number < 0 ? number : -number;
        int digits = 1;
        for (long bound = -10; digits < 19 && rest <= bound; bound *= 10) {
            digits++;
        }
        for (int at = size + digits; at-- > size; rest /= 10) {
            target[at] = (byte) ('0' - rest % 10);
        }
        size += digits;
        return this;
    }

    /** Returns the written bytes as a string. They must be valid UTF-8. */
    String toText() {
        return Utf8.isAscii(buffer, 0, size)
                ? new String(buffer, 0, size, StandardCharsets.ISO_8859_1)
                : new String(buffer, 0, size, StandardCharsets.UTF_8);
    }

    /** Writes one code point in UTF-8. */
    ByteWriter codePoint(int point) {
        if (point < 0x80) {
            return u8(point);
        }
        byte[] encoded = new byte[4];
        return bytes(encoded, 0, Utf8.encodePoint(point, encoded));
    }

    /** Returns the number of bytes written since the start or {@link #clear()}. */
    public int size() {
        return size;
    }

    /** Returns a copy of the written bytes. */
    public byte[] toByteArray() {
        return Arrays.copyOf(buffer, size);
    }

    /** Returns the written bytes with others inserted at a position. It copies those only once. */
    public byte[] toByteArrayWith(int position, byte[] inserted) {
        byte[] result = new byte[size + inserted.length];
        System.arraycopy(buffer, 0, result, 0, position);
        System.arraycopy(inserted, 0, result, position, inserted.length);
        System.arraycopy(buffer, position, result, position + inserted.length, size - position);
        return result;
    }

    /** Copies the written bytes into an array, which must have space for them. */
    public void copyTo(byte[] target, int offset) {
        System.arraycopy(buffer, 0, target, offset, size);
    }

    /** Replaces a byte that has been written. */
    public void set(int position, int value) {
        buffer[position] = (byte) value;
    }

    /** Empties the writer and frees its buffer. */
    public void discardBuffer() {
        buffer = new byte[0];
        size = 0;
    }

    /** Discards the written bytes, and keeps the buffer. */
    public ByteWriter clear() {
        size = 0;
        return this;
    }

    /** Discards the bytes from the position on. */
    public ByteWriter truncate(int position) {
        if (position < 0 || position > size) {
            throw new AssertionError("Cannot truncate " + size + " bytes to " + position);
        }
        size = position;
        return this;
    }

    /** Returns the underlying array, which is valid up to {@link #size()} and until the next write. */
    byte[] buffer() {
        return buffer;
    }

    /** Appends the given number of bytes, whose values are undefined. */
    void advance(int length) {
        reserve(length);
        size += length;
    }

    /**
     * Moves all bytes from one position on to another position, earlier or later. The bytes of a resulting gap are
     * undefined.
     */
    void move(int from, int to) {
        int length = size - from;
        if (to > from) {
            reserve(to - from);
        }
        System.arraycopy(buffer, from, buffer, to, length);
        size = to + length;
    }

    private void reserve(int length) {
        if (buffer.length - size < length) {
            grow(length);
        }
    }

    private void grow(int length) {
        long needed = (long) size + length;
        if (needed > Integer.MAX_VALUE - 16) {
            throw new MalformedException("The encoded value exceeds 2 GiB");
        }
        // The slack keeps a few bytes after one large value from doubling the buffer.
        long wanted = Math.max(needed + needed / 64, buffer.length * 2L);
        buffer = Arrays.copyOf(buffer, (int) Math.min(wanted, Integer.MAX_VALUE - 16));
    }
}
