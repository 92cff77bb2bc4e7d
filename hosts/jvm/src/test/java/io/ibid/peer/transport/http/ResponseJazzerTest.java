package io.ibid.peer.transport.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.runtime.link.ConnectionException;
import io.ibid.testkit.FuzzTarget;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ResponseJazzerTest implements FuzzTarget {
    private static final String OK = "HTTP/1.1 200 OK\r\n";
    private static final String CHUNKED = OK + "transfer-encoding: Chunked\r\n\r\n";

    @Override
    public List<byte[]> seeds() {
        return Stream.of(
                        OK + "Content-Length: 5\r\n\r\nhello, and the next response",
                        CHUNKED + "2;x=y\r\nhe\r\n03\r\nllo\r\n0\r\nTrailer: 1\r\n\r\n",
                        "HTTP/1.1 103 Early Hints\r\nLink: a\r\n\r\nHTTP/1.0 200\n\nhello")
                .map(text -> text.getBytes(ISO_8859_1))
                .toList();
    }

    @Override
    public boolean accepts(byte[] input) throws IOException {
        try {
            assertThat(body(new String(input, ISO_8859_1))).hasSizeLessThan(input.length);
            return true;
        } catch (ConnectionException rejected) {
            return false;
        }
    }

    private static String body(String response) throws IOException {
        InputStream in = new ByteArrayInputStream(response.getBytes(ISO_8859_1));
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        Response.read(in).readBody(in, body);
        return body.toString(ISO_8859_1);
    }

    @Test
    void a_body_ends_by_its_length_its_last_chunk_or_the_connection() throws IOException {
        for (byte[] seed : seeds()) {
            assertThat(body(new String(seed, ISO_8859_1))).isEqualTo("hello");
        }
    }

    @Test
    void the_head_is_bounded() throws IOException {
        String longest = OK + "a:" + "b".repeat(Response.HEAD_BYTES - OK.length() - 4);
        assertThat(body(longest + "\n\n")).isEmpty();
        assertThatThrownBy(() -> body(longest + "b\n\n")).hasMessageContaining("headers exceed");
        assertThatThrownBy(() -> body("HTTP/1.1 100\n\n".repeat(5_000))).hasMessageContaining("headers exceed");
    }

    @Test
    void a_fault_is_named() {
        Map.of(
                        "SSH-2.0\r\n",
                        "status line",
                        "\25\3\3",
                        "scheme and port",
                        OK + "Content-Length: -1\n\n",
                        "length",
                        OK + "Content-Length: 9\n\nhello",
                        "closed",
                        CHUNKED + "1\r\nhello\r\n",
                        "chunk")
                .forEach((response, cause) ->
                        assertThatThrownBy(() -> body(response)).hasMessageContaining(cause));
    }
}
