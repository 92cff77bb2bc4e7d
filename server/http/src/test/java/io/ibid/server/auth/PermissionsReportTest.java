package io.ibid.server.auth;

import static io.ibid.server.auth.FakeProvider.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.server.RealServer;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator learns of users' permissions, from the route and from the diagnosis. */
@Tag("slow")
final class PermissionsReportTest {
    private static final String MINE =
            "SELECT job FROM members WHERE role = `worker` AND (who = :user OR who IN :teams)";
    private static final String TEAMS = """
            {'sets': [{'name': 'teams', 'query': 'SELECT _id.team FROM staff WHERE _id.user = :user'},
                      {'name': 'mine', 'query': '%s'}],
             'read': {'queriesByCollection': {'notes': ['_id.job == `public`', '_id.job IN {{mine}}']}},
             'write': {'queriesByCollection': {'inbox': ['true']}}}
            """.formatted(MINE);
    private static final String NORTH = "{'read': {'queriesByCollection': {'notes': ['_id.job == `north`']}}}";

    @TempDir
    private Path folder;

    private final AtomicLong aheadMs = new AtomicLong();
    private FakeProvider webhook;
    private RealServer server;

    @BeforeEach
    void start() throws IOException {
        webhook = new FakeProvider();
        startServer();
    }

    private void startServer() {
        server = new RealServer(
                folder.resolve("server"),
                options -> options.providerTimeout(Wait.LIMIT)
                        .clock(() -> Instant.now().plusMillis(aheadMs.get()))
                        .providers(List.of(webhook.webhook(Wait.LIMIT, "c2VjcmV0"))));
    }

    @AfterEach
    void stop() {
        server.close();
        webhook.close();
    }

    @Test
    void the_verdict_follows_the_sets_of_an_offline_user() throws Exception {
        String token = TestDevice.field(logIn("ann", TEAMS), "jwt");
        execute("INSERT INTO notes DOCUMENTS ({'_id': {'job': 'j1'}})");
        assertThat(check("ann", "j1").at("/logins/0/read/reason").asText())
                .isEqualTo("No read rule holds for this id.");
        assertThat(readNotes(token)).doesNotContain("j1");

        execute("INSERT INTO staff DOCUMENTS ({'_id': {'user': 'ann', 'team': 'red'}})");
        share("red", "'j1'");
        share("ann", "1.5");

        JsonNode report = check("ann", "j1");
        assertThat(readNotes(token)).contains("j1");
        assertThat(report.at("/document/exists").asBoolean()).isTrue();
        JsonNode login = report.at("/logins/0");
        assertThat(login.findValuesAsText("isAllowed")).containsExactly("true", "false");
        assertThat(login.at("/read/rule").asText()).isEqualTo("_id.job IN {{mine}}");
        assertThat(login.at("/write/reason").asText()).contains("no write rule for this collection");
        assertThat(login.findValuesAsText("holds")).containsExactly("false", "true");
        assertThat(login.at("/rules/1/filled").asText()).isEqualTo("_id.job IN [\"j1\"]");
        assertThat(login.findValues("values")).hasToString(json("[['red'], ['j1']]"));
        assertThat(login.findValuesAsText("skipped")).containsExactly("0", "1");
        assertThat(get("user", "ann").findValuesAsText("collection")).containsExactly("notes", "notes", "inbox");
    }

    @Test
    void devices_share_an_entry_until_their_rules_or_states_differ() throws Exception {
        TestDevice lost = new TestDevice();
        logIn("ann", NORTH);
        lost.logIn(server, "shops", "t");
        assertThat(check("ann", "north").at("/logins/0/devices")).hasSize(2);

        revoke("peerKey = `" + lost.peerKey + "`");
        logIn("ann", "{'read': {'everything': true}}");
        JsonNode report = check("ann", "north");
        assertThat(report.findValuesAsText("state")).containsExactly("valid", "revoked", "valid");
        assertThat(report.at("/logins/0/read/rule").asText()).isEqualTo("everything");
        assertThat(report.at("/logins/1/note").asText()).contains("is gone");
        assertThat(report.at("/logins/1/read/reason").asText()).endsWith("holds, but the login is revoked.");
        assertThat(get("user", "ann", "peerKey", lost.peerKey.toString()).get("logins"))
                .hasSize(1);
        assertThat(get("user", "ann", "provider", "other").get("logins")).isEmpty();

        aheadMs.set(3_600_000);
        assertThat(check("ann", "north").findValuesAsText("state")).containsExactly("expired", "revoked", "expired");
        assertThat(check("ann", "north").findValuesAsText("isAllowed")).containsOnly("false");
    }

