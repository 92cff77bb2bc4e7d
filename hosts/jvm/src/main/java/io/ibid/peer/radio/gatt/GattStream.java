package io.ibid.peer.radio.gatt;

import io.ibid.core.env.Logs;
import io.ibid.peer.platform.Threads;
import io.ibid.peer.radio.gatt.Piece.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A byte stream over GATT's writes and notifications. These have no flow control, and systems drop them without an
 * error. So each {@link Piece} is numbered, a lasting gap ends the stream, and a sender stays within the credit of its
 * receiver. Enhanced ATT spreads pieces over several channels, so the receiver restores their order.
 *
 * <p>One thread reads and one writes. Any thread may deliver pieces or end the stream.
 */
public final class GattStream {
    private static final Logger log = Logs.of(GattStream.class);

    private static final int ATT_HEADER_BYTES = 3;
    private static final int PIECE_BYTES_MIN = 20;

    /** Android and BlueZ drop writes of about 512 bytes, whatever the MTU. */
    private static final int PIECE_BYTES_MAX = 500;

    /**
     * The window of flow control, about a fifth of a second on a usual link. Both ends derive their first credit from
     * it, so it is part of the protocol.
     */
    private static final int WINDOW_BYTES = 4_000;

    /** How long the reader waits for a missing piece while nothing else happens. */
    private static final long GAP_SECONDS = 5;

    private static final byte[] NO_PAYLOAD = {};

    /** The driver's connection to the remote device. */
    public interface Carrier {
        /** Writes or notifies a piece. Calls come one at a time, and may block for a limited time. */
        void send(byte[] piece) throws IOException;

        /** Called once, on a thread that may block, when the stream has ended for any reason. */
        void disconnect();
    }

    private sealed interface Phase {}

    private record Open() implements Phase {}

    private record Closed() implements Phase {}

    private record Failed(String cause) implements Phase {}

    private final Carrier carrier;
    private final short channel;
    private final int pieceBytes;
    private final int windowPieces;

    private final Lock sendLock = new ReentrantLock(true);
    private byte sendSequence;

    /** Guards the fields below, and is never held while the carrier is called. */
    private final Lock lock = new ReentrantLock();

    private final Condition changed = lock.newCondition();
    private final Queue<byte[]> unread = new ArrayDeque<>();

    /** The pieces that have arrived out of order, by sequence number. They are at most 127 ahead of the next one. */
    private final Map<Byte, Piece> early = new HashMap<>();

    private Phase phase = new Open();
    private byte receiveSequence;
    private int credit;

    private final InputStream input = new Input();
    private final OutputStream output = new Output();

    private GattStream(Carrier carrier, short channel, int pieceBytes, int receiveSequence) {
        this.carrier = carrier;
        this.channel = channel;
        this.pieceBytes = pieceBytes;
        this.receiveSequence = (byte) receiveSequence;
        this.windowPieces = Math.min(Piece.CREDIT_MAX, WINDOW_BYTES / pieceBytes);
        this.credit = windowPieces;
    }

    /**
     * Creates the dialler's end. The driver routes the notifications to {@link #receive}, and then calls {@link #open}.
     */
    public static GattStream forDialler(int mtu, Carrier carrier) {
        int pieceBytes = Math.max(PIECE_BYTES_MIN, Math.min(PIECE_BYTES_MAX, mtu - ATT_HEADER_BYTES));
        return new GattStream(carrier, (short) new SecureRandom().nextInt(), pieceBytes, 0);
    }

    /** Creates the listener's end, or returns null unless the piece opens a stream. */
    public static @Nullable GattStream accept(byte[] bytes, Carrier carrier) {
        Piece piece = Piece.parse(bytes);
        if (piece == null || piece.kind() != Kind.OPEN || piece.sequence() != 0 || piece.payload().length < 2) {
            return null;
        }
        int pieceBytes = ByteBuffer.wrap(piece.payload()).getShort();
        boolean isValid = pieceBytes >= PIECE_BYTES_MIN && pieceBytes <= PIECE_BYTES_MAX;
        return isValid ? new GattStream(carrier, piece.channel(), pieceBytes, 1) : null;
    }

    public void open() throws IOException {
        send(Kind.OPEN, 0, ByteBuffer.allocate(2).putShort((short) pieceBytes).array());
    }

    public InputStream input() {
        return input;
    }

    public OutputStream output() {
        return output;
    }

