package io.ibid.core.platform;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Objects;

/** Newer methods of byte streams. */
public final class IoBackports {
    private static final int BUFFER_BYTES = 16 << 10;

    private IoBackports() {}

    public static byte[] readAllBytes(InputStream in) throws IOException {
        return readNBytes(in, Integer.MAX_VALUE);
    }

    /** Grows the array as bytes arrive, because the count may come from a damaged file. */
    public static byte[] readNBytes(InputStream in, int count) throws IOException {
        if (count < 0) {
            throw new IllegalArgumentException("cannot read " + count + " bytes");
        }
        byte[] bytes = new byte[Math.min(count, BUFFER_BYTES)];
        int filled = readNBytes(in, bytes, 0, bytes.length);
        while (filled == bytes.length && filled < count) {
            bytes = Arrays.copyOf(bytes, (int) Math.min(count, 2L * filled));
            filled += readNBytes(in, bytes, filled, bytes.length - filled);
        }
        return filled == bytes.length ? bytes : Arrays.copyOf(bytes, filled);
    }

    public static int readNBytes(InputStream in, byte[] into, int offset, int count) throws IOException {
        Objects.checkFromIndexSize(offset, count, into.length);
        int filled = 0;
        while (filled < count) {
            int read = in.read(into, offset + filled, count - filled);
            if (read < 0) {
                break;
            }
            filled += read;
        }
        return filled;
    }

    public static void skipNBytes(InputStream in, long count) throws IOException {
        long left = count;
        while (left > 0) {
            long skipped = in.skip(left);
            if (skipped == 0 && in.read() < 0) {
                throw new EOFException();
            }
            left -= Math.max(1, skipped);
        }
    }

    public static long transferTo(InputStream in, OutputStream out) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        long total = 0;
        for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
            out.write(buffer, 0, read);
            total += read;
        }
        return total;
    }

    @StaticOf(OutputStream.class)
    public static OutputStream nullOutputStream() {
        return new OutputStream() {
            @Override
            public void write(int value) {}

            @Override
            public void write(byte[] bytes, int offset, int length) {}
        };
    }
}
