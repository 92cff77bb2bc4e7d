package io.ibid.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.ibid.core.threshold.Tuning;
import io.ibid.server.TestServer;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Clients that stop in the middle of a request. */
@Tag("slow")
public final class ReadTimeoutTest {
    private static final String POST =
            "POST /api/v5/store/execute HTTP/1.1\r\nHost: a\r\nAuthorization: " + TestServer.KEY + "\r\n";
    private static final Duration SILENCE = Duration.ofSeconds(1);

    @TempDir
    Path directory;

    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private TestServer server;

    @BeforeEach
    void open() {
        log.start();
        webServerLog().addAppender(log);
        server = new TestServer(directory, TestServer.limits(SILENCE, Wait.LIMIT, 4, 8));
    }

    @AfterEach
    void close() {
        server.close();
        webServerLog().detachAppender(log);
    }

    /** Run by the test of the server's thresholds. On a socket, the web server's own idle timeout may come first. */
    public static void aThreadThatAwaitsAHeaderIsInterrupted(Tuning tuning) {
        try (Tuning.Scope scope = tuning.install();
                ReadTimeout timeout = new ReadTimeout(Duration.ofMillis(15), new Connections())) {
            assertThatThrownBy(() -> {
                        timeout.prologue(null, null);
                        Thread.sleep(Wait.LIMIT);
                    })
                    .isInstanceOf(InterruptedException.class);
        }
    }

    private static Logger webServerLog() {
        return (Logger) LoggerFactory.getLogger("io.helidon");
    }

    private Socket send(String part) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.endpoint.port());
        socket.setSoTimeout(Wait.LIMIT_MS);
        socket.getOutputStream().write(part.getBytes(StandardCharsets.UTF_8));
        return socket;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "GET /hea",
                "GET /health HTTP/1.1\r\n",
                "GET /health HTTP/1.1\r\nHost: a\r\nX-Half: ",
                POST + "Content-Length: 100\r\n\r\n{\"state",
                POST + "Transfer-Encoding: chunked\r\n\r\n64\r\n{\"state",
                "POST /nowhere HTTP/1.1\r\nHost: a\r\nContent-Length: 100\r\n\r\n{\"state"
            })
    void a_request_that_stops_half_way_loses_its_connection(String part) throws Exception {
        try (Socket socket = send(part)) {
            InputStream in = socket.getInputStream();
            while (in.read() >= 0) {
                // A request for an unknown path gets its response before its body has arrived.
            }
        }
        assertThat(server.database.executed).hasValue(0);
        assertThat(log.list).isEmpty();
    }

    @Test
    void a_header_that_trickles_in_is_not_waited_for_longer() throws Exception {

        try (Socket socket = send("GET /health HTTP/1.1\r\nHost: a\r\nX-Slow: ")) {
            socket.setSoTimeout(100);
            Wait.until(() -> isClosed(socket));
        }
    }

    private static boolean isClosed(Socket socket) {
        try {
            socket.getOutputStream().write('x');
            return socket.getInputStream().read() < 0;
        } catch (SocketTimeoutException stillOpen) {
            return false;
        } catch (IOException closed) {
            return true;
        }
    }

    @Test
    @Tag("long") // the request must arrive within the silence
    void a_statement_may_take_longer_than_a_client_may_be_silent() throws Exception {
        try (Socket socket = send(POST + "Connection: close\r\nContent-Length: 20\r\n\r\n{\"statement\":\"HOLD\"}")) {
            Thread.sleep(SILENCE.multipliedBy(2));
            server.database.released.countDown();
            assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .startsWith("HTTP/1.1 200 ");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET /hea",
                "GET /health HTTP/1.1\r\nHo",
                POST + "Content-Length: 100\r\n\r\n{\"state",
                "POST /nowhere HTTP/1.1\r\nHost: a\r\nContent-Length: 100\r\n\r\n{\"state"
            })
    void a_client_that_leaves_half_way_is_no_error_of_the_server(String part) throws Exception {
        server.close();
        server = new TestServer(directory, TestServer.limits(Wait.LIMIT, Wait.LIMIT, 4, 8));
        try (Socket socket = send(part)) {
            socket.shutdownOutput();
            socket.getInputStream().readAllBytes();
        }
        send(part).close();
        assertThat(server.execute("ROWS 0 0").statusCode()).isEqualTo(200);
        assertThat(log.list).isEmpty();
    }
}