    /** Handles a received piece, and ignores those of other channels. Does not block. */
    public void receive(byte[] bytes) {
        Piece piece = Piece.parse(bytes);
        if (piece == null || piece.channel() != channel) {
            return;
        }
        lock.lock();
        try {
            if ((byte) (piece.sequence() - receiveSequence) < 0 || early.put(piece.sequence(), piece) != null) {
                fail("a piece was repeated");
            }
            while (phase instanceof Open && early.containsKey(receiveSequence)) {
                apply(Objects.requireNonNull(early.remove(receiveSequence++)));
            }
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void apply(Piece piece) {
        credit = Math.min(windowPieces, credit + piece.credit());
        if (piece.kind() == Kind.CLOSE) {
            close();
        } else if (piece.kind() == Kind.DATA && unread.size() == windowPieces) {
            fail("the remote device has exceeded its credit");
        } else if (piece.kind() == Kind.DATA) {
            unread.add(piece.payload());
        }
    }

    /** Ends the stream. Its reader still gets the bytes that have arrived. Does not block. */
    public void close() {
        end(new Closed());
    }

    /** Like {@link #close}, but reads and writes then fail with the cause. */
    public void fail(String cause) {
        end(new Failed(cause));
    }

    private void end(Phase last) {
        lock.lock();
        try {
            if (phase instanceof Open) {
                phase = last;
                log.debug("A GATT stream has ended: {}", last);
                changed.signalAll();
                Threads.start("ibid-gatt-close", this::disconnect);
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Sends CLOSE and disconnects. A listener cannot always end the connection that a dialler holds, so the remote end
     * must be notified.
     */
    private void disconnect() {
        try {
            send(Kind.CLOSE, 0, NO_PAYLOAD);
        } catch (IOException gone) {
            log.debug("The end of a GATT stream was not announced: {}", gone.getMessage());
        } finally {
            carrier.disconnect();
        }
    }

    private void send(Kind kind, int grant, byte[] payload) throws IOException {
        sendLock.lock();
        try {
            carrier.send(new Piece(channel, sendSequence++, kind, grant, payload).toBytes());
        } catch (IOException failed) {
            fail(String.valueOf(failed.getMessage()));
            throw failed;
        } finally {
            sendLock.unlock();
        }
    }

    /** Returns null at the end of the stream. */
    private byte @Nullable [] takePayload() throws IOException {
        lock.lock();
        try {
            while (unread.isEmpty() && !(phase instanceof Closed)) {
                awaitChange();
            }
            return unread.poll();
        } finally {
            lock.unlock();
        }
    }

    private void takeCredit() throws IOException {
        lock.lock();
        try {
            while (credit == 0) {
                awaitChange();
            }
            requireOpen();
            credit--;
        } finally {
            lock.unlock();
        }
    }

    @SuppressWarnings("WaitNotInLoop") // the callers loop
    private void awaitChange() throws IOException {
        requireOpen();
        try {
            if (early.isEmpty()) {
                changed.await();
            } else if (!changed.await(GAP_SECONDS, TimeUnit.SECONDS) && !early.isEmpty()) {
                fail("a piece was lost");
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("waiting for the GATT stream was interrupted");
        }
    }

    private void requireOpen() throws IOException {
        if (phase instanceof Failed(String cause)) {
            throw new IOException("the GATT stream has failed: " + cause);
        }
        if (phase instanceof Closed) {
            throw new IOException("the GATT stream is closed");
        }
    }

    private final class Input extends InputStream {
        private ByteBuffer current = ByteBuffer.wrap(NO_PAYLOAD);
        private int ungrantedPieces;

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            while (length > 0 && !current.hasRemaining()) {
                byte[] payload = takePayload();
                if (payload == null) {
                    return -1;
                }
                current = ByteBuffer.wrap(payload);
                if (++ungrantedPieces >= windowPieces / 2) {
                    grant();
                }
            }
            int count = Math.min(length, current.remaining());
            current.get(bytes, offset, count);
            return count;
        }

        /**
         * Sends credit. A failure ends the stream, which the reader notices after the bytes that have already arrived.
         */
        private void grant() {
            try {
                send(Kind.CREDIT, ungrantedPieces, NO_PAYLOAD);
            } catch (IOException gone) {
                log.debug("The credit of a GATT stream was not sent: {}", gone.getMessage());
            }
            ungrantedPieces = 0;
        }

        @Override
        public void close() {
            GattStream.this.close();
        }
    }

    private final class Output extends OutputStream {
        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            int payloadBytes = pieceBytes - Piece.HEADER_BYTES;
            for (int from = offset; from < offset + length; from += payloadBytes) {
                takeCredit();
                send(Kind.DATA, 0, Arrays.copyOfRange(bytes, from, Math.min(offset + length, from + payloadBytes)));
            }
        }

        @Override
        public void close() {
            GattStream.this.close();
        }
    }
}
