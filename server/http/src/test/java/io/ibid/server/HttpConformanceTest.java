package io.ibid.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Requests that HTTP allows and that common clients do not send. */
final class HttpConformanceTest {
    private static final String BODY = "{\"statement\":\"SELECT 1 AS n\"}";

    private static RealServer server;

    @BeforeAll
    static void open(@TempDir Path directory) {
        server = new RealServer(directory);
        server.database.sync().start(List.of(), List.of());
    }

    @AfterAll
    static void close() {
        server.close();
    }

    private static String exchange(String request) throws IOException {
        try (RawConnection connection = new RawConnection(server.http.port())) {
            return connection.send(request).response();
        }
    }

    private static String post(String header, String body) throws IOException {
        return exchange("POST /api/v5/store/execute HTTP/1.1\r\nHost: a\r\nAuthorization: " + RealServer.KEY + "\r\n"
                + header + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body);
    }

    private static RawConnection upgrade(String protocol) throws IOException {
        RawConnection connection = new RawConnection(server.http.port());
        connection.send("GET /_ditto HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: " + protocol
                + "\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n");
        assertThat(connection.response()).startsWith("HTTP/1.1 101 ");
        return connection;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Content-Type: ;                                          | 415 | http/unsupported-media-type
            Content-Encoding: zstd                                   | 415 | Content-Encoding zstd is not supported
            Content-Encoding: identity                               | 200 | "n":1
            Accept: application/cbor;q=0, application/json           | 200 | application/json
            Accept: application/cbor;q=0                             | 200 | application/json
            Accept: application/cbor; q=0.5, */*                     | 200 | application/json
            Accept: application/json;q=0.9, application/cbor         | 200 | application/cbor
            Accept: application/cbor, application/json               | 200 | application/cbor
            Accept: application/json, application/cbor               | 200 | application/json
            Accept: */*, application/cbor                            | 200 | application/cbor
            """)
    void headers_mean_what_http_says(String header, int status, String expected) throws IOException {
        assertThat(post(header, BODY)).startsWith("HTTP/1.1 " + status).contains(expected);
    }

    @Test
    void a_cbor_body_may_begin_with_the_tag_that_says_so() throws IOException {
        String body = "\u00d9\u00d9\u00f7\u00a1istatementmSELECT 1 AS n";
        assertThat(post("Content-Type: application/cbor", body)).contains("\"n\":1");
    }

    @ParameterizedTest
    @CsvSource({"/health, ok", "/health?probe=1, ok", "/_ditto/auth/cert, challenge"})
    void a_request_line_may_be_in_absolute_form(String path, String expected) throws IOException {
        assertThat(exchange("GET http://a:4080" + path + " HTTP/1.1\r\nHost: a:4080\r\n\r\n"))
                .startsWith("HTTP/1.1 200 ")
                .contains(expected);
    }

    @Test
    void a_request_for_sync_that_lost_its_upgrade_is_told_so() throws IOException {
        assertThat(exchange("GET /_ditto HTTP/1.1\r\nHost: a\r\n\r\n")).contains("without a WebSocket upgrade");
    }

    @Test
    void a_websocket_in_any_spelling_answers_a_ping() throws IOException {
        try (RawConnection socket = upgrade("WebSocket")) {
            socket.send("\u0089\u0082\0\0\0\0hi");
            StringBuilder received = new StringBuilder();
            while (received.indexOf("\u008a\2hi") < 0) {
                received.append(socket.read(1));
            }
            assertThat(received).endsWith("hi");
        }
    }

    @Test
    void a_websocket_whose_message_is_no_frame_is_closed_with_the_reason() throws IOException {
        for (int i = 0; i < 5; i++) {
            try (RawConnection socket = upgrade("websocket")) {
                assertThat(socket.send("\u0082\u0081\0\0\0\0x").awaitClose())
                        .contains("a WebSocket message of 1 bytes is too short for a frame");
            }
        }
    }
}
