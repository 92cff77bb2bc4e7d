package io.ibid.server.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.server.RealServer;
import io.ibid.server.admission.Rate;
import io.ibid.testkit.LogLines;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** CORS, rate limits and trusted proxies. */
public class TrafficPolicyTest {
    private static final String EXECUTE = "/api/v5/store/execute";
    private static final String APP = "https://app.example.com";
    private static final String ALLOW_ORIGIN = "Access-Control-Allow-Origin";
    private static final String FORWARDED = "X-Forwarded-For";
    private static final Rate TWO_AN_HOUR = new Rate(2, 3_600);

    private static HttpResponse<String> send(RealServer server, String method, String path, String... headers)
            throws Exception {
        return server.client.send(
                HttpRequest.newBuilder(server.uri(path))
                        .method(method, BodyPublishers.noBody())
                        .headers(headers)
                        .build(),
                BodyHandlers.ofString());
    }

    private static HttpResponse<String> preflight(RealServer server, String origin) throws Exception {
        return send(
                server,
                "OPTIONS",
                EXECUTE,
                "Origin",
                origin,
                "Access-Control-Request-Method",
                "POST",
                "Access-Control-Request-Headers",
                "authorization,x-ditto-txn-id");
    }

    private static List<Network> networks(String... texts) {
        return Stream.of(texts)
                .map(text -> Objects.requireNonNull(Network.parse(text)))
                .toList();
    }

    @Test
    void any_page_may_call_by_default_but_needs_a_key(@TempDir Path folder) throws Exception {
        try (RealServer server = new RealServer(folder)) {
            HttpResponse<String> preflight = preflight(server, APP);
            assertThat(preflight.statusCode()).isEqualTo(204);
            assertThat(preflight.headers().firstValue(ALLOW_ORIGIN)).hasValue("*");
            assertThat(preflight.headers().firstValue("Access-Control-Allow-Headers"))
                    .hasValue("authorization,x-ditto-txn-id");

            assertThat(refusedUpgrade(server, "Origin", APP)).isNull();

            HttpResponse<String> call = send(server, "POST", EXECUTE, "Origin", APP);
            assertThat(call.statusCode()).isEqualTo(401);
            assertThat(call.headers().firstValue(ALLOW_ORIGIN)).hasValue("*");
        }
    }

