package io.ibid.peer.transport.login;

import static io.ibid.core.threshold.TransportThreshold.CONNECT_TIMEOUT_MS;

import io.ibid.peer.platform.Platform;
import io.ibid.peer.transport.stream.ForwardProxy;
import io.ibid.peer.transport.tls.TrustedCertificates;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.WebSocket;
import java.time.Duration;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** The HTTP client of one database, for logins and WebSockets. It is made when it is needed: most databases dial no URL. Thread-safe. */
public final class WebClient {
    private static final String ROUTING_HINT_HEADER = "X-DITTO-ROUTING-HINT";

    private @Nullable HttpClient client;
    /** Null: the system's CAs. */
    private @Nullable SSLContext trust;

    private volatile long routingHint;

    public WebClient() {
        ForwardProxy.allowConfiguredPassword();
    }

    public synchronized void trust(TrustedCertificates certificates) {
        if (client != null) {
            throw new IllegalStateException("the trusted CAs cannot change after the first login");
        }
        trust = certificates.context();
    }

    public void setRoutingHint(long hint) {
        routingHint = hint;
    }

    synchronized HttpClient http() {
        HttpClient made = client;
        if (made == null) {
            HttpClient.Builder builder = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(Duration.ofMillis(CONNECT_TIMEOUT_MS.value()))
                    .executor(task -> Platform.current().startIo("ibid-http", task));
            made = (trust == null ? builder : builder.sslContext(trust)).build();
            client = made;
        }
        return made;
    }

    HttpRequest.Builder newRequest(URI uri) {
        HttpRequest.Builder request = HttpRequest.newBuilder(uri);
        addHeaders(uri, request::header);
        return request;
    }

    public WebSocket.Builder newWebSocket(URI uri) {
        WebSocket.Builder upgrade =
                http().newWebSocketBuilder().connectTimeout(Duration.ofMillis(CONNECT_TIMEOUT_MS.startTimer()));
        addHeaders(uri, upgrade::header);
        return upgrade;
    }

    /** A login is valid only at the server that has issued it, so a load balancer needs the hint on every request. */
    private void addHeaders(URI uri, BiConsumer<String, String> request) {
        ForwardProxy.authorize(uri, request);
        long hint = routingHint;
        if (hint != 0) {
            request.accept(ROUTING_HINT_HEADER, Long.toString(hint));
        }
    }

    public synchronized void close() {
        if (client != null) {
            client.shutdownNow();
        }
    }
}
