package io.ibid.server.http;

import static io.ibid.server.threshold.ServerThreshold.HTTP_WRITE_TIMEOUT_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.ibid.core.threshold.Tuning;
import io.ibid.server.RawConnection;
import io.ibid.server.RealServer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class WriteTimeoutTest {
    @Test
    @Tag("slow")
    void a_client_that_stops_reading_a_long_response_is_disconnected(@TempDir Path data) throws Exception {
        try (Tuning.Scope scope =
                        Tuning.production().with(HTTP_WRITE_TIMEOUT_MS, 300).install();
                RealServer server = new RealServer(data);
                RawConnection stalled = new RawConnection(server.http.port())) {
            // 16 MB of rows are more than the buffers of a loopback connection hold.
            server.execute("INSERT INTO c DOCUMENTS " + "({}), ".repeat(159) + "({})");
            String body = RealServer.body("SELECT :pad AS pad FROM c", "{\"pad\":\"" + "x".repeat(100_000) + "\"}");
            stalled.send("POST /execute HTTP/1.1\r\nHost: a\r\nAuthorization: " + RealServer.KEY
                    + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body);
            assertThat(stalled.read(12)).isEqualTo("HTTP/1.1 200");
            assertThatIOException().isThrownBy(() -> {
                while (true) {
                    stalled.send(" ");
                    Thread.sleep(20);
                }
            });
        }
    }
}
