package io.ibid.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.helidon.common.socket.SocketOptions;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class IdleConnectionTest {
    @Test
    void an_idle_connection_is_closed_without_the_web_servers_timer() throws IOException {
        Connections connections = new Connections();
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocketChannel port = ServerSocketChannel.open().bind(new InetSocketAddress(loopback, 0));
                Socket client = new Socket(loopback, port.socket().getLocalPort());
                SocketChannel accepted = port.accept();
                ReadTimeout timeout = new ReadTimeout(Duration.ofMillis(15), connections)) {
            client.setSoTimeout(Wait.LIMIT_MS);
            connections.watching(SocketOptions.builder().build()).configureSocket(accepted);

            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
    }
}
