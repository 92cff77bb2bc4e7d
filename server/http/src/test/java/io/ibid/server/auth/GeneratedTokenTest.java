package io.ibid.server.auth;

import static io.ibid.runtime.login.Logins.DEVELOPMENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.server.RealServer;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A server whose options name neither a token nor a provider. */
class GeneratedTokenTest {
    private static final String PROVIDERS = "/api/v5/auth/providers";

    private final TestDevice device = new TestDevice();
    private final OpenDatabase peer = OpenDatabase.open(DatabaseOptions.peer(null, "demo"));
    private RealServer server;

    GeneratedTokenTest() throws Exception {}

    @BeforeEach
    void start(@TempDir Path data) {
        server = new RealServer(data, options -> options.defaultToken("generated"));
        server.execute("INSERT INTO salaries DOCUMENTS ({'_id': 'of the server'})");
    }

    @AfterEach
    void stop() {
        peer.close();
        server.close();
    }

    private void dialPeerPort(String token) {
        peer.execute(
                        "INSERT INTO salaries DOCUMENTS ({'_id': 'of the peer'})",
                        Value.Struct.EMPTY,
                        ExecuteOptions.STANDARD)
                .close();
        peer.subscribe("SELECT * FROM salaries", Value.Struct.EMPTY);
        peer.sync().presentToken(() -> Optional.ofNullable(token));
        peer.sync().start(List.of(), server.database.sync().listening());
    }

    private String onPeer(String statement) {
        try (var result = peer.execute(statement, Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
            return result.rest().stream()
                    .map(row -> Json.write(row.value()))
                    .toList()
                    .toString();
        }
    }

    @Test
    void a_login_needs_the_token() throws Exception {
        assertThat(device.logIn(server, DEVELOPMENT, "anything").statusCode()).isEqualTo(401);
        assertThat(device.logIn(server, DEVELOPMENT, "generated").statusCode()).isEqualTo(200);
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = "wrong")
    void the_peer_port_rejects_a_peer_without_the_token(String token) {
        dialPeerPort(token);
        Wait.until(() -> onPeer("SELECT last_error FROM system:sync_peers").contains("token"));
        assertThat(onPeer("SELECT * FROM salaries")).doesNotContain("of the server");
        assertThat(server.execute("SELECT * FROM salaries").body()).doesNotContain("of the peer");
    }

    @Test
    void a_peer_syncs_on_the_peer_port_until_the_token_changes() {
        dialPeerPort("generated");
        Wait.until(() -> onPeer("SELECT * FROM salaries").contains("of the server"));
        server.call("POST", PROVIDERS, "{'type':'development','token':'another'}");
        Wait.until(() -> server.database.reachablePeers().rows().isEmpty());
    }

    @Test
    void a_first_provider_ends_the_default_token() throws Exception {
        String jwt = device.jwt(server, DEVELOPMENT, "generated");
        server.call("POST", PROVIDERS, "{'type':'webhook','name':'staff','url':'" + server.uri("/unused") + "'}");
        assertThat(device.logIn(server, DEVELOPMENT, "generated").statusCode()).isEqualTo(401);
        assertThat(server.send("GET", "/api/v5/whoami", jwt, null).statusCode()).isEqualTo(401);
    }
}
