package io.ibid;

import io.ibid.transports.DittoByteStream;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** A serial line in memory. One end does not notice when the other is closed, and unread bytes stay on the line. */
final class Cable {
    final Direction rightward = new Direction();
    final Direction leftward = new Direction();

    static final class Direction {
        private final BlockingQueue<byte[]> writes = new LinkedBlockingQueue<>();

        /** Sees, and may change, each write. */
        volatile Consumer<byte[]> tap = bytes -> {};

        void add(byte[] bytes) {
            writes.add(bytes);
        }
    }

    DittoByteStream left() {
        return end(leftward, rightward);
    }

    DittoByteStream right() {
        return end(rightward, leftward);
    }

    private static DittoByteStream end(Direction in, Direction out) {
        AtomicBoolean isClosed = new AtomicBoolean();
        InputStream input = new InputStream() {
            private byte[] write = new byte[0];
            private int position;

            @Override
            public int read() throws InterruptedIOException {
                try {
                    while (position == write.length) {
                        write = in.writes.take();
                        position = 0;
                    }
                    return write[position++] & 0xff;
                } catch (InterruptedException e) {
                    throw new InterruptedIOException();
                }
            }

            @Override
            public int read(byte[] into, int offset, int length) throws InterruptedIOException {
                into[offset] = (byte) read();
                int more = Math.min(length - 1, write.length - position);
                System.arraycopy(write, position, into, offset + 1, more);
                position += more;
                return 1 + more;
            }
        };
        OutputStream output = new OutputStream() {
            @Override
            public void write(int value) {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                byte[] copy = Arrays.copyOfRange(bytes, offset, offset + length);
                if (!isClosed.get()) {
                    out.tap.accept(copy);
                    out.add(copy);
                }
            }

            @Override
            public void close() {
                isClosed.set(true);
            }
        };
        return new DittoByteStream(input, output);
    }
}
