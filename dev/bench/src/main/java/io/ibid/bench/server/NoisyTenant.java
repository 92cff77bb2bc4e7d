package io.ibid.bench.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.peer.transport.http.Response;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A tenant that uses all the resources it can get, with slow joins and with streams and bodies that never end. Its
 * requests last until it is closed.
 */
final class NoisyTenant implements Closeable {
    /** The number of orders to the fourth power. */
    private static final String JOIN =
            "SELECT COUNT(*) FROM orders a JOIN orders b ON b.k = a.k JOIN orders c ON c.k = b.k JOIN orders d ON d.k = c.k";

    private static final int JOINS = 32;
    private static final int EXPORTS = 4;
    private static final int BODIES = 2;
    private static final int BACKUPS = 2;
    private static final int REMOTE_QUERIES = 4;
    private static final Set<Integer> EXPECTED = Set.of(200, 429, 503);

    private final BenchTenant tenant;
    private final List<HttpConnection> connections = new ArrayList<>();

    /** The three credentials of the tenant. */
    record Keys(String shop, String reader, String admin) {}

    NoisyTenant(BenchTenant tenant) {
        this.tenant = tenant;
    }

    /** Returns once the server has accepted or rejected the streams. */
    void start(Keys keys, int liveQueries, boolean hasExports) throws IOException {
        for (int i = 0; i < liveQueries; i++) {
            awaitStatus(send(keys.reader(), "POST", "store/observe", statement("SELECT * FROM orders LIMIT 1")));
        }
        for (int i = 0; hasExports && i < EXPORTS; i++) {
            awaitStatus(send(keys.shop(), "GET", "export?collection=files", "\r\n"));
        }
        for (int i = 0; i < BACKUPS; i++) {
            awaitStatus(send(keys.admin(), "GET", "backup", "\r\n"));
        }
        for (int i = 0; i < BODIES; i++) {
            send(keys.shop(), "POST", "store/execute", "Content-Length: 16000000\r\n\r\n{");
        }
        for (int i = 0; i < REMOTE_QUERIES; i++) {
            send(keys.admin(), "POST", "sync/remote_execute", "Content-Length: 100\r\n\r\n{");
        }
        for (int i = 0; i < JOINS; i++) {
            send(keys.shop(), "POST", "store/execute", statement(JOIN));
        }
    }

    private static String statement(String text) {
        String body = BenchTenant.statement(text);
        return "Content-Length: " + body.length() + "\r\n\r\n" + body;
    }

    private HttpConnection send(String key, String method, String route, String rest) throws IOException {
        HttpConnection connection = new HttpConnection(tenant.port(), HttpConnection.Kind.SOCKET);
        connections.add(connection);
        connection.write((method + " " + tenant.path(route) + " HTTP/1.1\r\nHost: " + BenchServer.HOST
                        + "\r\nAuthorization: " + key + "\r\n" + rest)
                .getBytes(UTF_8));
        return connection;
    }

    private static void awaitStatus(HttpConnection connection) throws IOException {
        int status = Response.read(connection.input()).status();
        if (!EXPECTED.contains(status)) {
            throw new BenchmarkFailure("a request of the noisy tenant got status " + status);
        }
    }

    @Override
    public void close() throws IOException {
        for (HttpConnection connection : connections) {
            connection.close();
        }
    }
}