    @Test
    void only_listed_origins_are_allowed_and_each_key_has_its_limit(@TempDir Path folder) throws Exception {
        TrafficPolicy policy = new TrafficPolicy(List.of(APP), List.of(), null, TWO_AN_HOUR);
        try (RealServer server = new RealServer(folder, options -> options.traffic(policy))) {
            assertThat(preflight(server, APP).headers().firstValue(ALLOW_ORIGIN))
                    .hasValue(APP);
            HttpResponse<String> foreign = preflight(server, APP + ".example.org");
            assertThat(foreign.statusCode()).isEqualTo(403);
            assertThat(foreign.headers().firstValue(ALLOW_ORIGIN)).isEmpty();

            assertThat(server.execute("SELECT * FROM c").statusCode()).isEqualTo(200);
            assertThat(server.execute("SELECT * FROM c").statusCode()).isEqualTo(200);
            HttpResponse<String> limited =
                    send(server, "POST", EXECUTE, "Authorization", RealServer.KEY, "Origin", APP);
            assertThat(limited.statusCode()).isEqualTo(429);
            assertThat(limited.headers().firstValueAsLong("Retry-After").orElseThrow())
                    .isBetween(1L, 1_800L);
            assertThat(limited.headers().firstValue(ALLOW_ORIGIN)).hasValue(APP);
            assertThat(server.send("GET", "/health", null, null).statusCode()).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.0/8, 401", "10.0.0.1, 429"})
    void wrong_keys_and_logins_count_by_address(String proxy, int statusOfAnother, @TempDir Path folder)
            throws Exception {
        TrafficPolicy policy = new TrafficPolicy(List.of(), networks(proxy), TWO_AN_HOUR, null);
        try (RealServer server = new RealServer(folder, options -> options.traffic(policy))) {
            assertThat(send(server, "POST", EXECUTE, FORWARDED, "2001:db8::1").statusCode())
                    .isEqualTo(401);
            assertThat(send(server, "GET", "/_ditto/auth/cert", FORWARDED, "2001:db8::2")
                            .statusCode())
                    .isEqualTo(200);
            assertThat(send(server, "POST", "/_ditto/auth/login", FORWARDED, "2001:db8::3")
                            .statusCode())
                    .isEqualTo(429);
            assertThat(send(server, "GET", "/health", FORWARDED, "2001:db8::3").statusCode())
                    .isEqualTo(200);
            assertThat(send(server, "POST", EXECUTE, FORWARDED, "2001:db8:0:1::1")
                            .statusCode())
                    .isEqualTo(statusOfAnother);
        }
    }

    private static HttpResponse<?> refusedUpgrade(RealServer server, String client) {
        return refusedUpgrade(server, FORWARDED, client);
    }

    private static HttpResponse<?> refusedUpgrade(RealServer server, String header, String value) {
        try {
            server.client
                    .newWebSocketBuilder()
                    .header(header, value)
                    .buildAsync(
                            URI.create("ws://127.0.0.1:" + server.http.port() + "/_ditto?routing_hint=7"),
                            new WebSocket.Listener() {})
                    .join()
                    .abort();
            return null;
        } catch (CompletionException refused) {
            return ((WebSocketHandshakeException) refused.getCause()).getResponse();
        }
    }

    @Test
    void websockets_come_only_from_listed_origins_the_own_one_or_no_page(@TempDir Path folder) throws Exception {
        TrafficPolicy policy = new TrafficPolicy(List.of(APP), List.of(), new Rate(3, 3_600), null);
        try (RealServer server = new RealServer(folder, options -> options.traffic(policy))) {
            for (String foreign : List.of(
                    APP + ".example.org", APP + ":8443", "http://app.example.com", "http://127.0.0.1", "null")) {
                assertThat(refusedUpgrade(server, "Origin", foreign).statusCode())
                        .as(foreign)
                        .isEqualTo(403);
            }
            assertThat(refusedUpgrade(server, "Origin", APP)).isNull();
            assertThat(refusedUpgrade(server, "Origin", "http://127.0.0.1:" + server.http.port()))
                    .isNull();
            assertThat(refusedUpgrade(server, "User-Agent", "a device")).isNull();
        }
    }

    @Test
    void a_rejected_websocket_gets_its_reason(@TempDir Path folder) throws Exception {
        TrafficPolicy policy = new TrafficPolicy(List.of(APP), List.of(), null, null);
        try (RealServer server = new RealServer(folder, options -> options.traffic(policy));
                LogLines log = new LogLines(Cors.class.getName())) {
            for (int i = 0; i < 2; i++) {
                assertThat(String.valueOf(refusedUpgrade(server, "Origin", "https://shop.test")
                                .body()))
                        .contains("http/origin-not-allowed", "https://shop.test", "--cors-origin");
            }
            assertThat(preflight(server, "https://shop.test").statusCode()).isEqualTo(403);
            assertThat(log.lines()).singleElement().asString().contains("WARN", "https://shop.test", "--cors-origin");

            for (int i = 0; i < Cors.LOGGED_ORIGINS_MAX; i++) {
                preflight(server, "https://" + i + ".test");
            }
            assertThat(log.lines())
                    .hasSize(Cors.LOGGED_ORIGINS_MAX)
                    .last()
                    .asString()
                    .contains("are not logged");

            assertThatThrownBy(server.client
                            .newWebSocketBuilder()
                            .buildAsync(
                                    URI.create("ws://127.0.0.1:" + server.http.port() + "/absent/_ditto"),
                                    new WebSocket.Listener() {})::join)
                    .cause()
                    .isInstanceOfSatisfying(
                            WebSocketHandshakeException.class,
                            rejected -> assertThat(String.valueOf(
                                            rejected.getResponse().body()))
                                    .contains("http/not-found", "no database is served at /absent/_ditto"));
        }
    }

    @Test
    void opening_a_websocket_counts_as_a_request_of_its_address(@TempDir Path folder) throws Exception {
        TrafficPolicy policy = new TrafficPolicy(List.of(), networks("127.0.0.1"), TWO_AN_HOUR, null);
        try (RealServer server = new RealServer(folder, options -> options.traffic(policy))) {
            assertThat(refusedUpgrade(server, "192.0.2.1")).isNull();
            assertThat(send(server, "POST", EXECUTE, FORWARDED, "192.0.2.1").statusCode())
                    .isEqualTo(401);
            HttpResponse<?> limited = refusedUpgrade(server, "192.0.2.1");
            assertThat(limited.statusCode()).isEqualTo(429);
            assertThat(String.valueOf(limited.body()))
                    .contains("http/too-many-requests")
                    .doesNotContain("Too Many Requests");
            assertThat(limited.headers().firstValueAsLong("Retry-After").orElseThrow())
                    .isBetween(1L, 1_800L);
            assertThat(refusedUpgrade(server, "192.0.2.2")).isNull();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            192.0.2.9 | 198.51.100.1                          | 192.0.2.9
            10.0.0.1  | ''                                    | 10.0.0.1
            10.0.0.1  | 203.0.113.1, 198.51.100.1             | 198.51.100.1
            10.0.0.1  | 203.0.113.1, 198.51.100.1:80,10.9.9.9 | 198.51.100.1
            fd00::1   | [2001:db8::1]:443                     | 2001:db8::1
            10.0.0.1  | 198.51.100.1, unknown                 | 10.0.0.1
            """)
    void a_forwarded_address_is_believed_from_proxies_only(String connected, String header, String client)
            throws Exception {
        ForwardedAddress forwarded = new ForwardedAddress(networks("10.0.0.0/8", "fd00::/8"));
        assertThat(forwarded.client(InetAddress.getByName(connected), header)).isEqualTo(InetAddress.getByName(client));
    }
}
