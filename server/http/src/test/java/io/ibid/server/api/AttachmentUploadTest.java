package io.ibid.server.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.attachment.store.BlobDigest;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.server.RawConnection;
import io.ibid.server.RealServer;
import io.ibid.server.http.Limits;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Uploads and downloads of attachments. Blobs are written as strings with one character for each byte. */
public class AttachmentUploadTest {
    private static final String BYTES = "application/octet-stream";
    private static final String FORM = "multipart/form-data; boundary=\"b0undary\"";
    private static final String END = "--b0undary--\r\n";
    private static final int LIMIT = 600_000;

    private static RealServer server;

    @BeforeAll
    public static void start(@TempDir Path folder) {
        server = new RealServer(folder, options -> options.limits(Limits.of(null, null, (long) LIMIT, null)));
    }

    @AfterAll
    public static void stop() {
        server.close();
    }

    private static String random(int length) {
        byte[] content = new byte[length];
        new Random(length).nextBytes(content);
        return new String(content, ISO_8859_1);
    }

    private static String idOf(String content) {
        BlobDigest digest = new BlobDigest();
        digest.update(content.getBytes(ISO_8859_1));
        return digest.finish().toString();
    }

    private static String part(String name, String type, String content) {
        return "--b0undary\r\nContent-Disposition: form-data; name=\"" + name + "\"; filename=\"a; name=file\"\r\n"
                + "Content-Type: " + type + "\r\n\r\n" + content + "\r\n";
    }

