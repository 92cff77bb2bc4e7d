package io.ibid.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Permissions;
import io.ibid.server.RealServer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The logins of {@code --dev-permissions} last only as long as the development token. */
@Tag("slow")
final class NamedUserProviderTest {
    private final TestDevice device = new TestDevice();

    @TempDir
    Path data;

    NamedUserProviderTest() throws Exception {}

    private RealServer serverWith(String token) {
        IdentityProvider named = new NamedUserProvider(token, "demo", Permissions.ALL.toValue());
        return new RealServer(data, options -> options.developmentToken(token).providers(List.of(named)));
    }

    private static int status(RealServer server, String jwt) {
        return server.send("GET", "/api/v5/whoami", jwt, null).statusCode();
    }

    private static void assertRevoked(RealServer server, String jwt) {
        assertThat(status(server, jwt)).isEqualTo(401);
        assertThat(server.call("GET", "/api/v5/auth/revocations", null).body()).containsOnlyOnce("provider = 'test'");
    }

    @Test
    void a_restart_revokes_the_logins_only_if_the_token_is_gone() throws Exception {
        String jwt;
        try (RealServer server = serverWith("first")) {
            jwt = device.jwt(server, "test", "first:ann");
        }
        try (RealServer server = serverWith("first")) {
            assertThat(status(server, jwt)).isEqualTo(200);
        }
        try (RealServer server = new RealServer(data, options -> {})) {
            assertRevoked(server, jwt);
        }
    }

    @Test
    void the_databases_own_token_replaces_the_servers() throws Exception {
        try (RealServer server = serverWith("first")) {
            String jwt = device.jwt(server, "test", "first:ann");
            server.call("POST", "/api/v5/auth/providers", "{'type':'development','token':'second'}");

            assertRevoked(server, jwt);
            assertThat(device.logIn(server, "test", "first:ann").statusCode()).isEqualTo(401);
            assertThat(status(server, device.jwt(server, "test", "second:ann"))).isEqualTo(200);
        }
    }
}
