package io.ibid.server.auth;

import static io.ibid.runtime.login.Logins.DEVELOPMENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.server.RealServer;
import io.ibid.testkit.Wait;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The operator gives databases their own providers. The server has the webhook {@code shops}, which accepts everybody,
 * and a token.
 */
@Tag("slow")
final class DatabaseProvidersTest {
    private static final String PATH = "/api/v5/auth/providers";
    private static final String SECRET = "aGlkZGVuLXNlY3JldA==";

    private final FakeProvider ofServer = new FakeProvider();
    private final FakeProvider own = new FakeProvider();
    private final TestDevice device = new TestDevice();

    @TempDir
    Path data;

    private RealServer server;

    DatabaseProvidersTest() throws Exception {}

    @BeforeEach
    void start() {
        ofServer.script = request -> FakeProvider.accept("anybody", "north");
        own.script = request -> FakeProvider.accept("ann", "north");
        startServer();
        server.call("POST", "/api/v5/databases", "{'id':'shop'}");
    }

    private void startServer() {
        server = new RealServer(
                data,
                options -> options.providers(List.of(ofServer.webhook(FakeProvider.TIMEOUT)))
                        .developmentToken("of-server"));
    }

    @AfterEach
    void stop() {
        server.close();
        ofServer.close();
        own.close();
    }

    private HttpResponse<String> set(String database, String definition) {
        HttpResponse<String> response = server.call("POST", "/" + database + PATH, definition);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response;
    }

    private String webhook(String name) {
        return "{'type':'webhook','name':'" + name + "','url':'" + own.url() + "/hidden-path','secret':'" + SECRET
                + "'}";
    }

    private HttpResponse<String> logIn(String database, String provider, String token) throws Exception {
        String body = device.request(server, provider, token).replace("\"demo\"", '"' + database + '"');
        return server.send("POST", "/_ditto/auth/login", null, body);
    }

    private int status(String database, String provider, String token) throws Exception {
        return logIn(database, provider, token).statusCode();
    }

    @Test
    void own_providers_replace_the_servers_until_the_last_is_deleted() throws Exception {
        assertThat(status("shop", "shops", "t")).isEqualTo(200);
        assertThat(set("shop", webhook("staff")).body()).contains("shops no longer serves");
        server.close();
        startServer();

        assertThat(TestDevice.field(logIn("shop", "staff", "t"), "userID")).isEqualTo("ann");
        assertThat(own.requests)
                .singleElement()
                .satisfies(request -> assertThat(request.signature()).contains("v1="));
        assertThat(status("shop", "shops", "t")).isEqualTo(401);
        assertThat(status("shop", DEVELOPMENT, "of-server")).isEqualTo(401);
        assertThat(status("demo", "staff", "t")).isEqualTo(401);

        assertThat(server.call("DELETE", "/shop" + PATH + "/shops", null).statusCode())
                .isEqualTo(404);
        assertThat(server.call("DELETE", "/shop" + PATH + "/staff", null).body())
                .contains("shops now serves");
        assertThat(status("shop", "staff", "t")).isEqualTo(401);
        assertThat(status("shop", "shops", "t")).isEqualTo(200);
    }

    @Test
    void a_webhook_on_another_host_without_tls_needs_the_servers_option() {
        String plain = "{'type':'webhook','name':'staff','url':'http://auth.invalid'}";
        assertThat(server.call("POST", "/shop" + PATH, plain).body()).contains("--auth-plain-http");
        server.close();
        server = new RealServer(data, options -> options.allowsPlainProviders(true));
        set("shop", plain);
        server.close();
        startServer();

        assertThat(server.call("GET", "/shop" + PATH, null).body()).doesNotContain("auth.invalid");
    }

    @Test
    void the_servers_token_opens_only_the_main_database() throws Exception {
        assertThat(status("demo", DEVELOPMENT, "of-server")).isEqualTo(200);
        assertThat(logIn("shop", DEVELOPMENT, "of-server").body()).contains("refused", "providers set");
    }

    @Test
    void the_main_database_keeps_the_servers_providers() throws Exception {
        assertThat(set("demo", webhook("staff")).body()).contains("\"warnings\":[]");
        assertThat(status("demo", "staff", "t")).isEqualTo(200);
        assertThat(status("demo", "shops", "t")).isEqualTo(200);
        assertThat(status("demo", DEVELOPMENT, "of-server")).isEqualTo(200);
        set("demo", webhook("shops"));
        assertThat(TestDevice.field(logIn("demo", "shops", "t"), "userID")).isEqualTo("ann");
        assertThat(TestDevice.field(logIn("shop", "shops", "t"), "userID")).isEqualTo("anybody");
    }

