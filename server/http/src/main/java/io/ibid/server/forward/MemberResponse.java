package io.ibid.server.forward;

import io.helidon.common.buffers.DataReader;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.Headers;
import io.helidon.http.Http1HeadersParser;
import io.ibid.server.http.BlockInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** The head of another server's HTTP/1.1 response, and the framing of its body. */
record MemberResponse(int status, Headers headers) {
    private static final int LINE_BYTES_MAX = 64 << 10;

    static MemberResponse read(DataReader in) throws IOException {
        try {
            int status = Integer.parseInt(line(in).split(" ", 3)[1]);
            return new MemberResponse(status, Http1HeadersParser.readHeaders(in, LINE_BYTES_MAX, false));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (IllegalArgumentException | IllegalStateException | IndexOutOfBoundsException e) {
            throw new IOException("the response is not HTTP", e);
        }
    }

    private static String line(DataReader in) {
        String line = in.readAsciiString(in.findNewLine(LINE_BYTES_MAX));
        in.skip(2);
        return line;
    }

    /** Negative if the body is chunked. */
    long length() {
        return headers.contains(HeaderNames.TRANSFER_ENCODING)
                ? -1
                : headers.contentLength().orElse(0);
    }

    boolean keepsConnection() {
        return !headers.contains(HeaderValues.CONNECTION_CLOSE);
    }

    /**
     * The body, which fails with an {@link IOException} if it is truncated. It ends exactly where the next response
     * would begin.
     */
    InputStream body(DataReader in) {
        return new Body(in, length());
    }

    private static final class Body extends BlockInputStream {
        private final DataReader in;
        private boolean hasMoreChunks;

        /** Of the body, or of its current chunk. */
        private long unread;

        Body(DataReader in, long length) {
            this.in = in;
            this.hasMoreChunks = length < 0;
            this.unread = Math.max(length, 0);
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            if (length == 0) {
                return 0;
            }
            try {
                if (unread == 0 && hasMoreChunks) {
                    beginChunk();
                }
                if (unread == 0) {
                    return -1;
                }
                in.ensureAvailable();
                int count = (int) Math.min(unread, Math.min(length, in.available()));
                System.arraycopy(in.readBytes(count), 0, bytes, offset, count);
                unread -= count;
                return count;
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        }

        private void beginChunk() {
            String size = line(in);
            // An empty line ends the previous chunk.
            unread = Long.parseLong(size.isEmpty() ? line(in) : size, 16);
            if (unread == 0) {
                hasMoreChunks = false;
                line(in); // servers send no trailers
            }
        }
    }
}
