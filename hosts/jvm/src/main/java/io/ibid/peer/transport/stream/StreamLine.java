package io.ibid.peer.transport.stream;

import static io.ibid.core.threshold.TransportThreshold.CONNECT_TIMEOUT_MS;
import static io.ibid.core.threshold.TransportThreshold.LINK_FLUSH_MS;
import static io.ibid.core.threshold.TransportThreshold.STREAM_QUEUE_PACKETS;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.LinkProfile;
import io.ibid.peer.platform.DaemonThread;
import io.ibid.runtime.link.ConnectionException;
import io.ibid.runtime.radio.ByteStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries one connection after another over an open byte stream. A serial line stays open when a peer restarts, and has
 * no dialling end, so connections are established by packets; see docs/internals/wire.md. Thread-safe.
 *
 * <p>An end that wants a connection draws a nonce, and repeats it in SYN packets until a SYN of the other end echoes
 * it. So packets that an earlier process has left on the line establish no connection, and a SYN with a new nonce shows
 * that the other end has restarted. TLS above this class detects lost and damaged bytes.
 *
 * <p>Only the line's own threads use the application's streams. They are platform threads, since such streams often
 * block in native code. So no other thread waits in a call that cannot be interrupted.
 */
public final class StreamLine {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int SLOW_PIECE_BYTES = 512;

    private static final byte SYN = (byte) 0xa1;
    private static final byte DATA = (byte) 0xa2;
    private static final byte FIN = (byte) 0xa3;
    private static final int SYN_BYTES = 1 + 2 * Long.BYTES;
    private static final long SYN_INTERVAL_MS = 500;

    private sealed interface Phase {}

    /** There is no connection, and packets are ignored. */
    private record Idle() implements Phase {}

    private record Connecting(long nonce) implements Phase {}

    private record Connected(Connection connection) implements Phase {}

    private record Ended(String cause) implements Phase {}

    private final CustomTransport transport;
    private final DaemonThread reader;
    private final CountDownLatch written = new CountDownLatch(1);
    /** Set while the streams are open. */
    private final AtomicReference<@Nullable ByteStream> streams = new AtomicReference<>();

    /** Guards the fields below it, and those of the connections. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Condition changed = lock.newCondition();
    private final Queue<byte[]> outgoing = new ArrayDeque<>();
    private Phase phase = new Idle();

    private StreamLine(CustomTransport transport) {
        this.transport = transport;
        this.reader = thread("read", this::run);
    }

    /** Opens the stream in the background. */
    public static StreamLine open(CustomTransport transport) {
        StreamLine line = new StreamLine(transport);
        line.reader.start();
        return line;
    }

    private DaemonThread thread(String job, Runnable task) {
        return new DaemonThread("ibid-" + job + "-" + transport.address(), task);
    }