    @Test
    void after_a_restart_the_report_shows_the_newest_presented_token() throws Exception {
        TestDevice device = new TestDevice();
        accept("ann", NORTH);
        String older = device.jwt(server, "shops", "t");
        accept("ann", TEAMS);
        String token = device.jwt(server, "shops", "t");
        revoke("userID = `bob`");
        server.close();
        startServer();

        assertThat(get("user", "ann").get("logins")).isEmpty();
        assertThat(get("user", "ann").get("warnings").toString())
                .contains("connect or log in")
                .doesNotContain("revoked");
        assertThat(get("user", "bob").get("warnings").toString()).contains("were revoked", "is gone");

        readNotes(token);
        readNotes(older);
        assertThat(get("user", "ann").at("/logins/0/sets")).hasSize(2);
    }

    @Test
    void an_issuers_user_has_an_answer_without_a_login() throws Exception {
        try (FakeIssuer issuer = new FakeIssuer()) {
            setIssuer(issuer, TEAMS.replace("`public`", "{{sub}}"));
            share("ann", "'j1'");
            assertThat(check("ann", "j1").findValuesAsText("state")).containsExactly("possible");
            assertThat(check("ann", "j1").at("/logins/0/read/isAllowed").asBoolean())
                    .isTrue();
            assertThat(check("ann", "ann").at("/logins/0/read/rule").asText()).isEqualTo("_id.job == {{sub}}");

            setIssuer(issuer, TEAMS.replace("== `public`", "IN {{shops}}"));
            assertThat(get("user", "ann").get("logins")).isEmpty();
            assertThat(get("user", "ann").at("/warnings/1").asText()).endsWith("give these claims: shops");
            assertThat(get("user", "ann", "claims", json("{'shops': ['south']}"))
                            .at("/logins/0/rules/0/filled")
                            .asText())
                    .contains("south");
            assertThat(get("user", "ann", "claims", json("{'shops': 1.5}"))
                            .at("/warnings/0")
                            .asText())
                    .contains("would reject the login");

            new TestDevice().logIn(server, "sso", issuer.token());
            assertThat(check("ann", "north").findValuesAsText("state")).containsExactly("valid");
            assertThat(check("ann", "north").at("/logins/0/read/isAllowed").asBoolean())
                    .isTrue();
        }
    }

    @Test
    void a_set_that_overflows_during_a_session_is_reported_until_it_fits_again() throws Exception {
        accept("ann", TEAMS);
        try (Ditto device = DittoFactory.create(new DittoConfig.Builder("demo")
                .serverConnect(server.uri("").toString())
                .persistenceDirectory(folder.resolve("ann"))
                .build())) {
            device.getAuth()
                    .setExpirationHandler(
                            (it, left) -> it.getAuth().login("t", "shops").thenRun(() -> {}));
            device.sync.start();
            Wait.until(() ->
                    get("user", "ann").at("/logins/0/devices/0/isConnected").asBoolean());
            assertThat(findings("set_exceeds_credential")).isEmpty();

            insert("members", 700, "{'who': 'ann', 'role': 'worker', 'job': '%0100d'}");
            assertThat(findings("set_exceeds_credential").findValuesAsText("message"))
                    .singleElement()
                    .asString()
                    .contains("set mine of the user \"ann\"");
            assertThat(findings("set_truncated")).isEmpty();
            insert("members", 1, "{'who': 'ann', 'role': 'worker', 'job': 'late%0100d'}");
            JsonNode login = check("ann", "late%0100d".formatted(0)).at("/logins/0");
            assertThat(login.findValuesAsText("isTruncated")).containsOnly("false");
            assertThat(login.at("/sets/1/count").asInt()).isEqualTo(701);
            assertThat(login.at("/read/reason").asText()).endsWith("syncs only through the server.");

            execute("DELETE FROM members WHERE true");
            assertThat(findings("set_exceeds_credential")).isEmpty();
        }
    }