    private static HttpResponse<String> upload(RealServer to, String type, String body) throws Exception {
        return to.client.send(
                HttpRequest.newBuilder(to.uri("/api/v5/attachments/upload"))
                        .header("Authorization", "Bearer " + RealServer.KEY)
                        .header("Content-Type", type)
                        .POST(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(body.getBytes(ISO_8859_1))))
                        .build(),
                BodyHandlers.ofString());
    }

    private static HttpResponse<String> download(String method, String content, String... headers) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(server.uri("/attachments/" + idOf(content)))
                .method(method, BodyPublishers.noBody())
                .header("Authorization", "Bearer " + RealServer.KEY)
                .header("Accept-Encoding", "gzip");
        for (int i = 0; i < headers.length; i += 2) {
            request.header(headers[i], headers[i + 1]);
        }
        return server.client.send(request.build(), BodyHandlers.ofString(ISO_8859_1));
    }

    private static void assertStored(HttpResponse<String> response, String content) throws Exception {
        assertThat(Json.parse(response.body()))
                .isEqualTo(Value.Struct.builder()
                        .put("id", Value.of(idOf(content)))
                        .put("len", Value.of(content.length()))
                        .build());
        assertThat(download("GET", content).body()).isEqualTo(content);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100_000, 300_000})
    void a_damaged_file_fails_its_download_until_it_is_uploaded_again(int damageAt) throws Exception {
        String content = random(400_001 + damageAt / 1_000);
        assertStored(upload(server, BYTES, content), content);
        byte[] damaged = content.getBytes(ISO_8859_1);
        damaged[damageAt] ^= 1;
        Files.write(server.database.directory().resolve("ditto_attachments/" + idOf(content)), damaged);
        if (damageAt < 256 << 10) { // before the response begins
            assertThat(download("GET", content).body()).contains("store/corrupt");
        } else {
            assertThatThrownBy(() -> download("GET", content)).isInstanceOf(IOException.class);
        }
        assertThat(download("GET", content).statusCode()).isEqualTo(404);
        assertStored(upload(server, BYTES, content), content);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5, 4_095, 65_536, 200_001, LIMIT})
    void an_uploaded_content_is_served_under_its_id(int length) throws Exception {
        String content = random(length);
        String form = part("note", "text/plain", "x") + part("file", "image/png", content) + part("z", BYTES, "") + END;
        assertStored(upload(server, FORM, form), content);
        assertStored(upload(server, BYTES, content), content);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"\r", "\n", "\r\n", "a\r\n\r\n", "\r\n--b0undar", "a--b0undary\r\nb", "--x\r\n\r\nmail\r\n--x--"
            })
    void a_file_that_resembles_a_form_is_stored_unchanged(String content) throws Exception {
        assertStored(upload(server, FORM, part("file", "multipart/mixed; boundary=x", content) + END), content);
    }

    @Test
    void a_bad_form_stores_nothing() throws Exception {
        String file = part("file", BYTES, "never stored");
        assertRefused(upload(server, FORM, file), 400, "truncated");
        assertRefused(upload(server, FORM, file + "--b0undary\r\nContent-Dis"), 400, "truncated");
        assertRefused(upload(server, FORM, file + file + END), 400, "several fields");
        assertRefused(upload(server, FORM, part("photo", BYTES, "never stored") + END), 400, "no field named file");
        assertRefused(upload(server, FORM, ""), 400, "multipart body");
        assertRefused(upload(server, "multipart/form-data", file + END), 400, "no boundary");
        assertRefused(upload(server, "image/png", "never stored"), 415, "multipart/form-data");
        assertThat(server.database.attachments().find(Objects.requireNonNull(AttachmentId.parse(idOf("never stored")))))
                .isEmpty();
    }

    @Test
    public void an_upload_above_the_limit_gets_413() throws Exception {
        String limit = "the attachment is larger than the limit of 600000 bytes";
        assertRefused(upload(server, BYTES, random(LIMIT + 1)), 413, limit);
        assertRefused(upload(server, FORM, part("file", BYTES, random(LIMIT + 1)) + END), 413, limit);
        assertRefused(upload(server, FORM, part("padding", BYTES, random(2 << 20)) + END), 413, limit);
        for (long declared : new long[] {LIMIT + 1, 1L << 40}) {
            try (RawConnection connection = new RawConnection(server.http.port())) {
                connection.send("POST /attachments/upload HTTP/1.1\r\nHost: x\r\nAuthorization: " + RealServer.KEY
                        + "\r\nExpect: 100-continue\r\nContent-Length: " + declared + "\r\n\r\n");
                assertThat(connection.response()).startsWith("HTTP/1.1 413").contains(limit);
            }
        }
    }

    @Test
    public void a_large_chunk_is_buffered_for_a_client_with_a_key_only() throws Exception {
        String head = "POST /attachments/upload HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\nAuthorization: ";
        String chunk = "\r\n\r\n" + Integer.toHexString(LIMIT) + "\r\n" + random(LIMIT);
        try (RawConnection connection = new RawConnection(server.http.port())) {
            connection.send(head + RealServer.KEY + chunk + "\r\n0\r\n\r\n");
            assertThat(connection.response()).contains(idOf(random(LIMIT)));

            connection.send(head + "wrong" + chunk.substring(0, 1_000));
            assertThat(connection.response()).startsWith("HTTP/1.1 401");
            assertThat(connection.awaitClose()).isEmpty();
        }
    }

    @Test
    @Tag("long")
    void the_default_limit_is_100_mib(@TempDir Path folder) throws Exception {
        try (RealServer standard = new RealServer(folder)) {
            String content = random(100 << 20);
            assertThat(upload(standard, FORM, part("file", BYTES, content) + END)
                            .body())
                    .contains(idOf(content));
            assertRefused(upload(standard, BYTES, content + "x"), 413, "limit of 100 MiB");
        }
    }

    private static void assertRefused(HttpResponse<String> response, int status, String cause) {
        assertThat(response.body()).contains(cause);
        assertThat(response.statusCode()).isEqualTo(status);
    }

    @Test
    void attachments_need_a_key() {
        assertThat(server.send("POST", "/attachments/upload", "another-key-of-some-length", "x")
                        .statusCode())
                .isEqualTo(401);
        assertThat(server.send("GET", "/attachments/" + idOf(""), null, null).statusCode())
                .isEqualTo(401);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            bytes=0-0                      | 206 | 0      | 1
            bytes=65530-327690             | 206 | 65530  | 327691
            bytes=399990-                  | 206 | 399990 | 400000
            bytes=-7                       | 206 | 399993 | 400000
            bytes=-999999                  | 206 | 0      | 400000
            bytes=5-99999999999999999999   | 206 | 5      | 400000
            bytes=9-5                      | 200 | 0      | 400000
            bytes=0-1,5-6                  | 200 | 0      | 400000
            lines=1-2                      | 200 | 0      | 400000
            bytes=400000-                  | 416 | 0      | 0
            bytes=-0                       | 416 | 0      | 0
            """)
    void a_range_selects_its_bytes(String range, int status, int start, int end) throws Exception {
        String content = random(400_000);
        upload(server, BYTES, content);
        HttpResponse<String> response = download("GET", content, "Range", range);
        assertThat(response.statusCode()).isEqualTo(status);
        assertThat(response.headers().firstValue("Content-Range").orElse(""))
                .isEqualTo(status == 200 ? "" : "bytes " + (status == 416 ? "*" : start + "-" + (end - 1)) + "/400000");
        if (status != 416) {
            assertThat(response.body()).isEqualTo(content.substring(start, end));
        }
    }

    @Test
    void a_download_has_a_validator_and_cannot_run_as_a_page() throws Exception {
        String page = "<script>alert(1)</script>";
        upload(server, FORM, part("file", "text/html", page) + END);
        HttpResponse<String> head = download("HEAD", page);
        assertThat(head.body()).isEmpty();
        assertThat(head.headers().firstValue("Content-Length")).hasValue("25");
        assertThat(head.headers().firstValue("Content-Type")).hasValue(BYTES);
        assertThat(head.headers().firstValue("Content-Disposition")).hasValue("attachment");
        assertThat(head.headers().firstValue("X-Content-Type-Options")).hasValue("nosniff");

        String etag = head.headers().firstValue("ETag").orElseThrow();
        assertThat(download("GET", page, "If-None-Match", etag).statusCode()).isEqualTo(304);
        assertThat(download("GET", page, "Range", "bytes=1-6", "If-Range", etag).body())
                .isEqualTo("script");
        assertThat(download("GET", page, "Range", "bytes=1-6", "If-Range", "\"other\"")
                        .body())
                .isEqualTo(page);
    }

    @Test
    void a_content_is_erased_on_request_once_no_document_refers_to_it() throws Exception {
        String content = random(300_123);
        String path = "/api/v5/attachments/" + idOf(content);
        upload(server, BYTES, content);
        server.execute("INSERT INTO COLLECTION scans (file ATTACHMENT) DOCUMENTS ({'_id': 'ann', 'file': {'id': '"
                + idOf(content) + "', 'len': 300123, 'metadata': {}}})");
        HttpResponse<String> refused = server.call("DELETE", path, null);
        assertThat(refused.statusCode()).isEqualTo(409);
        assertThat(refused.body()).contains("ann", "of scans still refers to it");
        assertThat(server.call("GET", "/api/v5/unreferenced-attachments", null).body())
                .doesNotContain(idOf(content));

        server.execute("DELETE FROM scans WHERE _id = 'ann'");
        assertThat(server.call("GET", "/api/v5/unreferenced-attachments", null).body())
                .contains(idOf(content));
        assertThat(server.call("DELETE", path, null).body()).contains("\"len\":300123");
        assertThat(download("GET", content).statusCode()).isEqualTo(404);
        assertThat(server.database.directory().resolve("ditto_attachments/" + idOf(content)))
                .doesNotExist();
        assertThat(server.call("DELETE", path, null).statusCode()).isEqualTo(404);
        assertThat(server.call("GET", "/api/v5/audit", null).body()).contains("attachment.erase", idOf(content));
    }
}
