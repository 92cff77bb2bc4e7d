package io.ibid.peer.transport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ibid.peer.transport.stream.NetworkErrors;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;

/**
 * An HTTP server on loopback that sends whatever text a test chooses for a request's path, and then keeps the
 * connection open.
 */
final class MockServer implements AutoCloseable {
    /** The header of each request, in lower case. */
    final List<String> requests = new CopyOnWriteArrayList<>();

    volatile UnaryOperator<String> responses;

    private final ServerSocket port = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> connections = new CopyOnWriteArrayList<>();

    MockServer(UnaryOperator<String> responses) throws IOException {
        this.responses = responses;
        Thread.ofVirtual().start(this::accept);
    }

    static String response(String status, String body) {
        return "HTTP/1.1 " + status + "\r\nConnection: close\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    /** Accepts any login, and sends this in response to the WebSocket upgrade. */
    static UnaryOperator<String> afterLogin(String upgradeResponse) {
        String login = "{\"challenge\":\"c\",\"jwt\":\"j\",\"userID\":\"u\",\"expirationSeconds\":3600}";
        return path -> path.contains("/auth/") ? response("200 OK", login) : upgradeResponse;
    }

    String address() {
        return "127.0.0.1:" + port.getLocalPort();
    }

    String url() {
        return "http://" + address();
    }

    private void accept() {
        while (!port.isClosed()) {
            try {
                Socket connection = port.accept();
                connections.add(connection);
                Thread.ofVirtual().start(() -> serve(connection));
            } catch (IOException closed) {
                return;
            }
        }
    }

    private void serve(Socket connection) {
        try {
            BufferedReader in = new BufferedReader(new InputStreamReader(connection.getInputStream(), ISO_8859_1));
            StringBuilder header = new StringBuilder();
            for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
                header.append(line).append('\n');
            }
            String[] words = header.toString().split(" ");
            if (words.length > 1) {
                requests.add(header.toString().toLowerCase(Locale.ROOT));
                connection.getOutputStream().write(responses.apply(words[1]).getBytes(ISO_8859_1));
            }
        } catch (IOException clientLeft) {
            NetworkErrors.closeOrWarn(connection);
        }
    }

    @Override
    public void close() throws IOException {
        port.close();
        connections.forEach(NetworkErrors::closeOrWarn);
    }
}
