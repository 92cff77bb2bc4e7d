package io.ibid.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.transport.tls.PeerCredential;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.Logins;
import io.ibid.runtime.login.ServerLogin;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which secrets a backup holds, and which credentials a restore brings back. */
@Tag("slow")
final class BackupCredentialsTest {
    private static final String WEBHOOK_SECRET = "b3BlcmF0b3JzLXdlYmhvb2stc2VjcmV0";

    @TempDir
    Path folder;

    private final HttpClient client = HttpClient.newHttpClient();
    private OpenDatabase database;
    private Server server;
    private String operator;

    @BeforeEach
    void startFirst() {
        start("first");
    }

    private void start(String data) {
        database = OpenDatabase.open(DatabaseOptions.server(folder.resolve(data).resolve("demo"), "demo"));
        server = Server.start(database, new ServerOptions("127.0.0.1", 0).developmentToken("token"));
        database.sync().start(List.of(), List.of());
        operator = server.generatedApiKey() == null ? operator : server.generatedApiKey();
    }

    @AfterEach
    void stop() {
        client.shutdownNow();
        server.close();
        database.close();
    }

    /** Restores the backup into a new folder, and serves and releases that folder. Returns the restore's output. */
    private String restore(String data, String... options) {
        String printed = restoreHeld(data, options);
        hold("release");
        return printed;
    }

    private String hold(String... words) {
        List<String> arguments = new ArrayList<>(List.of("hold", "--url", url(), "--api-key", operator));
        arguments.addAll(List.of(words));
        return ibid(arguments.toArray(String[]::new));
    }

    private String restoreHeld(String data, String... options) {
        server.close();
        database.close();
        List<String> arguments = new ArrayList<>(
                List.of("restore", backup(), "--data", folder.resolve(data).toString()));
        arguments.addAll(List.of(options));
        String printed = ibid(arguments.toArray(String[]::new));
        start(data);
        return printed;
    }

    private String backup() {
        return folder.resolve("backup").toString();
    }

    private String url() {
        return "http://127.0.0.1:" + server.port();
    }

    private static String ibid(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        assertThat(Main.run(new PrintWriter(out), new PrintWriter(err), arguments))
                .as("%s", err)
                .isZero();
        return out.toString();
    }

