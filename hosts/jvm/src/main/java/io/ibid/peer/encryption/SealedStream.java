package io.ibid.peer.encryption;

import io.ibid.runtime.encryption.DataCipher;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;

/**
 * Encrypts a stream as numbered messages of 64 KiB. Only the last one is shorter, and may be empty, so a truncated
 * stream is detected.
 */
public final class SealedStream {
    static final int SEGMENT_BYTES = 64 << 10;

    private SealedStream() {}

    /**
     * Returns a stream that seals the data written to it. The output is complete only once the stream is closed. No two
     * streams under one key may have the same name.
     */
    public static OutputStream sealing(DataCipher cipher, String name, OutputStream out) {
        return cipher.encrypts() ? new Output(cipher, name, out) : out;
    }

    /**
     * Returns a stream whose reads return only authentic bytes, and throw {@link BrokenSealException} at damage or a
     * premature end.
     */
    public static InputStream opening(DataCipher cipher, String name, InputStream in) {
        return cipher.encrypts() ? new Input(cipher, name, in) : in;
    }

    private static String context(String name, long segment) {
        return "stream " + name + " " + segment;
    }

    static final class Output extends OutputStream {
        private final DataCipher cipher;
        private final String name;
        private final OutputStream out;
        private final byte[] buffer = new byte[SEGMENT_BYTES];
        private int buffered;
        private long segments;
        private boolean isClosed;

        Output(DataCipher cipher, String name, OutputStream out) {
            this.cipher = cipher;
            this.name = name;
            this.out = out;
        }

        @Override
        public void write(int octet) throws IOException {
            write(new byte[] {(byte) octet}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            for (int done = 0; done < length; ) {
                int count = Math.min(length - done, SEGMENT_BYTES - buffered);
                System.arraycopy(bytes, offset + done, buffer, buffered, count);
                buffered += count;
                done += count;
                if (buffered == SEGMENT_BYTES) {
                    writeSegment(buffer);
                }
            }
        }

        private void writeSegment(byte[] plain) throws IOException {
            out.write(cipher.seal(context(name, segments++), plain));
            buffered = 0;
        }

        @Override
        public void close() throws IOException {
            if (!isClosed) {
                isClosed = true;
                try (out) {
                    writeSegment(Arrays.copyOf(buffer, buffered));
                }
            }
        }
    }

    static final class Input extends InputStream {
        private final DataCipher cipher;
        private final String name;
        private final InputStream in;
        private ByteArrayInputStream segment = new ByteArrayInputStream(new byte[0]);
        private long segments;
        private boolean isInLast;

        Input(DataCipher cipher, String name, InputStream in) {
            this.cipher = cipher;
            this.name = name;
            this.in = in;
        }

        @Override
        public int read() throws IOException {
            return current().read();
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            return length == 0 ? 0 : current().read(into, offset, length);
        }

        /**
         * Returns zero only at the end, because a gzip reader calls this to find out whether another member follows.
         */
        @Override
        public int available() throws IOException {
            return current().available();
        }

        private ByteArrayInputStream current() throws IOException {
            if (segment.available() == 0 && !isInLast) {
                byte[] sealed = in.readNBytes(SEGMENT_BYTES + DataCipher.OVERHEAD_BYTES);
                byte[] plain = cipher.open(context(name, segments), sealed);
                if (plain == null) {
                    throw new BrokenSealException("segment " + segments + " of " + name);
                }
                segments++;
                isInLast = plain.length < SEGMENT_BYTES;
                segment = new ByteArrayInputStream(plain);
            }
            return segment;
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
