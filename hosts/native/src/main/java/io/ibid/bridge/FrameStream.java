package io.ibid.bridge;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.platform.Host;
import io.ibid.runtime.calls.Calls;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One queue for a client on the same runtime, such as the module of React Native. It carries the frames of
 * {@code ibid_stream_open}. The client pulls its messages, so a backlog stays in the queue, which has limits.
 * Thread-safe.
 */
public final class FrameStream implements AutoCloseable {
    /** A batch ends with the frame that reaches this size. */
    private static final int BATCH_BYTES = 256 << 10;

    /** The queues of the process share a library, which the first of them creates. */
    private static final class ProcessLibrary {
        static final Library INSTANCE =
                new Library(Limits.ofHeap(Runtime.getRuntime().maxMemory()));
    }

    private final Library library;
    private final long queue;

    /** Opens a queue. The {@link Host} must be installed already. */
    public FrameStream() {
        this(ProcessLibrary.INSTANCE);
    }

    FrameStream(Library library) {
        this.library = library;
        this.queue = library.openQueue();
    }

    /** Starts or cancels the calls of whole frames, in their order. Does not wait for them. */
    public void send(byte[] frames) {
        ByteBuffer input = ByteBuffer.wrap(frames);
        while (input.hasRemaining()) {
            int bodyBytes = input.getInt();
            long id = input.getLong();
            String method = new String(take(input, Byte.toUnsignedInt(input.get())), US_ASCII);
            byte[] body = take(input, bodyBytes);
            if (method.isEmpty()) {
                library.cancel(queue, id);
            } else {
                start(id, method, body);
            }
        }
    }

    private static byte[] take(ByteBuffer input, int count) {
        byte[] bytes = new byte[count];
        input.get(bytes);
        return bytes;
    }

    private void start(long id, String method, byte[] body) {
        byte[] answer = body.length > library.limits().requestBytes()
                ? Errors.message(Encoding.of(body), id, Errors.requestTooLong(library.limits()))
                : library.request(Mode.SEND_UNANSWERED, queue, id, method, body);
        if (isMessage(answer)) {
            library.putIntoMailbox(queue, answer);
        }
    }

    /** Waits for a message, and returns its frame and those of the messages behind it. Returns null after closing. */
    public byte @Nullable [] next() {
        ByteArrayOutputStream batch = new ByteArrayOutputStream();
        while (batch.size() < BATCH_BYTES) {
            byte[] message = library.next(queue, batch.size() == 0 ? -1 : 0);
            if (isMessage(message)) {
                writeFrame(Message.reportsFullHeap(message) ? withError(message) : message, batch);
            } else if (batch.size() > 0) {
                break;
            } else if (Message.statusOf(message) == Status.CLOSED) {
                return null;
            }
        }
        return batch.toByteArray();
    }

    private static boolean isMessage(byte[] message) {
        Status status = Message.statusOf(message);
        return status != Status.PENDING && status != Status.CLOSED;
    }

    /** Gives the report of a full heap the body for which the library had no memory. */
    private static byte[] withError(byte[] report) {
        Encoding encoding = Message.statusOf(report) == Status.HEAP_FULL_JSON ? Encoding.JSON : Encoding.CBOR;
        IbidException error = new IbidException(
                ErrorCode.STORE_BACKEND,
                "The heap is full, so the call has failed; a write may or may not be stored. Make smaller calls"
                        + Errors.OR_RAISE);
        return encoding.message(Status.ERROR, ByteBuffer.wrap(report).getLong(), Calls.describe(error));
    }

    /** The header of a frame is the length of the body, and then the trailer of its {@link Message}. */
    private static void writeFrame(byte[] message, ByteArrayOutputStream batch) {
        int bodyBytes = message.length - Message.TRAILER_BYTES;
        batch.write(ByteBuffer.allocate(Integer.BYTES).putInt(bodyBytes).array(), 0, Integer.BYTES);
        batch.write(message, bodyBytes, Message.TRAILER_BYTES);
        batch.write(message, 0, bodyBytes);
    }

    /** Ends the calls and {@link #next}. A database closes with its last queue. Idempotent. */
    @Override
    public void close() {
        library.closeQueue(queue);
    }
}
