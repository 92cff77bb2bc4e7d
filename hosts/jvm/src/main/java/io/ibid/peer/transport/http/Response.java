package io.ibid.peer.transport.http;

import io.ibid.core.env.ConnectionFailure.Kind;
import io.ibid.peer.transport.stream.ForwardProxy;
import io.ibid.peer.transport.stream.NetworkErrors;
import io.ibid.runtime.link.ConnectionException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The status and headers of an HTTP response (RFC 9112).
 *
 * @param headers a map that ignores the case of names; the values of a repeated header are joined by commas
 */
public record Response(boolean isHttp11, int status, Map<String, String> headers) {
    public static final int SWITCHING_PROTOCOLS = 101;

    /**
     * The size limit of each of these: the status line and headers, including those of interim responses; the trailers;
     * and the line before a chunk.
     */
    static final int HEAD_BYTES = 64 << 10;

    private static final Pattern STATUS_LINE = Pattern.compile("HTTP/1\\.([01]) ([1-9][0-9]{2})( .*)?", Pattern.DOTALL);
    private static final Pattern CONTENT_LENGTH = Pattern.compile("[0-9]{1,18}");
    private static final Pattern CHUNK_LENGTH = Pattern.compile("0{0,16}\\p{XDigit}{1,15}");

    /** Reads up to the body, and skips interim responses. */
    public static Response read(InputStream in) throws IOException {
        Lines lines = new Lines(in);
        Response response;
        do {
            response = read(lines);
        } while (response.status < 200 && response.status != SWITCHING_PROTOCOLS);
        return response;
    }

    /** Reads the next response up to its body, also if it is an interim one such as 100 Continue. */
    public static Response readInterimOrFinal(InputStream in) throws IOException {
        return read(new Lines(in));
    }

    private static Response read(Lines lines) throws IOException {
        Matcher first = STATUS_LINE.matcher(lines.next());
        if (!first.matches()) {
            throw malformed("its status line is invalid");
        }
        return new Response(first.group(1).equals("1"), Integer.parseInt(first.group(2)), lines.headers());
    }

    /** Returns a header's value, which is empty if the header is absent. */
    String header(String name) {
        return headers.getOrDefault(name, "");
    }

    boolean lists(String name, String token) {
        return Stream.of(header(name).split(",")).map(String::strip).anyMatch(token::equalsIgnoreCase);
    }

    /** Returns whether the connection can carry another request after this response's body. */
    public boolean keepsConnection() {
        return isHttp11
                && !lists("connection", "close")
                && (!hasBody() || isChunked() || headers.containsKey("content-length"));
    }

    /** Returns the header Content-Length, or -1 if it is absent or the body is chunked. */
    public long contentLength() throws IOException {
        return isChunked() || !headers.containsKey("content-length") ? -1 : length(header("content-length"), 10);
    }

    /** Returns whether the status allows a body. The response to a HEAD request has none either way. */
    public boolean hasBody() {
        return status >= 200 && status != 204 && status != 304;
    }

    public boolean isChunked() {
        return lists("transfer-encoding", "chunked");
    }

    /**
     * Explains a redirect or a proxy's demand for a password, as the end of a sentence that has named the status.
     * Returns null for any other response.
     */
    public @Nullable String obstacle() {
        if (status == ForwardProxy.AUTHENTICATION_REQUIRED) {
            return ForwardProxy.REMEDY;
        }
        return status / 100 == 3 && headers.containsKey("location")
                ? " and a redirect to " + header("location") + "; redirects are not followed, so configure that server"
                : null;
    }

    /** @param body receives the body, and may throw to limit its size */
    public void readBody(InputStream in, OutputStream body) throws IOException {
        if (!hasBody()) {
            return;
        }
        if (isChunked()) {
            readChunks(in, body);
        } else if (headers.containsKey("content-length")) {
            copy(in, contentLength(), body);
        } else {
            in.transferTo(body);
        }
    }

    private static void readChunks(InputStream in, OutputStream body) throws IOException {
        while (true) {
            Lines lines = new Lines(in);
            long length = length(lines.next().split(";", 2)[0], 16);
            if (length == 0) {
                lines.headers();
                return;
            }
            copy(in, length, body);
            if (!lines.next().isEmpty()) {
                throw malformed("a chunk is longer than announced");
            }
        }
    }

    private static long length(String text, int radix) throws IOException {
        String digits = text.strip();
        if (!(radix == 16 ? CHUNK_LENGTH : CONTENT_LENGTH).matcher(digits).matches()) {
            throw malformed("a length is invalid");
        }
        return Long.parseLong(digits, radix);
    }

    private static void copy(InputStream in, long length, OutputStream body) throws IOException {
        byte[] buffer = new byte[(int) Math.min(length, 16 << 10)];
        for (long left = length; left > 0; ) {
            int read = in.read(buffer, 0, (int) Math.min(left, buffer.length));
            if (read < 0) {
                throw closed();
            }
            body.write(buffer, 0, read);
            left -= read;
        }
    }

    static IOException closed() {
        return new ConnectionException(Kind.CLOSED, NetworkErrors.CLOSED_BY_REMOTE);
    }

    private static IOException malformed(String why) {
        return new ConnectionException(Kind.NOT_A_PEER, "the response is not HTTP/1.1: " + why);
    }

    /** Reads lines up to {@link #HEAD_BYTES} in all. */
    private static final class Lines {
        private final InputStream in;
        private int bytes;

        Lines(InputStream in) {
            this.in = in;
        }

        String next() throws IOException {
            StringBuilder line = new StringBuilder();
            for (int c = read(); c != '\n'; c = read()) {
                if (c != '\r') {
                    line.append((char) c);
                }
            }
            return line.toString();
        }

        private int read() throws IOException {
            int c = in.read();
            if (c < 0) {
                throw closed();
            }
            if (c < ' ' && c != '\t' && c != '\r' && c != '\n') {
                throw malformed("it has binary data; check the URL's scheme and port");
            }
            if (++bytes > HEAD_BYTES) {
                throw malformed("its headers exceed " + HEAD_BYTES + " bytes");
            }
            return c;
        }

        /** Ignores the continuation of a folded header, since none of those that we read is long. */
        Map<String, String> headers() throws IOException {
            Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            for (String line = next(); !line.isEmpty(); line = next()) {
                String[] parts = line.split(":", 2);
                if (parts.length == 2) {
                    headers.merge(parts[0], parts[1].strip(), (a, b) -> a.equals(b) ? a : a + "," + b);
                }
            }
            return headers;
        }
    }
}
