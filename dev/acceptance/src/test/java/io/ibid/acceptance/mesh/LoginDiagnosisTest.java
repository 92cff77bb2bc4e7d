package io.ibid.acceptance.mesh;

import static io.ibid.acceptance.mesh.Fixture.CARS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.mesh.Fixture.Member;
import io.ibid.cli.client.ApiClient;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.sync.LanMode;
import io.ibid.runtime.diagnosis.Cause;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.server.tls.TlsChoice;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Devices of a server with an identity provider, whose logins fail, end or allow too little. */
@Tag("slow")
class LoginDiagnosisTest extends LoginFixture {
    private volatile int lifetimeSeconds = 3_600;

    /** The token {@code right} may read and write cars, and nothing else. */
    @Override
    protected String authenticate(String token) {
        return """
                {"authenticated": %s, "userID": "ann", "expirationSeconds": %s, "permissions": {
                  "read": {"everything": false, "queriesByCollection": {"cars": ["true"]}},
                  "write": {"everything": false, "queriesByCollection": {"cars": ["true"]}}}}
                """.formatted(token.equals("right"), lifetimeSeconds);
    }

    private Member logIn(Member device) throws IOException {
        return logIn(device, "right");
    }

    private Member withToken(Member device, String serverUrl, String token) {
        device.database.sync().logins().use(ServerAddress.parse(serverUrl), PROVIDER, token);
        return device.subscribe(CARS).start(serverUrl);
    }

    @Test
    void a_rejected_first_login_is_no_missing_credential_for_the_lan() {
        Member till = fixture.peer("till");
        till.database.sync().configureLan(LanMode.MDNS, 0);
        withToken(till, url, "wrong").awaitCauses(Cause.LOGIN_REJECTED);
    }

    @Test
    void a_wrong_token() {
        server.awaitHealthy(0);
        Member till = withToken(fixture.peer("till"), url, "wrong");
        assertThat(till.awaitCauses(Cause.LOGIN_REJECTED).getFirst()).endsWith(", because the login is rejected.");
        assertThat(till.details().getFirst()).contains("rejected the token");
        server.awaitCauses(Cause.LOGIN_REJECTED);

        withToken(till, url, "right").awaitHealthy(1);
        server.awaitHealthy(1);
    }

    @Test
    void a_database_that_the_server_does_not_have() {
        withToken(fixture.peer("till", options -> DatabaseOptions.peer(null, "other")), url, "right")
                .awaitCauses(Cause.OTHER_DATABASE);
        server.awaitCauses(Cause.OTHER_DATABASE);
    }

    @Test
    @Tag("long")
    void a_server_that_is_down_or_named_by_the_wrong_port() throws IOException {
        withToken(fixture.peer("till"), "http://" + Fixture.closedPort(), "right")
                .awaitCauses(Cause.SERVER_UNREACHABLE);
        fixture.peer("kitchen")
                .subscribe(CARS)
                .start(url.substring("http://".length()))
                .awaitCauses(Cause.WRONG_ADDRESS);
    }

    @Test
    void a_server_that_has_stopped_is_not_named_by_its_key() {
        Member till = withToken(fixture.peer("till"), url, "right");
        till.awaitHealthy(1);
        server.database.close();
        assertThat(till.awaitCauses(Cause.SERVER_UNREACHABLE).getFirst())
                .startsWith("This peer cannot connect to the server at ");
    }

    @Test
    void a_server_whose_certificate_is_not_trusted() {
        String secure = fixture.server(folder.resolve("secure"))
                .serve(options -> options.tls(new TlsChoice.FromOwnAuthority(List.of("127.0.0.1"))))
                .replace("http:", "https:");
        withToken(fixture.peer("till"), secure, "right").awaitCauses(Cause.UNTRUSTED_SERVER);
    }

    @Test
    @Tag("long")
    void an_expired_login() throws IOException {
        lifetimeSeconds = 2;
        Member till = logIn(fixture.peer("till").subscribe(CARS)).start(url);
        assertThat(till.awaitCauses(Cause.LOGIN_EXPIRED).getFirst()).startsWith("This peer's login expired at");
        server.awaitCauses(Cause.LOGIN_EXPIRED);

        lifetimeSeconds = 3_600;
        logIn(till).awaitHealthy(1);
        server.awaitHealthy(1);
    }

    @Test
    @Tag("long")
    void a_revoked_login() throws IOException {
        Member till = logIn(fixture.peer("till").subscribe(CARS)).start(url);
        till.awaitHealthy(1);
        try (ApiClient api = new ApiClient(url, null, Fixture.KEY)) {
            api.call(
                    "POST",
                    "auth/revocations",
                    Value.Struct.builder()
                            .put("filter", Value.of("userID = 'ann'"))
                            .build());
        }
        till.awaitCauses(Cause.LOGIN_REVOKED);
        server.awaitCauses(Cause.LOGIN_REVOKED);

        logIn(till).awaitHealthy(1);
        server.awaitHealthy(1);
    }

    @Test
    void a_collection_that_the_login_may_not_read_or_write() throws IOException {
        Member till = logIn(fixture.peer("till").subscribe(CARS)).start(url);
        till.awaitHealthy(1);
        till.execute("INSERT INTO system:sync_subscriptions DOCUMENTS ({'query': 'SELECT * FROM wages'})");
        for (Member side : List.of(till, server)) {
            assertThat(side.awaitCauses(Cause.PERMISSION_DENIED))
                    .singleElement()
                    .asString()
                    .contains("\"wages\"", "no permission to read");
        }
        till.execute("DELETE FROM system:sync_subscriptions WHERE query LIKE '%wages%'");
        till.awaitHealthy(1);
        server.awaitHealthy(1);

        till.execute("ALTER SYSTEM SET forbidden_writes = 'WARN'");
        till.execute("INSERT INTO prices DOCUMENTS ({'_id': 1})");
        assertThat(till.awaitCauses(Cause.PERMISSION_DENIED))
                .singleElement()
                .asString()
                .contains("\"prices\"", "no permission to write");
        assertThat(server.awaitCauses(Cause.PERMISSION_DENIED, Cause.REFUSED_WORK, Cause.STRANDED_WORK))
                .hasSize(3)
                .first()
                .asString()
                .contains("\"prices\"", "no permission to write");
    }
}
