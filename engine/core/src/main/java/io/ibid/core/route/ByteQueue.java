package io.ibid.core.route;

import java.util.Arrays;

/** A FIFO of bytes, whose memory does not depend on the size of the pieces that are added. */
final class ByteQueue {
    private static final byte[] EMPTY = new byte[0];

    private byte[] buffer = EMPTY;
    private int start;
    private int end;

    int size() {
        return end - start;
    }

    boolean isEmpty() {
        return start == end;
    }

    void add(byte[] bytes) {
        if (end + bytes.length > buffer.length) {
            int size = size();
            buffer = Arrays.copyOfRange(buffer, start, start + 2 * size + bytes.length);
            start = 0;
            end = size;
        }
        System.arraycopy(bytes, 0, buffer, end, bytes.length);
        end += bytes.length;
    }

    byte[] peek(int count) {
        return Arrays.copyOfRange(buffer, start, start + count);
    }

    byte[] take(int count) {
        byte[] taken = peek(count);
        start += count;
        if (isEmpty()) {
            buffer = EMPTY;
            start = 0;
            end = 0;
        }
        return taken;
    }

    byte[] takeAll() {
        return take(size());
    }
}
