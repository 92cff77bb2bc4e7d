package io.ibid.server.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.server.RawConnection;
import io.ibid.server.RealServer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compressed requests and responses, and the limits that apply to their inflated sizes. */
public class GzipTest {
    private static RealServer server;

    @BeforeAll
    public static void start(@TempDir Path folder) {
        server = new RealServer(folder, options -> options.limits(Limits.of(100_000L, 50_000L, null, null)));
        server.execute("INSERT INTO c DOCUMENTS ({'_id': 1})");
    }

    @AfterAll
    public static void stop() {
        server.close();
    }

    /** A request whose result has a text of this length. */
    private static String echo(int length) {
        return RealServer.body("SELECT :t AS t FROM c", "{\"t\":\"" + "x".repeat(length) + "\"}");
    }

    /** One gzip member for each text. */
    private static byte[] gzip(String... texts) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (String text : texts) {
            try (OutputStream out = new GZIPOutputStream(bytes)) {
                out.write(text.getBytes(UTF_8));
            }
        }
        return bytes.toByteArray();
    }

    private static HttpResponse<byte[]> post(byte[] body, String header, String value) throws Exception {
        return server.client.send(
                HttpRequest.newBuilder(server.uri("/execute"))
                        .header("Authorization", RealServer.KEY)
                        .header("Content-Type", "application/json")
                        .header(header, value)
                        .POST(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(body)))
                        .build(),
                BodyHandlers.ofByteArray());
    }

    private static String postCompressed(byte[] body) throws Exception {
        HttpResponse<byte[]> response = post(body, "Content-Encoding", "GZIP");
        return response.statusCode() + " " + new String(response.body(), UTF_8);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            gzip                | 40000 | true
            br, GZIP;q=0.5      | 2000  | true
            *                   | 2000  | true
            gzip                | 10    | false
            gzip;q=0, *         | 2000  | false
            identity, deflate   | 2000  | false
            """)
    public void a_long_response_is_compressed_if_accepted(String accepted, int length, boolean isCompressed)
            throws Exception {
        HttpResponse<byte[]> response = post(echo(length).getBytes(UTF_8), "Accept-Encoding", accepted);
        assertThat(response.headers().firstValue("Content-Encoding").isPresent())
                .isEqualTo(isCompressed);
        byte[] body = isCompressed
                ? new GZIPInputStream(new ByteArrayInputStream(response.body())).readAllBytes()
                : response.body();
        assertThat(new String(body, UTF_8))
                .contains("\"" + "x".repeat(length) + "\"")
                .endsWith("}");
    }

    /**
     * A connection is closed after its response when the client asks for that, as nginx does, and after a slow
     * statement.
     */
    @Test
    void a_compressed_response_is_complete_when_its_connection_closes() throws IOException {
        byte[] noise = new byte[20_000]; // a body that compresses to a single buffer would not be chunked
        new Random(1).nextBytes(noise);
        String body =
                RealServer.body("SELECT :t AS t", "{\"t\":\"" + HexFormat.of().formatHex(noise) + "\"}");
        URI uri = server.uri("/execute");
        String request = "POST " + uri.getPath() + " HTTP/1.1\r\nHost: localhost\r\nAuthorization: " + RealServer.KEY
                + "\r\nConnection: close\r\nAccept-Encoding: gzip\r\nContent-Type: application/json\r\nContent-Length: "
                + body.length() + "\r\n\r\n" + body;

        try (Socket socket = new Socket(uri.getHost(), uri.getPort())) {
            socket.getOutputStream().write(request.getBytes(UTF_8));

            assertThat(new String(socket.getInputStream().readAllBytes(), ISO_8859_1))
                    .contains("Transfer-Encoding: chunked")
                    .endsWith("\r\n0\r\n\r\n");
        }
    }

    @Test
    void a_compressed_body_is_inflated() throws Exception {
        String request = echo(30_000);
        assertThat(postCompressed(gzip(request))).startsWith("200").contains("x".repeat(30_000));
        assertThat(postCompressed(gzip(request.substring(0, 9), request.substring(9))))
                .startsWith("200");
    }

    @Test
    void a_body_may_have_only_a_few_empty_members() throws Exception {
        assertThat(postCompressed(gzip("", "", echo(1), ""))).startsWith("200");
        byte[] empty = gzip("");
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        for (int i = 0; i < 1_000; i++) {
            body.write(empty);
        }
        body.write(gzip(echo(1)));
        assertThat(postCompressed(body.toByteArray())).startsWith("400").contains("empty members");
    }

    @Test
    void limits_count_inflated_bytes() throws Exception {
        assertThat(postCompressed(gzip(echo(5_000_000)))).startsWith("413").contains("limit of 100000 bytes");
        assertThat(postCompressed(gzip(echo(60_000)))).startsWith("400").contains("limit of 50000 bytes");
    }

    @Test
    void a_damaged_body_is_refused() throws Exception {
        byte[] whole = gzip(echo(1));
        byte[] wrongChecksum = whole.clone();
        wrongChecksum[whole.length - 6] ^= 1;
        for (byte[] body :
                new byte[][] {echo(1).getBytes(UTF_8), Arrays.copyOf(whole, whole.length - 3), wrongChecksum}) {
            assertThat(postCompressed(body)).startsWith("400").contains("cannot inflate the gzip body");
        }
    }

    @Test
    void the_body_of_a_request_without_a_key_is_not_inflated() throws Exception {
        try (RawConnection connection = new RawConnection(server.http.port())) {
            connection.send(
                    "POST /execute HTTP/1.1\r\nHost: a\r\nContent-Encoding: gzip\r\nContent-Length: 7\r\n\r\nno gzip");
            assertThat(connection.response()).startsWith("HTTP/1.1 401 ");
            assertThat(connection
                            .send("GET /health HTTP/1.1\r\nHost: a\r\n\r\n")
                            .response())
                    .startsWith("HTTP/1.1 200 ");
        }
    }

    @Test
    void a_login_is_read_like_any_other_body() throws Exception {
        String login = "POST /_ditto/auth/login HTTP/1.1\r\nHost: a\r\n";
        String compressed = new String(gzip("{\"databaseID\":\"demo\"}"), ISO_8859_1);
        try (RawConnection connection = new RawConnection(server.http.port())) {
            connection.send(login + "Content-Encoding: gzip\r\nContent-Length: " + compressed.length() + "\r\n\r\n"
                    + compressed);
            assertThat(connection.response()).contains("peerKey is missing");
            assertThat(connection.send(login + "\r\n").response()).startsWith("HTTP/1.1 400 ");
            connection.send(login + "Transfer-Encoding: chunked\r\n\r\n2\r\n{}broken\r\n");
            assertThat(connection.response()).startsWith("HTTP/1.1 400 ");
        }
    }
}