    /** Ends the present connection, if any, and waits until the other end wants a new one too. */
    public Connection connect() throws IOException {
        Connecting connecting = new Connecting(RANDOM.nextLong() | 1);
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CONNECT_TIMEOUT_MS.value());
        lock.lock();
        try {
            if (!isEnded()) {
                outgoing.clear();
                transitionTo(connecting);
            }
            for (long nextSynNs = System.nanoTime(); phase.equals(connecting); ) {
                long nowNs = System.nanoTime();
                if (nowNs - deadlineNs >= 0) {
                    transitionTo(new Idle());
                    throw new ConnectionException(
                            ConnectionFailure.Kind.NO_RESPONSE, "no peer responds at the other end of the stream");
                }
                if (nowNs - nextSynNs >= 0) {
                    sendSyn(connecting.nonce(), 0);
                    nextSynNs = nowNs + TimeUnit.MILLISECONDS.toNanos(SYN_INTERVAL_MS);
                }
                changed.awaitNanos(nextSynNs - nowNs);
            }
            if (phase instanceof Connected(Connection connection) && connection.nonce == connecting.nonce()) {
                return connection;
            }
            throw failure();
        } catch (InterruptedException e) {
            throw interrupted();
        } finally {
            lock.unlock();
        }
    }

    /** Whether the stream has ended or failed, so that it must be opened again. */
    boolean isEnded() {
        lock.lock();
        try {
            return phase instanceof Ended;
        } finally {
            lock.unlock();
        }
    }

    /** Notifies the other end, and closes the stream in the background. Idempotent. */
    public void close(String cause) {
        lock.lock();
        try {
            if (phase instanceof Connected(Connection connection)) {
                connection.close();
            }
            if (!isEnded()) {
                transitionTo(new Ended(cause));
                thread("close", this::flushAndClose).start();
            }
        } finally {
            lock.unlock();
        }
    }

    // ---- the line's threads

    private void run() {
        String cause = "the stream has ended";
        try {
            ByteStream open = transport.opener().open();
            streams.set(open);
            if (isEnded()) {
                closeStreams();
                return;
            }
            thread("write", () -> writePackets(open.output())).start();
            Slip packets = new Slip(open.input());
            for (byte[] packet = packets.next(); packet != null && !isEnded(); packet = packets.next()) {
                onPacket(packet);
            }
        } catch (IOException | RuntimeException failed) {
            cause = NetworkErrors.describe(failed);
        } finally {
            close(cause);
        }
    }

    private void writePackets(OutputStream out) {
        try {
            for (byte[] packet = takeOutgoing(); packet != null; packet = takeOutgoing()) {
                out.write(Slip.encode(packet));
                out.flush();
            }
        } catch (IOException | RuntimeException failed) {
            close(NetworkErrors.describe(failed));
        } finally {
            written.countDown();
        }
    }

    private void flushAndClose() {
        try {
            if (streams.get() != null && !written.await(LINK_FLUSH_MS.value(), TimeUnit.MILLISECONDS)) {
                LINK_FLUSH_MS.expired();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        reader.interrupt();
        closeStreams();
    }

    private void closeStreams() {
        ByteStream open = streams.getAndSet(null);
        if (open != null) {
            NetworkErrors.closeOrWarn(open.input());
            NetworkErrors.closeOrWarn(open.output());
        }
    }

    /** Waits for the next packet to write. Returns null once the line has ended and all packets are written. */
    private byte @Nullable [] takeOutgoing() throws IOException {
        lock.lock();
        try {
            await(() -> isEnded() || !outgoing.isEmpty());
            changed.signalAll();
            return outgoing.poll();
        } finally {
            lock.unlock();
        }
    }

    private void onPacket(byte[] packet) throws IOException {
        lock.lock();
        try {
            if (packet[0] == SYN && packet.length == SYN_BYTES) {
                ByteBuffer fields = ByteBuffer.wrap(packet, 1, SYN_BYTES - 1);
                onSyn(fields.getLong(), fields.getLong());
            } else if (phase instanceof Connected(Connection connection) && (packet[0] == DATA || packet[0] == FIN)) {
                await(() -> connection.isClosed() || hasCapacity(connection.incoming));
                connection.incoming.add(packet);
                changed.signalAll();
            }
        } finally {
            lock.unlock();
        }
    }

    private void onSyn(long remoteNonce, long echo) {
        if (phase instanceof Connecting(long nonce) && remoteNonce != nonce) { // a line may echo what we write
            sendSyn(nonce, remoteNonce);
            if (echo == nonce) {
                transitionTo(new Connected(new Connection(nonce, remoteNonce)));
            }
        } else if (phase instanceof Connected(Connection connection)) {
            if (remoteNonce != connection.remoteNonce) {
                transitionTo(new Idle());
            } else if (echo != connection.nonce) {
                sendSyn(connection.nonce, remoteNonce);
            }
        }
    }

    // ---- with the lock held

    /** A SYN that finds the queue full is dropped, since the other end repeats its own. */
    private void sendSyn(long nonce, long echo) {
        if (hasCapacity(outgoing)) {
            send(ByteBuffer.allocate(SYN_BYTES)
                    .put(SYN)
                    .putLong(nonce)
                    .putLong(echo)
                    .array());
        }
    }

    private void send(byte[] packet) {
        outgoing.add(packet);
        changed.signalAll();
    }

    private static boolean hasCapacity(Queue<byte[]> packets) {
        return !STREAM_QUEUE_PACKETS.isReachedBy(packets.size());
    }

    private void transitionTo(Phase next) {
        phase = next;
        changed.signalAll();
    }

    private void await(BooleanSupplier condition) throws IOException {
        try {
            while (!condition.getAsBoolean()) {
                changed.await();
            }
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    private IOException failure() {
        return new IOException(
                phase instanceof Ended(String cause) ? cause : "the other end of the stream has started over");
    }

    private static IOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("interrupted");
    }

    /** One connection on the line. It is closed as soon as it is no longer the line's current one. */
    public final class Connection implements MessagePipe {
        private final long nonce;
        private final long remoteNonce;

        /** The received DATA packets, and finally a FIN, which is never removed. */
        private final Queue<byte[]> incoming = new ArrayDeque<>();

        private Connection(long nonce, long remoteNonce) {
            this.nonce = nonce;
            this.remoteNonce = remoteNonce;
        }

        /** Returns true at exactly one of the two ends. */
        public boolean isDialler() {
            return nonce < remoteNonce;
        }

        @Override
        public long write(List<byte[]> messages) throws IOException {
            int pieceBytes = profile() == LinkProfile.BLUETOOTH_LE ? SLOW_PIECE_BYTES : Slip.PACKET_BYTES - 1;
            long written = 0;
            for (byte[] message : messages) {
                for (int from = 0; from < message.length; from += pieceBytes) {
                    int count = Math.min(pieceBytes, message.length - from);
                    sendBlocking(ByteBuffer.allocate(1 + count)
                            .put(DATA)
                            .put(message, from, count)
                            .array());
                    written += count;
                }
            }
            return written;
        }

        private void sendBlocking(byte[] packet) throws IOException {
            lock.lock();
            try {
                await(() -> isClosed() || hasCapacity(outgoing));
                if (isClosed()) {
                    throw failure();
                }
                send(packet);
            } finally {
                lock.unlock();
            }
        }

        @Override
        public byte @Nullable [] read() throws IOException {
            lock.lock();
            try {
                await(() -> isClosed() || !incoming.isEmpty());
                byte[] packet = incoming.peek();
                if (packet == null) {
                    throw failure();
                }
                if (packet[0] == FIN) {
                    return null;
                }
                incoming.remove();
                changed.signalAll();
                return Arrays.copyOfRange(packet, 1, packet.length);
            } finally {
                lock.unlock();
            }
        }

        @Override
        public void finish() throws IOException {
            sendBlocking(new byte[] {FIN});
        }

        @Override
        public void close() {
            lock.lock();
            try {
                if (!isClosed()) {
                    send(new byte[] {FIN});
                    transitionTo(new Idle());
                }
            } finally {
                lock.unlock();
            }
        }

        @Override
        public boolean isClosed() {
            lock.lock();
            try {
                return !(phase instanceof Connected(Connection present) && present.equals(this));
            } finally {
                lock.unlock();
            }
        }

        @Override
        public String remoteAddress() {
            return transport.address();
        }

        @Override
        public String transport() {
            return profile() == LinkProfile.BLUETOOTH_LE ? "bluetooth" : "stream";
        }

        @Override
        public LinkProfile profile() {
            return transport.profile();
        }
    }
}