    @Test
    void a_set_that_fails_a_login_is_reported_among_many_until_a_login_succeeds() throws Exception {
        TestDevice device = new TestDevice();
        accept("(", TEAMS.replace(MINE, "SELECT job FROM members WHERE regexp_like(who, :user)"));
        assertThat(device.logIn(server, "shops", "t").statusCode()).isEqualTo(503);
        for (int i = 0; i <= PermissionsDiagnosis.EVALUATIONS_MAX; i++) {
            logIn("till", NORTH);
        }

        JsonNode login = check("(", "public").at("/logins/0");
        assertThat(login.get("state").asText()).isEqualTo("failing");
        assertThat(login.get("note").asText()).contains("the set \"mine\"");
        assertThat(login.findValuesAsText("isAllowed")).containsOnly("false");
        for (int run = 0; run < 2; run++) {
            assertThat(findings("set_failing").at("/0/detail").asText()).contains("the set \"mine\"");
        }
        assertThat(get("user", "till").at("/logins/0/devices")).hasSize(PermissionsReport.LOGINS_MAX);
        assertThat(get("user", "till").at("/warnings/0").asText()).startsWith("only 20 of the user's 33 logins");

        accept("(", TEAMS);
        device.logIn(server, "shops", "t");
        assertThat(findings("set_failing")).isEmpty();
        assertThat(get("user", "(").findValuesAsText("state")).containsExactly("valid");
    }

    @Test
    void the_statements_of_the_findings_create_the_missing_indexes() throws Exception {
        logIn("ann", TEAMS.replace("'notes'", "'select'"));
        execute("INSERT INTO `select` DOCUMENTS ({'_id': {'job': 'j1'}})");
        execute("INSERT INTO staff DOCUMENTS ({'_id': {'user': 'ann', 'team': 'red'}})");
        share("ann", "'j1'");
        execute("CREATE INDEX members_by_who ON members (role)");

        List<String> remedies = findings("missing_index").findValuesAsText("remedy");
        assertThat(remedies)
                .containsExactly(
                        "Run CREATE INDEX staff_by_id_user ON staff (_id.user)",
                        "Run CREATE INDEX members_by_who_2 ON members (who)",
                        "Run CREATE INDEX select_by_id_job ON `select` (_id.job)");
        remedies.forEach(remedy -> execute(remedy.substring("Run ".length())));
        Wait.until(() -> findings("missing_index").isEmpty());
    }

    @Test
    void without_sets_only_a_large_collection_needs_an_index() throws Exception {
        logIn("ann", NORTH);
        insert("notes", MissingIndexes.DOCUMENTS_MIN_WITHOUT_SETS - 1, "{'_id': {'job': %d}}");
        assertThat(findings("missing_index")).isEmpty();
        execute("INSERT INTO notes DOCUMENTS ({'_id': 'last'})");
        assertThat(findings("missing_index").findValuesAsText("collection")).containsExactly("notes");
    }

