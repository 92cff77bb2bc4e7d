package io.ibid.bridge;

import io.ibid.core.value.ByteWriter;
import java.nio.ByteBuffer;

/**
 * Builds what Java returns to C: a body, the id of the call in 8 bytes, big-endian, and the {@link Status} in one byte.
 * All three are one array, so that they cross JNI together.
 */
final class Message {
    static final int TRAILER_BYTES = Long.BYTES + 1;

    static final byte[] PENDING = empty(Status.PENDING, 0);
    static final byte[] CLOSED = empty(Status.CLOSED, 0);

    private static final Status[] STATUSES = Status.values();

    private Message() {}

    static Status statusOf(byte[] message) {
        return STATUSES[message[message.length - 1]];
    }

    static boolean reportsFullHeap(byte[] message) {
        Status status = statusOf(message);
        return status == Status.HEAP_FULL_CBOR || status == Status.HEAP_FULL_JSON;
    }

    static byte[] empty(Status status, long id) {
        return end(allocate(0), status, id);
    }

    static byte[] of(Status status, long id, byte[] body) {
        return end(allocate(body.length).put(body), status, id);
    }

    static byte[] of(Status status, long id, ByteWriter body) {
        return body.fixed64(id).u8(status.ordinal()).toByteArray();
    }

    /** Returns a buffer for a body of exactly this length, which {@link #end} completes. */
    static ByteBuffer allocate(long bodyBytes) {
        if (bodyBytes > Integer.MAX_VALUE - 2 * TRAILER_BYTES) {
            throw Errors.invalid("The answer is longer than 2 GiB; read it in pages with LIMIT");
        }
        return ByteBuffer.allocate((int) bodyBytes + TRAILER_BYTES);
    }

    @SuppressWarnings("ByteBufferBackingArray") // the buffer comes from allocate
    static byte[] end(ByteBuffer body, Status status, long id) {
        if (body.remaining() != TRAILER_BYTES) {
            throw new AssertionError("the body of a message has another length than was planned: " + body);
        }
        return body.putLong(id).put((byte) status.ordinal()).array();
    }
}
