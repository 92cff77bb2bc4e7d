package io.ibid.cluster.control;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.cluster.KafkaSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class BrokersTest {
    @Test
    void a_closed_port_is_told_from_one_that_does_not_speak_kafka() throws IOException {
        try (Socket closed = new Socket();
                ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            closed.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));

            assertThatThrownBy(() -> connect(closed.getLocalPort()))
                    .hasMessage("cannot reach Kafka at 127.0.0.1:" + closed.getLocalPort() + ": connection refused");
            assertThatThrownBy(() -> connect(silent.getLocalPort()))
                    .hasMessageContaining("accepts connections, but no broker responds to security.protocol=PLAINTEXT");
        }
    }

    private static void connect(int port) {
        Map<String, String> impatient = Map.of("request.timeout.ms", "200", "default.api.timeout.ms", "200");
        Brokers.connect(KafkaSettings.of("127.0.0.1:" + port, impatient)).close();
    }
}