    @Test
    void a_new_development_token_ends_the_logins_of_the_old_one_at_once() throws Exception {
        set("shop", "{'type':'development','token':'first'}");
        String jwt = TestDevice.field(logIn("shop", DEVELOPMENT, "first"), "jwt");
        assertThat(status("demo", DEVELOPMENT, "first")).isEqualTo(401);
        set("shop", webhook("staff"));
        assertThat(server.send("GET", "/shop/api/v5/whoami", jwt, null).statusCode())
                .isEqualTo(200);

        set("shop", "{'type':'development','token':'second'}");
        assertThat(server.send("GET", "/shop/api/v5/whoami", jwt, null).statusCode())
                .isEqualTo(401);
        assertThat(server.call("GET", "/shop/api/v5/auth/revocations", null).body())
                .contains("'development'");
        assertThat(status("shop", DEVELOPMENT, "first")).isEqualTo(401);
        String renewed = TestDevice.field(logIn("shop", DEVELOPMENT, "second"), "jwt");
        assertThat(server.send("GET", "/shop/api/v5/whoami", renewed, null).statusCode())
                .isEqualTo(200);
    }

    @Test
    void an_issuer_keeps_serving_only_its_own_database() throws Exception {
        try (FakeIssuer issuer = new FakeIssuer()) {
            set(
                    "shop",
                    "{'type':'oidc','name':'sso','issuer':'" + issuer.service.url()
                            + "','audience':['other','ibid'],'lifetimeSeconds':77,'permissions':{'read':{'everything':true}}}");
            assertThat(logIn("shop", "sso", issuer.token()).body()).contains("\"expirationSeconds\":77");
            assertThat(status("demo", "sso", issuer.token())).isEqualTo(401);
            issuer.goDown();
            set("shop", webhook("staff"));
            assertThat(status("shop", "sso", issuer.token())).isEqualTo(200);
        }
    }

    @Test
    void an_admin_can_list_providers_but_neither_change_them_nor_see_a_secret() {
        String admin = TestDevice.field(server.call("POST", "/shop/api/v5/keys", "{'name':'a','role':'admin'}"), "key");
        String shown = set("shop", webhook("staff")).body()
                + set("shop", "{'type':'development','token':'hidden-token'}").body()
                + server.send("GET", "/shop" + PATH, admin, null).body()
                + server.send("GET", "/shop/api/v5/audit", admin, null).body();
        assertThat(shown).contains("\"source\":\"database\"", "provider.set").doesNotContain("hidden", SECRET);
        assertThat(server.send("DELETE", "/shop" + PATH + "/staff", admin, null).statusCode())
                .isIn(401, 403);
        assertThat(server.send("POST", "/shop" + PATH, admin, FakeProvider.json(webhook("mine")))
                        .statusCode())
                .isIn(401, 403);
    }

    @Test
    void a_database_that_is_created_again_has_no_providers_of_its_own() throws Exception {
        set("shop", webhook("staff"));
        server.call("DELETE", "/api/v5/databases/shop", null);
        server.call("POST", "/api/v5/databases", "{'id':'shop','restore':true}");
        assertThat(status("shop", "staff", "t")).isEqualTo(401);
    }

    @Test
    void an_invalid_provider_is_refused_without_quoting_secrets() {
        String oidc = "{'type':'oidc','name':'a','issuer':'https://sso.invalid',";
        List.of(
                        List.of("{'type':'ldap'}", "webhook, oidc or development"),
                        List.of("{'type':'development','token':''}", "must not be empty"),
                        List.of("{'type':'development','tokn':'hidden'}", "tokn"),
                        List.of("{'type':'webhook','name':'a','url':'hidden'}", "must start with https://"),
                        List.of("{'type':'webhook','name':'a','url':'http://127.0.0.1:99999/hidden'}", "port"),
                        List.of(
                                "{'type':'webhook','name':'a','url':'http://127.0.0.1:1','secret':[1]}",
                                "list of strings"),
                        List.of(webhook(".."), "name"),
                        List.of(webhook(DEVELOPMENT), "name"),
                        List.of(oidc + "'audience':[],'permissions':{}}", "audience"),
                        List.of(oidc + "'audience':'a','permissions':{'raed':{}}}", "raed"))
                .forEach(mistake -> {
                    HttpResponse<String> response = server.call("POST", "/shop" + PATH, mistake.getFirst());
                    assertThat(response.statusCode()).as(mistake.getFirst()).isEqualTo(400);
                    assertThat(response.body()).contains(mistake.getLast()).doesNotContain("hidden");
                });
        assertThat(server.call("GET", "/shop" + PATH, null).body()).doesNotContain("\"source\":\"database\"");
    }

    @Test
    void a_first_provider_closes_the_peer_port_to_devices_without_a_login(@TempDir Path folder) throws Exception {
        try (RealServer open = new RealServer(folder);
                OpenDatabase anonymous = OpenDatabase.open(DatabaseOptions.peer(null, "demo"))) {
            anonymous
                    .execute("INSERT INTO notes DOCUMENTS ({'_id': 1})", Value.Struct.EMPTY, ExecuteOptions.STANDARD)
                    .close();
            anonymous.sync().start(List.of(), open.database.sync().listening());
            Wait.until(() -> !ShopFixture.rows(open, "SELECT * FROM notes").isEmpty());

            assertThat(open.call("POST", PATH, webhook("staff")).statusCode()).isEqualTo(200);
            Wait.until(() -> open.database.reachablePeers().rows().isEmpty());
            assertThat(device.logIn(open, DEVELOPMENT, "any").statusCode()).isEqualTo(401);
            assertThat(device.logIn(open, "staff", "t").body()).contains("\"requiresCredentials\":true");
        }
    }
}
