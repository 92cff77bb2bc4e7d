package io.ibid.testbed.radio;

import io.ibid.transports.DittoByteStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/** A channel between two adapters. A write lasts until its last packet has arrived. Thread-safe. */
final class SimulatedLink {
    private static final int PACKET_BYTES = 490;
    private static final int RECEIVE_BUFFER_BYTES = 8 << 10;

    final SimulatedAdapter dialler;
    final SimulatedAdapter listener;

    private final Lock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final ByteBuffer atDialler = ByteBuffer.allocate(RECEIVE_BUFFER_BYTES);
    private final ByteBuffer atListener = ByteBuffer.allocate(RECEIVE_BUFFER_BYTES);
    private volatile boolean isCut;

    SimulatedLink(SimulatedAdapter dialler, SimulatedAdapter listener) {
        this.dialler = dialler;
        this.listener = listener;
    }

    DittoByteStream diallerEnd() {
        return new DittoByteStream(new Input(atDialler), new Output(dialler, listener, atListener));
    }

    DittoByteStream listenerEnd() {
        return new DittoByteStream(new Input(atListener), new Output(listener, dialler, atDialler));
    }

    boolean isCut() {
        return isCut;
    }

    void cut() {
        lock.lock();
        try {
            isCut = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private static InterruptedIOException interrupted() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("waiting for the simulated link was interrupted");
    }

    private final class Input extends InputStream {
        private final ByteBuffer unread;

        Input(ByteBuffer unread) {
            this.unread = unread;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            lock.lock();
            try {
                while (length > 0 && unread.position() == 0) {
                    if (isCut) {
                        return -1;
                    }
                    changed.await();
                }
                int count = Math.min(length, unread.position());
                unread.flip().get(bytes, offset, count).compact();
                changed.signalAll();
                return count;
            } catch (InterruptedException e) {
                throw interrupted();
            } finally {
                lock.unlock();
            }
        }

        @Override
        public void close() {
            cut();
        }
    }

    private final class Output extends OutputStream {
        private final SimulatedAdapter sender;
        private final SimulatedAdapter receiver;
        private final ByteBuffer unread;

        Output(SimulatedAdapter sender, SimulatedAdapter receiver, ByteBuffer unread) {
            this.sender = sender;
            this.receiver = receiver;
            this.unread = unread;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            try {
                for (int from = offset; from < offset + length; from += PACKET_BYTES) {
                    byte[] packet = Arrays.copyOfRange(bytes, from, Math.min(offset + length, from + PACKET_BYTES));
                    requireUncut();
                    TimeUnit.NANOSECONDS.sleep(sender.transmit(receiver, packet) - System.nanoTime());
                    deliver(packet);
                }
            } catch (InterruptedException e) {
                throw interrupted();
            }
        }

        private void deliver(byte[] packet) throws IOException, InterruptedException {
            lock.lock();
            try {
                while (!isCut && unread.remaining() < packet.length) {
                    changed.await();
                }
                requireUncut();
                unread.put(packet);
                changed.signalAll();
            } finally {
                lock.unlock();
            }
        }

        private void requireUncut() throws IOException {
            if (isCut) {
                throw new IOException("the link has ended");
            }
        }

        @Override
        public void close() {
            cut();
        }
    }
}