    @Test
    void the_report_validates_its_parameters() throws Exception {
        String user = "auth0|a+b &c=%41/ü#[1]";
        String token = TestDevice.field(logIn(user, NORTH), "jwt");
        assertThat(get("user", user).get("logins")).hasSize(1);
        Map.of(
                        "j1",
                        "'j1'",
                        "42",
                        "42",
                        "'42'",
                        "'42'",
                        "007",
                        "'007'",
                        "12e4",
                        "'12e4'",
                        "1e999",
                        "'1e999'",
                        "1.5",
                        "'1.5'",
                        "null",
                        "'null'",
                        "12345678901234567890123",
                        "'12345678901234567890123'",
                        "[1, 'a b']",
                        "[1,'a b']")
                .forEach((given, id) -> assertThat(get("user", user, "collection", "c", "id", json(given))
                                .at("/document/id"))
                        .hasToString(json(id)));

        Map.of(
                        "",
                        "user is missing",
                        "user=",
                        "user must have one value",
                        "user=a&user=b",
                        "user must have one value",
                        "user=a&doc=1",
                        "unknown parameter",
                        "user=a&id=1",
                        "needs the parameter collection",
                        "user=a&collection=c&id=%7Bjob",
                        "id is invalid",
                        "user=a&peerKey=x",
                        "peerKey is invalid",
                        "user=a&claims=1",
                        "must be a JSON object",
                        "user=a&claims=%7B%7D",
                        "this database has none",
                        "user=a&collection=system:logs",
                        "does not follow")
                .forEach((query, message) -> {
                    HttpResponse<String> response = server.call("GET", "/api/v5/auth/permissions?" + query, null);
                    assertThat(response.body()).contains(message);
                    assertThat(response.statusCode()).isEqualTo(400);
                });
        assertThat(server.send("GET", "/api/v5/auth/permissions?user=a", token, null)
                        .statusCode())
                .isEqualTo(401);
    }

    private void accept(String user, String permissions) {
        webhook.replies(
                200,
                "{'authenticated': true, 'userID': '%s', 'expirationSeconds': 3600, 'permissions': %s}"
                        .formatted(user, permissions));
    }

    private HttpResponse<String> logIn(String user, String permissions) throws Exception {
        accept(user, permissions);
        HttpResponse<String> response = new TestDevice().logIn(server, "shops", "t");
        body(response);
        return response;
    }

    private void setIssuer(FakeIssuer issuer, String permissions) {
        post(
                "providers",
                "{'name': 'sso', 'type': 'oidc', 'issuer': '%s', 'audience': 'ibid', 'permissions': %s}"
                        .formatted(issuer.service.url(), permissions));
    }

    private void revoke(String filter) {
        post("revocations", "{'filter': '" + filter + "', 'reason': 'is gone'}");
    }

    private void post(String resource, String request) {
        body(server.send("POST", "/api/v5/auth/" + resource, RealServer.KEY, json(request)));
    }

    private void share(String who, String job) {
        execute("INSERT INTO members DOCUMENTS ({'who': '%s', 'role': 'worker', 'job': %s})".formatted(who, job));
    }

    private void insert(String collection, long count, String pattern) {
        List<String> documents =
                LongStream.range(0, count).mapToObj(pattern::formatted).toList();
        body(server.execute(
                "v5", "INSERT INTO " + collection + " DOCUMENTS (:all)", json("{'all': " + documents + "}")));
    }

    private String readNotes(String token) {
        return body(server.send("POST", "/execute", token, RealServer.body("SELECT * FROM notes", "{}")))
                .toString();
    }

    private JsonNode findings(String cause) {
        return execute("SELECT * FROM system:sync_diagnosis WHERE cause = '" + cause + "'");
    }

    private JsonNode execute(String statement) {
        return body(server.execute(statement)).get("items");
    }

    private JsonNode check(String user, String job) {
        return get("user", user, "collection", "notes", "id", json("{'job': '" + job + "'}"));
    }

    private JsonNode get(String... namesAndValues) {
        StringJoiner query = new StringJoiner("&");
        for (int i = 0; i < namesAndValues.length; i += 2) {
            query.add(namesAndValues[i] + "=" + URLEncoder.encode(namesAndValues[i + 1], StandardCharsets.UTF_8));
        }
        return body(server.call("GET", "/api/v5/auth/permissions?" + query, null));
    }

    private static JsonNode body(HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 201);
        try {
            return new ObjectMapper().readTree(response.body());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
