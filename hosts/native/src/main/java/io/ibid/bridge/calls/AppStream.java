package io.ibid.bridge.calls;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.runtime.radio.ByteStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One link of a client's radio. Each direction has at most one chunk in flight, which is the backpressure. Thread-safe;
 * only the engine's reads and writes block.
 */
final class AppStream {
    static final int WRITE_BYTES_MAX = 16 << 10;
    static final int RECEIVED_BYTES_MAX = 64 << 10;

    /**
     * The unread bytes up to which a chunk is acknowledged. Both ends write before they read, so they would wait for
     * each other without this window.
     */
    static final int WINDOW_BYTES = 16 << 10;

    private enum Phase {
        OPEN,

        /** The client has reported the end of the link. The engine may still read the last bytes. */
        ENDED,

        CLOSED
    }

    private final long number;
    private final Consumer<Value> commands;
    private final Runnable onClosed;
    private Phase phase = Phase.OPEN;

    /** The unread bytes are those before the position. */
    private final ByteBuffer unread = ByteBuffer.allocate(WINDOW_BYTES + RECEIVED_BYTES_MAX);

    /** Acknowledges the last chunk; null unless the unread bytes exceed the window. */
    private @Nullable Consumer<Boolean> acknowledgement;

    private boolean isWriteInFlight;

    /** Neither callback may block. */
    AppStream(long number, Consumer<Value> commands, Runnable onClosed) {
        this.number = number;
        this.commands = commands;
        this.onClosed = onClosed;
    }

    ByteStream asByteStream() {
        return new ByteStream(new Input(), new Output());
    }

    /**
     * @param done receives true once another chunk fits the window, or false if the stream ends. It must not block
     */
    synchronized void onReceived(byte[] bytes, Consumer<Boolean> done) {
        if (acknowledgement != null) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "The stream " + number + " has unread bytes; wait for the reply to the last radio.received");
        }
        if (phase != Phase.OPEN) {
            done.accept(false);
            return;
        }
        unread.put(bytes);
        acknowledgement = done;
        acknowledgeIfRoom();
        notifyAll();
    }

    private void acknowledgeIfRoom() {
        if (unread.position() <= WINDOW_BYTES) {
            acknowledge(true);
        }
    }

    private void acknowledge(boolean hasRoom) {
        if (acknowledgement != null) {
            acknowledgement.accept(hasRoom);
            acknowledgement = null;
        }
    }

    synchronized void onWritten() {
        isWriteInFlight = false;
        notifyAll();
    }

    synchronized void onEnded() {
        if (phase == Phase.OPEN) {
            phase = Phase.ENDED;
            notifyAll();
        }
    }

    /** Ends the link, and the reads and writes in progress. Idempotent. */
    synchronized void close() {
        if (phase == Phase.CLOSED) {
            return;
        }
        if (phase == Phase.OPEN) {
            commands.accept(command("CloseStream"));
        }
        phase = Phase.CLOSED;
        unread.clear();
        acknowledge(false);
        onClosed.run();
        notifyAll();
    }

    private Value.Struct command(String type) {
        return AppRadio.command(type).with("stream", Value.of(number));
    }

    private synchronized int read(byte[] into, int offset, int length) throws IOException {
        while (unread.position() == 0 && phase == Phase.OPEN) {
            awaitChange();
        }
        if (unread.position() == 0) {
            return -1;
        }
        int count = Math.min(length, unread.position());
        unread.flip().get(into, offset, count).compact();
        acknowledgeIfRoom();
        return count;
    }

    /**
     * Sends a chunk, and blocks until the client has written it. Nothing is buffered, because an edit could not
     * overtake buffered bytes.
     */
    private synchronized void write(byte[] chunk) throws IOException {
        if (phase == Phase.OPEN) {
            isWriteInFlight = true;
            commands.accept(command("Write").with("bytes", new Value.Binary(chunk)));
            while (isWriteInFlight && phase == Phase.OPEN) {
                awaitChange();
            }
            if (!isWriteInFlight) {
                return;
            }
        }
        throw new IOException("the link has ended");
    }

    @SuppressWarnings("WaitNotInLoop") // both callers wait in a loop
    private synchronized void awaitChange() throws InterruptedIOException {
        try {
            wait();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the wait for the stream " + number + " was interrupted");
        }
    }

    private final class Input extends InputStream {
        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            return length == 0 ? 0 : AppStream.this.read(into, offset, length);
        }

        @Override
        public void close() {
            AppStream.this.close();
        }
    }

    private final class Output extends OutputStream {
        @Override
        public void write(int octet) throws IOException {
            AppStream.this.write(new byte[] {(byte) octet});
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            int end = offset + length;
            for (int start = offset; start < end; start += WRITE_BYTES_MAX) {
                AppStream.this.write(Arrays.copyOfRange(bytes, start, Math.min(end, start + WRITE_BYTES_MAX)));
            }
        }

        @Override
        public void close() {
            AppStream.this.close();
        }
    }
}
