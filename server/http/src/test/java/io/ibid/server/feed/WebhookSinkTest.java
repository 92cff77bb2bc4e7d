package io.ibid.server.feed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.store.image.FeedEvent;
import io.ibid.server.auth.WebhookSigner;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A webhook that closes its connections. */
@Tag("slow")
class WebhookSinkTest {
    private static final List<FeedEvent> EVENT = List.of(FeedEvent.requeryRequired(1, 0));

    private final AtomicInteger requests = new AtomicInteger();
    private volatile boolean responds = true;
    private ServerSocket webhook;
    private WebhookSink sink;

    @BeforeEach
    void start() throws IOException {
        webhook = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        Thread.ofVirtual().start(this::serve);
        sink = new WebhookSink(
                URI.create("http://127.0.0.1:" + webhook.getLocalPort()),
                new WebhookSigner(List.of("c2VjcmV0")),
                1,
                new FeedSource("server", "feed"));
    }

    @AfterEach
    void stop() throws IOException {
        sink.close();
        webhook.close();
    }

    /**
     * Serves one request for each connection, and closes it at the worst moment: when the client has begun to reuse it.
     */
    private void serve() {
        while (!webhook.isClosed()) {
            try (Socket connection = webhook.accept()) {
                InputStream in = connection.getInputStream();
                int next;
                do {
                    next = in.read();
                } while (next >= 0 && next != '}'); // the event's last byte
                requests.incrementAndGet();
                if (responds) {
                    connection.getOutputStream().write("HTTP/1.0 200 OK\r\nContent-Length: 0\r\n\r\n".getBytes(UTF_8));
                    in.read();
                }
            } catch (IOException closed) {
                // The test has ended.
            }
        }
    }

    @Test
    void a_webhook_without_keep_alive_causes_no_failure() throws Exception {
        for (int i = 0; i < 5; i++) {
            assertThat(sink.send(EVENT)).isEqualTo(1);
        }
        assertThat(requests).hasValue(5);
    }

    @Test
    void a_webhook_that_never_responds_fails_after_three_retries() {
        responds = false;
        assertThatThrownBy(() -> sink.send(EVENT)).hasMessageContaining("closed the connection");
        assertThat(requests).hasValue(4);
    }
}
