package io.ibid.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.ibid.core.value.Value;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.server.RawConnection;
import io.ibid.server.RealServer;
import io.ibid.server.TestServer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** API keys, through their routes. */
final class KeysTest {
    private static final String SELECT = "SELECT * FROM cars";
    private static final String INSERT = "INSERT INTO cars DOCUMENTS ({'color': 'red'})";
    private static final String ASK = RealServer.body("SYNC CONTEXT (PEERS WHERE true) SELECT * FROM cars", "{}");

    private static volatile Instant now = Instant.parse("2030-01-01T00:00:00Z");
    private static Path data;
    private static RealServer server;

    @BeforeAll
    static void start(@TempDir Path folder) {
        data = folder;
        server = new RealServer(data, options -> options.clock(() -> now));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    private static String create(String fields) {
        HttpResponse<String> response = server.call("POST", "/api/v5/keys", "{" + fields + "}");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(201);
        assertThat(response.headers().firstValue("Cache-Control")).hasValue("no-store");
        return ((Value.Text) TestServer.envelope(response).get("key")).value();
    }

    private static String run(String key, String statement) {
        return outcome(server.send("POST", "/api/v5/store/execute", key, RealServer.body(statement, "{}")));
    }

    private static String outcome(HttpResponse<String> response) {
        return response.statusCode() + " " + response.body();
    }

    @Test
    void each_role_may_do_only_what_it_says() {
        String read = create("'name': 'reader', 'role': 'read'");
        String write = create("'name': 'writer', 'role': 'write'");
        String admin = create("'name': 'admin', 'role': 'admin'");
        assertThat(run(read, SELECT)).startsWith("200");
        assertThat(run(read, INSERT)).startsWith("401").contains("INSERT needs a key of the role write or admin");
        assertThat(run(read, "PROFILE " + INSERT)).startsWith("401");
        assertThat(outcome(server.send("POST", "/api/v5/attachments/upload", read, "x")))
                .startsWith("401");
        assertThat(run(write, INSERT)).startsWith("200");
        assertThat(run(write, "CREATE INDEX by_color ON cars (color)"))
                .startsWith("400")
                .contains("needs a key of the role admin");
        assertThat(outcome(server.send("GET", "/api/v5/keys", write, null)))
                .startsWith("401")
                .contains("key:writer has the role write");
        assertThat(run(admin, "CREATE INDEX by_color ON cars (color)")).startsWith("200");
        assertThat(outcome(server.send("GET", "/api/v5/keys", admin, null))).startsWith("200");
        assertThat(outcome(server.send("GET", "/api/v5/databases", admin, null)))
                .startsWith("401")
                .contains("the operator key");
    }

    @Test
    void a_key_with_permissions_administers_nothing() {
        String key = create(
                "'name': 'almost', 'role': 'admin', 'permissions': {'read': {'everything': true}, 'write': {'everything': true}}");
        assertThat(run(key, INSERT)).startsWith("200");
        assertThat(run(key, "SHOW ALL")).startsWith("400");
        assertThat(outcome(server.send("POST", "/api/v5/keys", key, "{\"name\": \"wider\", \"role\": \"admin\"}")))
                .startsWith("401");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            r1 | admin | null                                                                         | 200
            r2 | write | null                                                                         | 401
            r3 | read  | {'read': {'everything': true}, 'remoteQuery': true}                          | 200
            r4 | read  | {'read': {'everything': true}}                                               | 401
            r5 | read  | {'read': {'queriesByCollection': {'cars': ['true']}}, 'remoteQuery': true}   | 401
            """)
    void a_remote_query_needs_its_permission_and_full_read(
            String name, String role, String permissions, String status) {
        String key = create("'name': '" + name + "', 'role': '" + role + "', 'permissions': " + permissions);
        assertThat(outcome(server.send("POST", "/api/v5/sync/remote_execute", key, ASK)))
                .startsWith(status + " {\"result\":");
    }

    @Test
    void an_api_key_expires_after_a_year_by_default() {
        String standard = create("'name': 'standard', 'role': 'read'");
        String brief = create("'name': 'brief', 'role': 'read', 'expires': '12h'");
        String lasting = create("'name': 'lasting', 'role': 'read', 'expires': 'never'");
        assertThat(run(brief, SELECT)).startsWith("200");
        now = now.plus(Duration.ofHours(12));
        assertThat(run(brief, SELECT)).startsWith("401").contains("the API key brief expired at 2030-01-01T12:00:00Z");
        now = now.plus(Duration.ofDays(364));
        assertThat(run(standard, SELECT)).startsWith("200");
        now = now.plus(Duration.ofDays(1));
        assertThat(run(standard, SELECT)).startsWith("401");
        assertThat(run(lasting, SELECT)).startsWith("200");
        assertThat(server.call("GET", "/api/v5/keys", null).body()).contains("\"expired\":true");
    }

    @Test
    void keys_survive_a_restart_without_their_secrets_being_stored() throws IOException {
        String kept = create(
                "'name': 'kept', 'role': 'read', 'permissions': {'read': {'everything': true}, 'remoteQuery': true}");
        String revoked = create("'name': 'Zoë / a+b; 100%', 'role': 'read'");
        assertThat(kept).matches("[A-Za-z0-9]{8}ibidapikey[A-Za-z0-9]{32}");
        assertThat(outcome(server.call("DELETE", "/api/v5/keys/Zo%C3%AB%20%2F%20a+b%3B%20100%25", null)))
                .startsWith("200");
        assertThat(run(revoked, SELECT)).startsWith("401");
        String listed = server.call("GET", "/api/v5/keys", null).body();
        assertThat(listed).contains("kept").doesNotContain("Zoë", "sha256", kept.substring(18));

        server.close();
        try (Stream<Path> files = Files.walk(data)) {
            assertThat(files.filter(Files::isRegularFile))
                    .allSatisfy(file -> assertThat(file)
                            .content(StandardCharsets.ISO_8859_1)
                            .doesNotContain(kept.substring(18)));
        }
        start(data);
        assertThat(server.call("GET", "/api/v5/keys", null).body()).isEqualTo(listed);
        assertThat(outcome(server.send("POST", "/api/v5/sync/remote_execute", kept, ASK)))
                .startsWith("200");
        assertThat(run(revoked, SELECT)).startsWith("401");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /api/v5/keys          | {"name": "successor", "role": "admin"}
            /api/v5/store/execute | {"statement": "DELETE FROM cars WHERE true"}
            """)
    void a_request_whose_key_is_revoked_while_its_body_arrives_does_not_run(String path, String body)
            throws IOException {
        String key = create("'name': 'slow', 'role': 'admin'");
        try (RawConnection connection = new RawConnection(server.http.port())) {
            connection.send("POST " + path + " HTTP/1.1\r\nHost: a\r\nAuthorization: " + key + "\r\nContent-Length: "
                    + body.length() + "\r\nExpect: 100-continue\r\n\r\n");
            assertThat(connection.response()).startsWith("HTTP/1.1 100 ");
            server.call("DELETE", "/api/v5/keys/slow", null);
            assertThat(connection.send(body).response())
                    .startsWith("HTTP/1.1 401 ")
                    .contains("was revoked");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            []                                                      | the body must be an object
            {'role': 'read'}                                        | the name must have
            {'name': '..', 'role': 'read'}                          | the name must have
            {'name': 'a\\nb', 'role': 'read'}                       | the name must have
            {'name': 'a', 'role': 'operator'}                       | the role must be admin, write or read
            {'name': 'a', 'role': 'read', 'permission': {}}         | unknown field
            {'name': 'a', 'role': 'read', 'permissions': 'all'}     | the permissions must be an object
            {'name': 'a', 'role': 'read', 'expires': '2020-01-01'}  | is not in the future
            {'name': 'a', 'role': 'read', 'expires': 30}            | the expiry 30 is not valid
            {'name': 'a', 'role': 'read', 'permissions': {'read': {'queriesByCollection': {'c': ['shop == 1']}}}} | shop
            """)
    void a_bad_request_is_400_with_its_cause(String body, String cause) {
        assertThat(outcome(server.call("POST", "/api/v5/keys", body)))
                .startsWith("400")
                .contains(cause);
    }

    @Test
    @Tag("slow")
    void a_download_ends_when_its_key_is_revoked() throws Exception {
        String key = create("'name': 'downloader', 'role': 'read'");
        // More than the sockets' buffers hold, so that the server is still sending at the revocation.
        try (HeldBlob video = server.database.attachments().add(new ByteArrayInputStream(new byte[24 << 20]))) {
            server.execute("INSERT INTO COLLECTION videos (f ATTACHMENT) DOCUMENTS ({'f': {'id': '" + video.id()
                    + "', 'len': " + video.length() + ", 'metadata': {}}})");
            HttpRequest request = HttpRequest.newBuilder(server.uri("/api/v5/attachments/" + video.id()))
                    .header("Authorization", key)
                    .build();
            HttpResponse<InputStream> response = server.client.send(request, HttpResponse.BodyHandlers.ofInputStream());
            assertThat(response.statusCode()).isEqualTo(200);
            server.call("DELETE", "/api/v5/keys/downloader", null);
            assertThatIOException().isThrownBy(() -> response.body().transferTo(OutputStream.nullOutputStream()));
        }
    }

    @Test
    void the_responses_tell_that_a_key_ends_with_its_creator() {
        String parent = create("'name': 'parent', 'role': 'admin', 'expires': '60s'");
        String never = "{\"name\": \"child\", \"role\": \"admin\", \"expires\": \"never\"}";
        assertThat(server.send("POST", "/api/v5/keys", parent, never).body())
                .contains(
                        "\"createdBy\":\"key:parent\"",
                        "\"expiresAt\":\"" + now.plusSeconds(60),
                        "sooner than requested");
        assertThat(server.call("DELETE", "/api/v5/keys/parent", null).body())
                .contains("\"alsoRevoked\":[\"child\"]", "\"lastUsedAt\":\"" + now);
    }

    @Test
    void a_name_is_used_once() {
        String key = create("'name': 'twice', 'role': 'read'");
        assertThat(outcome(server.call("POST", "/api/v5/keys", "{'name': 'twice', 'role': 'admin'}")))
                .startsWith("409");
        assertThat(run(key, SELECT)).startsWith("200");
        assertThat(outcome(server.call("DELETE", "/api/v5/keys/never", null))).startsWith("404");
    }

    @Test
    void revoking_a_key_by_its_secret_never_quotes_it() {
        String key = create("'name': 'leaked', 'role': 'read'");
        assertThat(outcome(server.call("DELETE", "/api/v5/keys/" + key, null)))
                .startsWith("200")
                .contains("leaked");
        assertThat(run(key, SELECT)).startsWith("401");
        assertThat(outcome(server.call("DELETE", "/api/v5/keys/" + key, null)))
                .startsWith("404")
                .doesNotContain(key);
        assertThat(server.call("GET", "/api/v5/audit", null).body())
                .contains("leaked")
                .doesNotContain(key);
    }
}
