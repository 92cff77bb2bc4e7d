package io.ibid.transports;

import java.io.InputStream;
import java.io.OutputStream;
import java.util.Objects;

/**
 * The two directions of an open {@link DittoStreamTransport}. One thread reads, another writes and flushes, and a third
 * closes both.
 */
public record DittoByteStream(InputStream input, OutputStream output) {
    public DittoByteStream {
        Objects.requireNonNull(input, "input");
        Objects.requireNonNull(output, "output");
    }
}
