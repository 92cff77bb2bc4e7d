package io.ibid.peer.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.peer.transport.http.WebClient;
import io.ibid.peer.transport.http.WebSocket;
import io.ibid.peer.transport.stream.InflowMeter;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import org.junit.jupiter.api.Test;

/** What a forward proxy gets to see. {@code ForwardProxyTest} syncs through one. */
class HttpProxyTest {
    @Test
    void plain_requests_are_forwarded_and_a_refused_tunnel_is_named() throws IOException {
        ProxySelector before = ProxySelector.getDefault();
        WebClient client = new WebClient();
        try (MockServer proxy = new MockServer(target -> MockServer.response("403 No", ""));
                MockServer server = new MockServer(path -> "")) {
            ProxySelector.setDefault(ProxySelector.of(InetSocketAddress.createUnresolved(
                    "127.0.0.1", URI.create(proxy.url()).getPort())));
            assertThat(client.newConnection()
                            .exchange(URI.create(server.url() + "/a"), null, OutputStream.nullOutputStream())
                            .status())
                    .isEqualTo(403);
            assertThatThrownBy(() ->
                            WebSocket.connect(client, URI.create("ws://" + server.address() + "/a"), new InflowMeter()))
                    .hasMessage("the proxy refused a tunnel to %s with HTTP status 403", server.address());
            assertThat(proxy.requests)
                    .map(request -> request.split(" http/1.1")[0])
                    .containsExactly("get " + server.url() + "/a", "connect " + server.address());
            assertThat(server.requests).isEmpty();
        } finally {
            ProxySelector.setDefault(before);
        }
    }
}
