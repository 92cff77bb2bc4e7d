package io.ibid.server.api;

import static io.ibid.server.threshold.ServerThreshold.HTTP_OBSERVE_BODY_BYTES;
import static io.ibid.server.threshold.ServerThreshold.HTTP_OBSERVE_HEARTBEAT_MS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_OBSERVE_STREAMS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_READ_TIMEOUT_MS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_RESPONSE_BYTES;
import static io.ibid.server.threshold.ServerThreshold.HTTP_WRITE_TIMEOUT_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.Tuning;
import io.ibid.server.Events;
import io.ibid.server.RawConnection;
import io.ibid.server.RealServer;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Live queries as server-sent events. */
public class ObserveTest {
    private static final String COUNT = "SELECT COUNT(*) AS n FROM cars";
    private static final String KEY = RealServer.KEY;

    @TempDir
    Path directory;

    @Test
    void a_stream_sends_each_new_result_until_the_server_stops() throws Exception {
        try (RealServer server = new RealServer(directory);
                Events events = new Events(server, KEY, "SELECT color FROM cars WHERE clock() IS NOT MISSING")) {
            assertThat(events.response.headers().firstValue("Content-Type")).contains("text/event-stream");
            assertThat(events.response.headers().firstValue("X-Accel-Buffering"))
                    .contains("no");
            assertThat(events.next("items")).isEqualTo("[]");
            server.execute("INSERT INTO cars DOCUMENTS ({'_id': 1, 'color': 'two\\nlines'})");
            assertThat(events.next("items")).isEqualTo("[{'color':'two\\nlines'}]");
            server.execute("UPDATE cars SET unseen = 1");
            server.execute("DELETE FROM cars");
            assertThat(events.next("items")).isEqualTo("[]");
            server.http.close();
            assertThat(events.next("error")).contains("the server is stopping");
            assertThat(events.line()).isNull();
        }
    }

    @Test
    void an_error_is_reported_in_any_phase_of_the_stream() throws Exception {
        try (RealServer server = new RealServer(directory)) {
            for (String wrong :
                    new String[] {"SELEC", "DELETE FROM cars", "SELECT :a", "SELECT * FROM system:nothing"}) {
                try (Events refused = new Events(server, KEY, wrong)) {
                    assertThat(refused.response.statusCode()).as(wrong).isEqualTo(400);
                    assertThat(refused.line()).contains("\"error\":{\"code\":\"query/");
                }
            }
            try (Tuning.Scope scope =
                            Tuning.production().with(HTTP_RESPONSE_BYTES, 10).install();
                    Events events = new Events(server, KEY, "SELECT * FROM cars")) {
                assertThat(events.next("items")).isEqualTo("[]");
                server.execute("INSERT INTO cars DOCUMENTS ({'color': 'red'})");
                assertThat(events.next("error")).contains("query result is too large", "'tooLarge':true");
                assertThat(events.line()).isNull();
            }
        }
    }

    @Test
    @Tag("slow")
    void a_slow_client_skips_to_the_newest_result() throws Exception {
        try (RealServer server = new RealServer(directory)) {
            fill(server);
            try (Events events = new Events(server, KEY, "SELECT b.pad, c.v FROM big b JOIN cars c ON c._id = b.car")) {
                for (int version = 1; version <= 30; version++) {
                    server.execute("UPDATE cars SET v = " + version);
                }
                int received = 1;
                for (String line = events.line(); !line.contains("\"v\":30}"); line = events.line()) {
                    assertThat(line).doesNotContain("\"error\":{\"");
                    received++;
                }
                assertThat(received).isLessThan(10);
            }
        }
    }

    /** 12 MB, more than the buffers of a connection hold. */
    @Test
    void a_rounded_number_in_the_arguments_or_the_statement_gives_a_warning() throws Exception {
        try (RealServer server = new RealServer(directory);
                Events argument = new Events(
                        server, "", KEY, "SELECT * FROM cars WHERE n = :n", "{\"n\": 89000000000000000123}");
                Events literal = new Events(server, KEY, "SELECT * FROM cars WHERE n = 89000000000000000123")) {
            assertThat(argument.next("warnings")).contains("a number in the field n has more digits");
            assertThat(literal.next("warnings")).contains("the number 89000000000000000123 has more digits");
        }
    }

    private static void fill(RealServer server) {
        server.execute("INSERT INTO cars DOCUMENTS ({'_id': 1, 'v': 0})");
        String arguments = "{\"pad\":\"" + "x".repeat(200_000) + "\"}";
        server.execute(
                "v5", "INSERT INTO big DOCUMENTS " + "({'car': 1, 'pad': :pad}), ".repeat(59) + "({})", arguments);
    }

    /** Crosses the thresholds of streams, for {@code ServerThresholdTest}. */
    public static void streamsAreBoundedAndFreed(Path directory, Tuning production) throws Exception {
        Tuning tuning = production
                .with(HTTP_OBSERVE_STREAMS, 1)
                .with(HTTP_OBSERVE_BODY_BYTES, 200)
                .with(HTTP_OBSERVE_HEARTBEAT_MS, 750);
        try (Tuning.Scope scope = tuning.install();
                RealServer server = new RealServer(directory)) {
            try (Events tooLong = new Events(server, KEY, COUNT + " ".repeat(200))) {
                assertThat(tooLong.response.statusCode()).isEqualTo(413);
            }
            try (Events only = awaitStream(server, KEY);
                    Events refused = new Events(server, KEY, COUNT)) {
                assertThat(refused.response.statusCode()).isEqualTo(429);
                assertThat(only.next("items")).isEqualTo("[{'n':0}]");
                assertThat(only.line()).isEqualTo(": heartbeat");
            }
            fill(server);
            String body = RealServer.body("SELECT * FROM big", "{}");
            String request = "POST /api/v5/store/observe HTTP/1.1\r\nHost: a\r\nAuthorization: " + KEY
                    + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
            while (true) {
                try (Tuning.Scope impatient =
                                tuning.with(HTTP_WRITE_TIMEOUT_MS, 1_000).install();
                        RawConnection stalled = new RawConnection(server.http.port())) {
                    if (stalled.send(request).read(12).equals("HTTP/1.1 200")) {
                        awaitStream(server, KEY).close();
                        return;
                    }
                }
                Thread.sleep(50);
            }
        }
    }

    /** Opens a stream as soon as the previous one has been freed. */
    private static Events awaitStream(RealServer server, String key) {
        return Wait.until(
                () -> {
                    Events events = new Events(server, key, COUNT);
                    if (events.response.statusCode() != 200) {
                        events.close();
                    }
                    return events;
                },
                events -> events.response.statusCode() == 200);
    }

    @Test
    @Tag("long") // each request must arrive within 600 ms
    void a_stream_outlives_the_read_timeout() throws Exception {
        try (Tuning.Scope scope =
                        Tuning.production().with(HTTP_READ_TIMEOUT_MS, 3_000).install();
                RealServer server = new RealServer(directory);
                Events events = new Events(server, KEY, COUNT)) {
            assertThat(events.next("items")).isEqualTo("[{'n':0}]");
            Thread.sleep(5_000);
            server.execute("INSERT INTO cars DOCUMENTS ({})");
            assertThat(events.next("items")).isEqualTo("[{'n':1}]");
        }
    }
}
