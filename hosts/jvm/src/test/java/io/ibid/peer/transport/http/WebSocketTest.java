package io.ibid.peer.transport.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.platform.Hex;
import io.ibid.peer.transport.stream.InflowMeter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Scanner;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** Tests the client against a server that the test scripts byte by byte. */
class WebSocketTest {
    private final WebClient client = new WebClient();

    @Test
    void a_ping_is_answered_and_closing_the_client_ends_a_blocked_read() throws Exception {
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Future<byte[]> message = readFrom(port);
            try (Socket server = port.accept()) {
                upgrade(server, "258EAFA5-E914-47DA-95CA-C5AB0DC85B11");
                server.getOutputStream().write(Hex.parse("890107"));
                byte[] pong = server.getInputStream().readNBytes(7);
                assertThat(pong).startsWith(0x8a, 0x81);
                assertThat(pong[2] ^ pong[6]).isEqualTo(7);
                client.close();
                assertThatThrownBy(message::get).hasCauseInstanceOf(SocketException.class);
            }
        }
    }

    @Test
    void an_upgrade_with_the_wrong_proof_is_rejected() throws Exception {
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Future<byte[]> message = readFrom(port);
            try (Socket server = port.accept()) {
                upgrade(server, "wrong");
                assertThatThrownBy(message::get).hasMessageContaining("upgrade was refused");
                assertThat(server.getInputStream().read()).isNegative();
            }
        }
    }

    private Future<byte[]> readFrom(ServerSocket port) {
        URI uri = URI.create("ws://127.0.0.1:" + port.getLocalPort() + "/_ditto");
        FutureTask<byte[]> task = new FutureTask<>(
                () -> WebSocket.connect(client, uri, new InflowMeter()).read());
        Thread.ofVirtual().start(task);
        return task;
    }

    private static void upgrade(Socket server, String suffix) throws Exception {
        String head = new Scanner(server.getInputStream(), US_ASCII)
                .useDelimiter("\r\n\r\n")
                .next();
        String key = head.replaceFirst("(?s).*Sec-WebSocket-Key: (\\S+).*", "$1");
        String proof = Base64.getEncoder()
                .encodeToString(MessageDigest.getInstance("SHA-1").digest((key + suffix).getBytes(US_ASCII)));
        server.getOutputStream()
                .write(("HTTP/1.1 101\r\nUpgrade: WebSocket\r\nSec-WebSocket-Accept: " + proof + "\r\n\r\n")
                        .getBytes(US_ASCII));
    }
}
