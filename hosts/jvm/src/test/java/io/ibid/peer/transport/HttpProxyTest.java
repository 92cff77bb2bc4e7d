package io.ibid.peer.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.peer.transport.http.WebClient;
import io.ibid.peer.transport.http.WebSocket;
import io.ibid.peer.transport.stream.ForwardProxy;
import io.ibid.peer.transport.stream.InflowMeter;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Authenticator;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.ProxySelector;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The data that a forward proxy can see. {@code ForwardProxyTest} syncs through one. */
class HttpProxyTest {
    @Test
    void the_client_sends_its_requests_to_the_proxy() throws IOException {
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

    @ParameterizedTest
    @CsvSource({
        "jdk.http.auth.tunneling.disabledSchemes=, , true, true",
        "jdk.http.auth.tunneling.disabledSchemes=, Basic, false, true",
        "jdk.http.auth.tunneling.disabledSchemes=Basic, , false, true",
        "jdk.http.auth.tunneling.disabledSchemes=Basic, '', true, true",
        "jdk.http.auth.proxying.disabledSchemes=Basic, , true, false",
        ", , false, true"
    })
    void the_system_property_or_else_the_jdks_file_allows_a_password(
            String line, String property, boolean tunnels, boolean forwards, @TempDir Path jdk) throws IOException {
        if (line != null) {
            Files.writeString(Files.createDirectory(jdk.resolve("conf")).resolve("net.properties"), line);
        }
        Properties properties = System.getProperties();
        ProxySelector selector = ProxySelector.getDefault();
        Map<String, String> tunnel = new HashMap<>();
        Map<String, String> forwarded = new HashMap<>();
        try {
            ProxySelector.setDefault(ProxySelector.of(InetSocketAddress.createUnresolved("127.0.0.1", 1)));
            Authenticator.setDefault(new Authenticator() {
                @Override
                protected PasswordAuthentication getPasswordAuthentication() {
                    return new PasswordAuthentication("till", new char[] {'x'});
                }
            });
            Properties changed = (Properties) properties.clone();
            changed.setProperty("java.home", jdk.toString());
            changed.compute("jdk.http.auth.tunneling.disabledSchemes", (name, old) -> property);
            System.setProperties(changed);
            ForwardProxy.authorizeTunnel(URI.create("wss://127.0.0.1"), tunnel::put);
            ForwardProxy.authorizeForwarding(URI.create("http://127.0.0.1"), forwarded::put);
        } finally {
            System.setProperties(properties);
            Authenticator.setDefault(null);
            ProxySelector.setDefault(selector);
        }
        assertThat(tunnel.containsKey("Proxy-Authorization")).isEqualTo(tunnels);
        assertThat(forwarded.containsKey("Proxy-Authorization")).isEqualTo(forwards);
    }
}
