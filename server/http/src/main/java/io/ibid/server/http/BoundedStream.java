package io.ibid.server.http;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.Supplier;

/** Throws a {@link Rejection} once more bytes than a limit were read. Closing it leaves its source open. */
public final class BoundedStream extends InputStream {
    private final InputStream in;
    private final Limit limit;
    private final Supplier<Failure> tooLarge;
    private long total;

    public BoundedStream(InputStream in, Limit limit, Supplier<Failure> tooLarge) {
        this.in = in;
        this.limit = limit;
        this.tooLarge = tooLarge;
    }

    @Override
    public int read() throws IOException {
        int value = in.read();
        add(value < 0 ? 0 : 1);
        return value;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        int count = in.read(bytes, offset, length);
        add(Math.max(0, count));
        return count;
    }

    private void add(int count) {
        total += count;
        if (limit.isExceededBy(total)) {
            throw tooLarge.get().rejection();
        }
    }
}
