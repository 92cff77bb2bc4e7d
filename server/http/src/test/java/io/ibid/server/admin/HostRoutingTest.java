package io.ibid.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.server.RawConnection;
import io.ibid.server.RealServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which database a host name reaches with the operator key, which all of them accept. */
@Tag("slow")
class HostRoutingTest {
    @TempDir
    Path folder;

    private static String send(RealServer server, String host, String request, String rest) throws IOException {
        try (RawConnection connection = new RawConnection(server.http.port())) {
            return connection
                    .send(request + " HTTP/1.1\r\nHost: " + host + "\r\nAuthorization: " + RealServer.KEY + "\r\n"
                            + rest)
                    .response();
        }
    }

    private static String post(RealServer server, String host, String path, String body) throws IOException {
        return send(server, host, "POST " + path, "Content-Length: " + body.length() + "\r\n\r\n" + body);
    }

    private static String create(RealServer server, String host, String id) throws IOException {
        return post(server, host, "/api/v5/databases", "{\"id\":\"" + id + "\"}");
    }

    /** Returns the id of the database, or the status of the rejection. */
    private static String reached(RealServer server, String host) throws IOException {
        String response = send(server, host, "GET /api/v5/whoami", "\r\n");
        return response.replaceFirst(
                response.startsWith("HTTP/1.1 200") ? "(?s).*\"database\":\"(\\w+)\".*" : "(?s)\\S+ (\\d+).*", "$1");
    }

    @Test
    void without_a_domain_the_host_name_of_a_database_reaches_nothing() throws IOException {
        try (RealServer server = new RealServer(folder)) {
            create(server, "sync.example.com", "Shop");
            assertThat(send(server, "shop.example.com", "GET /api/v5/whoami", "\r\n"))
                    .startsWith("HTTP/1.1 404")
                    .contains("--database-domain");
            assertThat(reached(server, "demo.example.com")).isEqualTo("demo");
        }
    }

    @Test
    void the_host_name_of_a_dropped_database_reaches_nothing() throws IOException {
        try (RealServer server = new RealServer(folder)) {
            server.execute("INSERT INTO orders DOCUMENTS ({'_id': 1})");
            create(server, "sync.example.com", "Shop");
            server.call("DELETE", "/api/v5/databases/shop", null);
            assertThat(post(
                            server,
                            "shop.example.com",
                            "/execute",
                            RealServer.body("DELETE FROM orders WHERE true", "{}")))
                    .startsWith("HTTP/1.1 404");
            assertThat(server.execute("SELECT _id FROM orders").body()).contains("[{\"_id\":1}]");
        }
        try (RealServer server = new RealServer(folder)) {
            assertThat(reached(server, "SHOP.example.com.:443")).isEqualTo("404");
            assertThat(
                            send(
                                    server,
                                    "shop.example.com",
                                    "GET /_ditto",
                                    "Connection: Upgrade\r\nUpgrade: websocket\r\n"
                                            + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n"))
                    .startsWith("HTTP/1.1 404")
                    .contains("no database shop");
            assertThat(send(server, "shop.example.com", "GET /demo/api/v5/whoami", "\r\n"))
                    .startsWith("HTTP/1.1 200");
        }
    }

    @Test
    void a_new_database_cannot_take_over_the_host_name_at_which_it_is_created() throws IOException {
        try (RealServer server = new RealServer(folder)) {
            assertThat(create(server, "sync.example.com:443", "Sync"))
                    .startsWith("HTTP/1.1 409")
                    .contains("--database-domain");
            assertThat(reached(server, "sync.example.com")).isEqualTo("demo");
        }
    }

    @Test
    void a_new_database_cannot_take_over_a_host_name_that_clients_use() throws IOException {
        String body = RealServer.body("SELECT * FROM orders", "{}");
        String select = "POST /execute HTTP/1.1\r\nHost: %s\r\nAuthorization: %s\r\nContent-Length: %d\r\n\r\n%s";
        try (RealServer server = new RealServer(folder);
                RawConnection client = new RawConnection(server.http.port())) {
            assertThat(client.send(select.formatted("Sync.example.com", RealServer.KEY, body.length(), body))
                            .response())
                    .startsWith("HTTP/1.1 200");
            // The next request of a connection begins only when the server is done with the first.
            assertThat(client.send(select.formatted("shop.example.com", "wrong", body.length(), body))
                            .response())
                    .startsWith("HTTP/1.1 401");
            assertThat(reached(server, "shop.example.com")).isEqualTo("demo");

            assertThat(create(server, "127.0.0.1", "sync")).startsWith("HTTP/1.1 409");
            assertThat(reached(server, "sync.example.com")).isEqualTo("demo");
            assertThat(create(server, "127.0.0.1", "shop")).startsWith("HTTP/1.1 201");
        }
    }

    @Test
    void with_domains_only_the_names_below_them_name_databases() throws IOException {
        List<String> domains = List.of("example.com", "Sync.example.com.");
        try (RealServer server = new RealServer(folder, options -> options.databaseDomains(domains))) {
            assertThat(create(server, "sync.example.com", "sync")).startsWith("HTTP/1.1 201");
            for (String own : List.of(
                    "sync.example.com",
                    "example.com:443",
                    "www.other.com",
                    "www.myexample.com",
                    "[::1]:80",
                    "10.0.0.1")) {
                assertThat(reached(server, own)).as(own).isEqualTo("demo");
            }
            assertThat(reached(server, "SYNC.sync.example.com.:443")).isEqualTo("sync");
            assertThat(reached(server, "demo.example.com")).isEqualTo("demo");
            for (String unknown :
                    List.of("sync.other.com", "shpo.example.com", "sync.eu.example.com", ".example.com")) {
                assertThat(reached(server, unknown)).as(unknown).isEqualTo("404");
            }
        }
    }
}
