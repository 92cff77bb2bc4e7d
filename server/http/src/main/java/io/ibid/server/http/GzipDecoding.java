package io.ibid.server.http;

import io.helidon.http.encoding.ContentDecoder;
import io.helidon.http.encoding.ContentEncoder;
import io.helidon.http.encoding.ContentEncoding;
import io.helidon.http.encoding.ContentEncodingContext;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Set;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * Makes the web server accept request bodies with {@code Content-Encoding: gzip}, and pass them on unchanged. Only a
 * handler that reads a body inflates it, so a rejected request costs no more than its compressed bytes. Responses are
 * left to {@link Gzip}, because the web server would compress event streams and ranges too.
 */
final class GzipDecoding implements ContentEncoding {
    static final Set<String> NAMES = Set.of("gzip", "x-gzip");

    private static final int BUFFER_BYTES = 16 << 10;

    private GzipDecoding() {}

    static InputStream inflating(InputStream compressed) {
        return new Inflating(compressed);
    }

    static ContentEncodingContext context() {
        return ContentEncodingContext.builder()
                .contentEncodingsDiscoverServices(false)
                .addContentEncoding(new GzipDecoding())
                .build();
    }

    @Override
    public Set<String> ids() {
        return NAMES;
    }

    @Override
    public boolean supportsEncoding() {
        return false;
    }

    @Override
    public boolean supportsDecoding() {
        return true;
    }

    @Override
    public ContentDecoder decoder() {
        return ContentDecoder.NO_OP;
    }

    @Override
    public ContentEncoder encoder() {
        return ContentEncoder.NO_OP;
    }

    @Override
    public String name() {
        return "gzip";
    }

    @Override
    public String type() {
        return "gzip";
    }

    /** Reads the body to its very end, and rejects damaged data with 400. */
    private static final class Inflating extends BlockInputStream {
        private final InputStream compressed;
        private @Nullable InputStream inflated;

        Inflating(InputStream compressed) {
            this.compressed = new FilterInputStream(compressed) {
                // Makes GZIPInputStream look for a further member even if it has not arrived yet.
                @Override
                public int available() {
                    return 1;
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            try {
                if (inflated == null) {
                    inflated = new GzipMembers(compressed, BUFFER_BYTES);
                }
                int count = inflated.read(bytes, offset, length);
                if (count < 0) {
                    inflated.close();
                    inflated = nullInputStream();
                    if (compressed.read() >= 0) {
                        throw new ZipException("other data follows it");
                    }
                }
                return count;
            } catch (ZipException | EOFException e) {
                String cause = e instanceof ZipException ? e.getMessage() : "it is truncated";
                throw new Failure(400, "http/bad-request", "cannot inflate the gzip body: " + cause).rejection();
            }
        }
    }
}
