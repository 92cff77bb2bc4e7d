package io.ibid.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Revocation;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.server.RealServer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The revocations that come with a login. No device here starts sync, so none can get them from a session. */
@Tag("slow")
final class LoginRevocationsTest {
    private final FakeProvider service = new FakeProvider();

    @TempDir
    Path data;

    LoginRevocationsTest() throws Exception {
        service.script = request -> FakeProvider.accept("ann", "north");
    }

    @AfterEach
    void close() {
        service.close();
    }

    private RealServer server(String name) {
        return new RealServer(
                data.resolve(name),
                options -> options.providers(List.of(service.webhook(FakeProvider.TIMEOUT, "c2VjcmV0"))));
    }

    private static void revoke(RealServer server, String user, String reason) {
        String body = Json.write(Value.Struct.builder()
                .put("filter", Value.of("userID = '" + user + "'"))
                .put("reason", Value.of(reason))
                .build());
        assertThat(server.send("POST", "/api/v4/auth/revocations", RealServer.KEY, body)
                        .statusCode())
                .isBetween(200, 201);
    }

    private static ServerAddress address(RealServer server) {
        return ServerAddress.parse(server.uri("").toString());
    }

    private OpenDatabase till() {
        return OpenDatabase.open(DatabaseOptions.peer(data.resolve("till"), "demo"));
    }

    @Test
    void a_device_has_stored_them_when_its_login_returns() throws Exception {
        try (RealServer server = server("server")) {
            revoke(server, "bob", "x".repeat(7_000));
            revoke(server, "eve", "x".repeat(7_000));
            try (OpenDatabase till = till()) {
                till.sync().logins().login(address(server), "shops", "t");
                assertThat(till.localState().list("revocations")).hasSize(2);
                revoke(server, "joe", "");
                till.sync().logins().login(address(server), "shops", "t");
            }
            try (OpenDatabase till = till()) {
                assertThat(till.revocations().list())
                        .extracting(Revocation::filter)
                        .containsExactlyInAnyOrder("userID = 'bob'", "userID = 'eve'", "userID = 'joe'");
            }
        }
    }

    @Test
    void the_response_has_only_the_revocations_asked_for() throws Exception {
        try (RealServer server = server("server")) {
            revoke(server, "bob", "x".repeat(7_000));
            revoke(server, "eve", "x".repeat(7_000));
            String digest = server.database.revocations().digestText();

            assertThat(revocationsFor(server, "")).hasSize(1);
            assertThat(revocationsFor(server, "'revocationsBytes':20000,")).hasSize(2);
            assertThat(revocationsFor(server, "'revocationsDigest':'" + digest + "',"))
                    .isEmpty();
        }
    }

    private static List<Value> revocationsFor(RealServer server, String fields) throws Exception {
        String request = "{" + FakeProvider.json(fields)
                + new TestDevice().request(server, "shops", "t").substring(1);
        Value.Struct response = (Value.Struct) Json.parse(
                server.send("POST", "/_ditto/auth/login", null, request).body());
        return ((Value.Array) response.get("revocations")).elements();
    }

    @Test
    void a_second_server_revokes_nobody_of_the_first() throws Exception {
        try (RealServer first = server("first");
                RealServer second = server("second");
                OpenDatabase till = till()) {
            revoke(second, "bob", "");
            till.sync().logins().login(address(first), "shops", "t");
            till.sync().logins().login(address(second), "shops", "t");

            assertThat(till.revocations().list()).isEmpty();
        }
    }
}
