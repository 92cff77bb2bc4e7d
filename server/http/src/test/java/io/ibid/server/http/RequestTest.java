package io.ibid.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.server.TestServer;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The errors of a request that are detected before any statement runs. */
final class RequestTest {
    private static final String PATH = "/api/v5/store/execute";
    private static final String BODY = "{\"statement\":\"ROWS 0 0\"}";

    @TempDir
    Path directory;

    private TestServer server;

    @BeforeEach
    void open() {
        server = new TestServer(directory, TestServer.limits(Wait.LIMIT, 4, 8));
    }

    @AfterEach
    void close() {
        server.close();
    }

    private HttpRequest.Builder bare(String path) {
        return HttpRequest.newBuilder(server.uri(path)).timeout(Wait.LIMIT);
    }

    @Test
    void health_needs_no_key() throws Exception {
        HttpResponse<String> response = server.send(bare("/health"));
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.body()).isEqualTo("{\"status\":\"ok\"}");
        HttpResponse<String> head = server.send(bare("/health").HEAD());
        assertThat(head.statusCode()).isEqualTo(200);
        assertThat(head.body()).isEmpty();
    }

    @Test
    void a_missing_key_is_401_with_a_remedy() throws Exception {
        HttpResponse<String> response = server.send(bare(PATH).POST(BodyPublishers.ofString(BODY)));
        assertThat(response.statusCode()).isEqualTo(401);
        assertThat(response.headers().firstValue("WWW-Authenticate")).contains("Bearer");
        assertThat(TestServer.error(response, "code")).isEqualTo("authentication/failed-to-authenticate");
        assertThat(TestServer.error(response, "description")).contains("Authorization: Bearer KEY");
        assertThat(server.database.executed).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"Bearer another key of this test", "another key of this test", "Bearer ", "Bearer", "Basic YTpi"
            })
    void a_wrong_key_is_401(String authorization) throws Exception {
        HttpResponse<String> response =
                server.send(bare(PATH).header("Authorization", authorization).POST(BodyPublishers.ofString(BODY)));
        assertThat(response.statusCode()).isEqualTo(401);
        assertThat(TestServer.envelope(response).get("queryType").toString()).contains("unknown");
        assertThat(server.database.executed).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Bearer " + TestServer.KEY, "bearer  " + TestServer.KEY, TestServer.KEY})
    void the_key_is_taken_with_and_without_bearer(String authorization) throws Exception {
        HttpResponse<String> response =
                server.send(bare(PATH).header("Authorization", authorization).POST(BodyPublishers.ofString(BODY)));
        assertThat(response.statusCode()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({
        "/, nothing is served at /",
        "/api/v5/store/search, nothing is served at /api/v5/store/search",
        "/api/v3/store/execute, the API version must be v4 or v5",
        "/other/api/v5/store/execute, this server has no database other",
        "/demo, nothing is served at /demo",
        "/health/, nothing is served at /health/"
    })
    void an_unknown_path_is_404_with_a_reason(String path, String reason) throws Exception {
        HttpResponse<String> response = server.send(server.request(path).POST(BodyPublishers.ofString(BODY)));
        assertThat(response.statusCode()).isEqualTo(404);
        assertThat(TestServer.error(response, "description")).startsWith(reason);
    }

    @ParameterizedTest
    @CsvSource({"GET," + PATH + ",POST", "PUT," + PATH + ",POST", "DELETE," + PATH + ",POST", "POST,/health,GET"})
    void a_wrong_method_is_405_with_the_right_one(String method, String path, String allowed) throws Exception {
        HttpResponse<String> response = server.send(server.request(path).method(method, BodyPublishers.ofString(BODY)));
        assertThat(response.statusCode()).isEqualTo(405);
        assertThat(response.headers().firstValue("Allow")).contains(allowed);
        assertThat(TestServer.error(response, "description")).contains(method).contains(allowed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"text/plain", "application/x-www-form-urlencoded", "application/json; charset=latin1"})
    void a_body_of_another_type_is_415(String type) throws Exception {
        HttpResponse<String> response =
                server.send(server.request(PATH).setHeader("Content-Type", type).POST(BodyPublishers.ofString(BODY)));
        assertThat(response.statusCode()).isEqualTo(415);
        assertThat(TestServer.error(response, "description")).contains(type);
    }

    @Test
    void a_body_without_a_type_is_read_as_json() throws Exception {
        HttpResponse<String> response =
                server.send(bare(PATH).header("Authorization", TestServer.KEY).POST(BodyPublishers.ofString(BODY)));
        assertThat(response.statusCode()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{\"statement\":           | line 1",
                "{\"statement\":\"a\",}    | line 1",
                "''                        | line 1",
                "[]                        | an object with a \"statement\"",
                "{}                        | needs \"statement\"",
                "{\"statement\":1}         | needs \"statement\"",
                "{\"statement\":\"a\",\"args\":[1]} | \"args\" must be an object"
            })
    void a_malformed_body_is_400_with_a_reason(String body, String reason) throws Exception {
        HttpResponse<String> response = server.send(server.request(PATH).POST(BodyPublishers.ofString(body)));
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(TestServer.error(response, "description")).contains(reason);
        assertThat(TestServer.error(response, "code")).isIn("validation/invalid", "query/arguments-invalid");
    }

    @Test
    void invalid_utf_8_and_absurd_nesting_are_400() throws Exception {
        byte[] broken = {'{', '"', (byte) 0xC3, '"', ':', '1', '}'};
        assertThat(server.send(server.request(PATH).POST(BodyPublishers.ofByteArray(broken)))
                        .statusCode())
                .isEqualTo(400);
        String nested =
                "{\"statement\":\"ROWS 0 0\",\"args\":{\"a\":" + "[".repeat(100_000) + "]".repeat(100_000) + "}}";
        assertThat(server.send(server.request(PATH).POST(BodyPublishers.ofString(nested)))
                        .statusCode())
                .isEqualTo(400);
    }

    @ParameterizedTest
    @ValueSource(ints = {1024 * 1024 + 1, 3 * 1024 * 1024})
    void a_body_above_the_limit_is_413_with_and_without_its_length(int bytes) throws Exception {
        byte[] body = new byte[bytes];
        HttpResponse<String> counted = server.send(server.request(PATH).POST(BodyPublishers.ofByteArray(body)));
        assertThat(counted.statusCode()).isEqualTo(413);
        assertThat(TestServer.error(counted, "description")).isEqualTo("the body is larger than the limit of 1 MiB");
        HttpResponse<String> chunked = server.send(server.request(PATH)
                .POST(BodyPublishers.ofInputStream(() -> (InputStream) new ByteArrayInputStream(body))));
        assertThat(chunked.statusCode()).isEqualTo(413);
        assertThat(server.execute("ROWS 0 0").statusCode()).isEqualTo(200);
    }

    @Test
    void a_body_of_exactly_the_limit_is_read() throws Exception {
        byte[] body = new byte[1024 * 1024];
        java.util.Arrays.fill(body, (byte) ' ');
        System.arraycopy(BODY.getBytes(StandardCharsets.UTF_8), 0, body, 0, BODY.length());
        assertThat(server.send(server.request(PATH).POST(BodyPublishers.ofByteArray(body)))
                        .statusCode())
                .isEqualTo(200);
        assertThat(server.send(server.request(PATH)
                                .POST(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(body))))
                        .statusCode())
                .isEqualTo(200);
    }

    @Test
    void a_client_that_asks_before_it_sends_too_much_is_told_at_once() throws Exception {
        String response = raw("POST " + PATH + " HTTP/1.1\r\nHost: a\r\nAuthorization: " + TestServer.KEY
                + "\r\nContent-Length: 2000000000\r\nExpect: 100-continue\r\n\r\n");
        assertThat(response)
                .startsWith("HTTP/1.1 413 ")
                .contains("the limit of 1 MiB")
                .doesNotContain("100 Continue");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nonsense\r\n\r\n",
                "\0\1\2\3\n\4\5",
                "GET /health HTTP/1.1\nHost: a\n\n",
                "GET /health HTTP/3.0\r\nHost: a\r\n\r\n",
                "GET /a b HTTP/1.1\r\nHost: a\r\n\r\n",
                "GET /health HTTP/1.1\r\n\r\n",
                "POST " + PATH + " HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\nAuthorization: "
                        + TestServer.KEY + "\r\n\r\nzzz\r\n"
            })
    @Tag("slow")
    void a_request_that_is_not_http_is_400(String request) throws Exception {
        assertThat(raw(request)).startsWith("HTTP/1.1 400 ").contains("\"code\":\"http/bad-request\"");
        assertThat(server.execute("ROWS 0 0").statusCode()).isEqualTo(200);
    }

    @Test
    void http_1_0_is_refused_by_name() throws Exception {
        assertThat(raw("GET /health HTTP/1.0\r\n\r\n"))
                .startsWith("HTTP/1.1 505 ")
                .contains("\"code\":\"http/bad-request\"", "HTTP/1.0 is not supported");
    }

    /**
     * Otherwise a proxy that sees another end of the request would let one client smuggle a request into the next
     * client's.
     */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "Content-Length: 5\r\nTransfer-Encoding: chunked",
                "Transfer-Encoding: chunked\r\nContent-Length: 5",
                "Content-Length: 5\r\nContent-Length: 6",
                "Content-Length: 5, 6",
                "Content-Length: -3",
                "Content-Length: +5",
                "Content-Length: many",
                "Content-Length : 5",
                "Transfer-Encoding: identity",
                "Transfer-Encoding: chunked\r\nTransfer-Encoding: chunked"
            })
    void an_ambiguous_body_length_ends_the_connection_with_400(String lengths) throws Exception {
        String response = raw("POST " + PATH + " HTTP/1.1\r\nHost: a\r\nAuthorization: " + TestServer.KEY + "\r\n"
                + lengths + "\r\n\r\n0\r\n\r\nGET /health HTTP/1.1\r\nHost: a\r\n\r\n");
        assertThat(response)
                .startsWith("HTTP/1.1 400 ")
                .contains("\"code\":\"http/bad-request\"")
                .containsOnlyOnce("HTTP/1.1");
        assertThat(server.database.executed).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/health", "/nowhere"})
    void head_has_the_length_of_get_without_a_body(String path) throws Exception {
        String get = raw("GET " + path + " HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
        String head = raw("HEAD " + path + " HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
        assertThat(head).endsWith("\r\n\r\n");
        String length = "Content-Length: " + (get.length() - get.indexOf("\r\n\r\n") - 4) + "\r\n";
        assertThat(get).contains(length);
        assertThat(head).contains(length);
    }

    /** Sends bytes and reads until the server closes. */
    private String raw(String request) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.endpoint.port())) {
            socket.setSoTimeout(Wait.LIMIT_MS);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
