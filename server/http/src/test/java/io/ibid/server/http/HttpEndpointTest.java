package io.ibid.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.helidon.webserver.websocket.WsRouting;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.threshold.Tuning;
import io.ibid.server.TestServer;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HttpEndpointTest {
    private static final Tuning LIMITS = TestServer.limits(Wait.LIMIT, 4, 8);

    @TempDir
    Path directory;

    private static HttpEndpoint open(String host, int port) {
        return HttpEndpoint.open(
                host,
                port,
                null,
                Limits.DEFAULT,
                (request, response) -> response.send(),
                WsRouting.builder(),
                UpgradeGuard.NONE,
                () -> 0);
    }

    @Test
    void a_port_in_use_is_named() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = taken.getLocalPort();
            assertThatThrownBy(() -> open("127.0.0.1", port))
                    .isInstanceOfSatisfying(
                            IbidException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.TRANSPORT_LISTEN_FAILED))
                    .hasMessageStartingWith("cannot listen on 127.0.0.1:" + port + " for HTTP: address already in use");
        }
    }

    @Test
    void a_host_that_does_not_exist_is_named() {
        assertThatThrownBy(() -> open("no-such-host.invalid", 0))
                .isInstanceOf(IbidException.class)
                .hasMessageContaining("no-such-host.invalid");
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "localhost", "::1"})
    void port_0_is_any_free_port_of_a_loopback_address(String host) {
        try (HttpEndpoint endpoint = open(host, 0)) {
            assertThat(endpoint.port()).isPositive();
            assertThat(endpoint.host()).isEqualTo(host);
        }
    }

    @Test
    void a_closed_server_gives_its_port_free_at_once() throws Exception {
        int port;
        try (TestServer server = new TestServer(directory, LIMITS)) {
            port = server.endpoint.port();
            assertThat(server.execute("ROWS 1 1").statusCode()).isEqualTo(200);
        }
        assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), port).close())
                .isInstanceOf(ConnectException.class);
        open("127.0.0.1", port).close();
    }
}
