package io.ibid.peer.transport.tls;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;

/**
 * Streams that report a broken link to TLS as an interruption. After any other exception the JDK invalidates the
 * session with its tickets, and most radio links end by breaking. An error of TLS itself, such as a forged record,
 * still invalidates it.
 */
final class Interruptions {
    private Interruptions() {}

    static InputStream of(InputStream link) {
        return new FilterInputStream(link) {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                try {
                    return in.read(into, offset, length);
                } catch (IOException broken) {
                    throw interruption(broken);
                }
            }
        };
    }

    static OutputStream of(OutputStream link) {
        return new FilterOutputStream(link) {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                try {
                    out.write(bytes, offset, length);
                } catch (IOException broken) {
                    throw interruption(broken);
                }
            }
        };
    }

    private static IOException interruption(IOException cause) {
        IOException interruption = new InterruptedIOException(cause.getMessage());
        interruption.initCause(cause);
        return interruption;
    }
}