    /** Returns the names and contents of the backup's entries. */
    private String backUp(String key) throws IOException {
        ibid("backup", backup(), "--force", "--url", url(), "--api-key", key);
        StringBuilder content = new StringBuilder();
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(Path.of(backup())))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                content.append(entry.getName()).append(new String(zip.readAllBytes(), ISO_8859_1));
            }
        }
        return content.toString();
    }

    private HttpResponse<String> send(String key, String method, String path, @Nullable String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url() + path))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Authorization", key)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body == null ? "" : body.replace('\'', '"')))
                .build();
        return client.send(request, HttpResponse.BodyHandlers.ofString());
    }

    private String post(String key, String path, String body) throws Exception {
        HttpResponse<String> response = send(key, "POST", path, body);
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 201);
        return response.body();
    }

    private String get(String path) throws Exception {
        return send(operator, "GET", path, null).body();
    }

    private int status(String credential) throws Exception {
        return send(credential, "GET", "/api/v5/whoami", null).statusCode();
    }

    private String adminKey(String prefix, String name) throws Exception {
        Value.Struct created = (Value.Struct)
                Json.parse(post(operator, prefix + "/api/v5/keys", "{'name':'" + name + "','role':'admin'}"));
        return ((Value.Text) created.get("key")).value();
    }

    private ServerLogin logIn() throws IOException {
        try (OpenDatabase device = OpenDatabase.open(DatabaseOptions.peer(null, "demo"))) {
            return device.sync().logins().login(ServerAddress.parse(url()), Logins.DEVELOPMENT, "token");
        }
    }

    private void createFeed(String key, String name, String sink) throws Exception {
        post(key, "/api/v5/feeds", "{'name':'" + name + "','collection':'unused','sink':" + sink + "}");
    }

    @Test
    void an_admins_backup_holds_no_secret_of_the_operator() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String address = "127.0.0.1:" + silent.getLocalPort();
            String admin = adminKey("", "ann");
            post(operator, "/api/v5/feed-hosts", "{'hosts':['127.0.0.1']}");
            String properties = "'properties':{'ssl.key.password':'kafka-password'}";
            createFeed(
                    operator, "kafka", "{'type':'kafka','topic':'t','brokers':'" + address + "'," + properties + "}");
            String webhook = "'url':'http://" + address + "/operators-path','secret':'" + WEBHOOK_SECRET + "'";
            createFeed(operator, "hook", "{'type':'webhook'," + webhook + "}");
            send(admin, "POST", "/api/v5/feeds/hook/sink", "{'concurrency':2}");
            createFeed(admin, "own", "{'type':'webhook','url':'http://" + address + "/admins-path'}");
            post(operator, "/api/v5/feeds/own/sink", "{'concurrency':2}");
            server.databases().main().configuration().update("any", before ->
                    (Value.Struct) Json.parse("{\"a\":\"configured-secret\"}"));
            post(operator, "/api/v5/databases", "{'id':'other'}");
            adminKey("/other", "key-of-another-tenant");
            logIn();
            String fingerprint = ((Value.Text) database.localState().get("logins", "development")).value();
            String[] secrets = {
                "kafka-password",
                "operators-path",
                WEBHOOK_SECRET,
                "configured-secret",
                "http_api_key",
                fingerprint,
                "key-of-another-tenant"
            };

            assertThat(backUp(operator)).contains(secrets);
            assertThat(backUp(admin)).contains("admins-path").doesNotContain(secrets);

            assertThat(restore("second")).contains("demo: holds the feed own");
            assertThat(backUp(admin)).contains("admins-path");
            restore("third");
            Wait.untilAsserted(() -> {
                assertThat(get("/api/v5/feeds/kafka"))
                        .contains("failing", "lacks its", "properties", "ssl.key.password");
                assertThat(get("/api/v5/feeds/hook")).contains("failing", "the operator must set that again", address);
            });
            assertThat(get("/api/v5/feeds/own")).contains("streaming");
            assertThat(send(operator, "POST", "/api/v5/feeds/kafka/sink", "{'topic':'u'}")
                            .body())
                    .contains("lacks its");
            assertThat(post(operator, "/api/v5/feeds/kafka/sink", "{" + properties + "}"))
                    .doesNotContain("lacks its");
            assertThat(post(operator, "/api/v5/feeds/hook/sink", "{" + webhook + "}"))
                    .contains("streaming");
        }
    }

    @Test
    void only_the_operators_backup_holds_the_providers_of_a_database() throws Exception {
        String admin = adminKey("", "ann");
        String webhook = "'url':'http://127.0.0.1:1/operators-path','secret':'" + WEBHOOK_SECRET + "'";
        post(operator, "/api/v5/auth/providers", "{'type':'webhook','name':'staff'," + webhook + "}");
        post(operator, "/api/v5/auth/providers", "{'type':'development','token':'own-token'}");
        String[] secrets = {"operators-path", WEBHOOK_SECRET, "own-token"};

        assertThat(backUp(admin)).doesNotContain(secrets);
        assertThat(backUp(operator)).contains(secrets);
        restore("second");
        assertThat(get("/api/v5/auth/providers")).contains("staff").doesNotContain("\"source\":\"server\"");
    }

    @Test
    void a_restore_voids_all_credentials_on_request() throws Exception {
        String admin = adminKey("", "ann");
        post(operator, "/api/v5/databases", "{'id':'other'}");
        adminKey("/other", "ben");
        ibid("authority", "rotate", "--url", url(), "--api-key", operator);
        String state = ibid("authority", "retire", "--url", url(), "--api-key", operator);
        assertThat(state).contains("state: stable", "generation: 1").doesNotContain("CERTIFICATE");
        ServerLogin before = logIn();
        String login = before.credential();
        String firstOperator = operator;
        post(
                admin,
                "/api/v5/store/execute",
                "{'statement':'ALTER SYSTEM SET PEER_CERTIFICATE_REVOCATION_CHECK_ENABLED = false'}");
        backUp(operator);

        assertThat(restore("plain"))
                .contains(
                        "demo: restored the API key ann (admin",
                        "other: restored the API key ben",
                        "generated operator key. If you have no copy");
        assertThat(List.of(status(admin), status(login), status(firstOperator))).containsOnly(200);
        assertThat(((PeerCredential) logIn().certified()).discoverySecret())
                .isNotNull()
                .isEqualTo(((PeerCredential) before.certified()).discoverySecret());
        assertThat(get("/api/v5/audit"))
                .containsOnlyOnce("\"ann\"")
                .containsOnlyOnce("\"ben\"")
                .containsOnlyOnce("database.create");
        assertThat(get("/other/api/v5/audit")).contains("\"ben\"").doesNotContain("\"ann\"");

        assertThat(restore("voided", "--void-credentials"))
                .contains("demo: voided the API key ann", "other: revoked every login", "demo: reset the setting");
        assertThat(List.of(status(admin), status(login), status(firstOperator))).containsOnly(401);
        assertThat(status(logIn().credential())).isEqualTo(200);
        assertThat(get("/other/api/v5/keys")).doesNotContain("ben");
        assertThat(ibid("authority", "show", "--url", url(), "--api-key", operator))
                .isEqualTo(state);
    }

    @Test
    void a_restore_holds_the_earlier_keys_and_all_logins_until_their_release() throws Exception {
        String admin = adminKey("", "ann");
        String login = logIn().credential();
        backUp(operator);

        assertThat(restoreHeld("held")).contains("ibid hold release");
        assertThat(send(admin, "DELETE", "/api/v5/auth/hold", null).body()).contains("ann is held");
        assertThat(List.of(status(admin), status(login), status(adminKey("", "new"))))
                .containsExactly(401, 503, 200);
        assertThatThrownBy(this::logIn).hasMessageContaining("the server was restored");
        assertThat(ibid("status", "--url", url(), "--api-key", operator)).contains("is held", "ibid hold release");
        assertThat(hold("show")).contains("the API key ann", "every login").doesNotContain("the API key new");

        assertThat(hold("release")).contains("has released", "the API key ann");
        assertThat(List.of(status(admin), status(login))).containsOnly(200);
    }

    @Test
    void one_release_serves_all_databases_unless_it_names_one() throws Exception {
        post(operator, "/api/v5/databases", "{'id':'other'}");
        post(operator, "/api/v5/databases", "{'id':'third'}");
        backUp(operator);
        restoreHeld("held");

        hold("release", "--database=other");
        assertThat(hold("show")).contains("demo is held", "other is not held", "third is held");
        hold("release");
        assertThat(hold("show")).doesNotContain("is held");
    }

    @Test
    void a_restored_feed_sends_nothing_until_its_release() throws Exception {
        List<String> events = new CopyOnWriteArrayList<>();
        HttpServer sink = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        sink.createContext("/", call -> {
            try (call) {
                events.add(new String(call.getRequestBody().readAllBytes(), ISO_8859_1));
                call.sendResponseHeaders(204, -1);
            }
        });
        sink.start();
        try {
            String address = "127.0.0.1:" + sink.getAddress().getPort();
            createFeed(operator, "hook", "{'type':'webhook','url':'http://" + address + "/'}");
            backUp(operator);
            restoreHeld("held");
            post(
                    operator,
                    "/api/v5/store/execute",
                    "{'statement':'INSERT INTO unused DOCUMENTS (:d)','args':{'d':{'soup':1}}}");

            Wait.untilAsserted(() -> assertThat(get("/api/v5/feeds/hook")).contains("ibid hold release"));
            assertThat(events).isEmpty();
            assertThat(hold("show")).contains("the feed hook", address);
            assertThat(post(operator, "/api/v5/store/execute", "{'statement':'SELECT * FROM system:sync_diagnosis'}"))
                    .contains("destinations_held");

            assertThat(hold("release", "--only-destinations"))
                    .containsSubsequence("has released", "the feed hook", "is held", "every login");
            Wait.until(events::toString, received -> received.contains("soup"));
        } finally {
            sink.stop(0);
        }
    }

    @Test
    void the_backup_of_a_stopped_server_holds_the_audit_log() throws Exception {
        adminKey("", "ann");
        server.close();
        database.close();
        ibid("backup", backup(), "--data", folder.resolve("first").toString());
        restore("second");
        assertThat(get("/api/v5/audit")).containsOnlyOnce("\"ann\"");
    }
}
