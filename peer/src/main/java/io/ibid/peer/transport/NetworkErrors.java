package io.ibid.peer.transport;

import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.net.http.WebSocketHandshakeException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateException;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Names the cause of a network failure. The JDK often wraps it in an exception without a message. One cause always gets the same text,
 * because a failure is logged again when its text changes.
 */
final class NetworkErrors {
    /** Whether a close arrives as the end of the stream or as a reset is a matter of timing, so both get this text. */
    static final String CLOSED_BY_REMOTE = "closed by the remote peer";

    private NetworkErrors() {}

    static String describe(Throwable failure) {
        if (find(failure, UnknownHostException.class) != null
                || find(failure, UnresolvedAddressException.class) != null) {
            return "unknown host";
        }
        if (find(failure, WebSocketHandshakeException.class) instanceof WebSocketHandshakeException refused) {
            return refusedUpgrade(refused.getResponse());
        }
        if (find(failure, HttpTimeoutException.class) != null || find(failure, SocketTimeoutException.class) != null) {
            return "the connection timed out";
        }
        String message = innermostMessage(failure);
        if (find(failure, CertificateException.class) != null) {
            return "the server's certificate is not trusted: " + message
                    + " (trust a private CA with --ca FILE, or in the SDK with DittoConfig.Builder.serverCaFile)";
        }
        String lowerCase = String.valueOf(message).toLowerCase(Locale.ROOT);
        if (find(failure, ConnectException.class) != null && (message == null || lowerCase.contains("refused"))) {
            return "connection refused";
        }
        if (lowerCase.contains("connection reset") || lowerCase.contains("broken pipe")) {
            return CLOSED_BY_REMOTE;
        }
        String cause = Objects.requireNonNullElse(message, failure.getClass().getSimpleName());
        return find(failure, SSLException.class) == null ? cause : "TLS failed: " + cause;
    }

    private static String refusedUpgrade(HttpResponse<?> response) {
        String redirect = redirect(response);
        return "the WebSocket upgrade was refused with HTTP status " + response.statusCode()
                + Objects.requireNonNullElse(redirect, "; a proxy must pass on the headers Upgrade and Connection");
    }

    /** The end of a sentence that has named the status; null when the response is no redirect. */
    static @Nullable String redirect(HttpResponse<?> response) {
        return response.headers()
                .firstValue("Location")
                .filter(location -> response.statusCode() / 100 == 3)
                .map(location ->
                        " and a redirect to " + location + "; redirects are not followed, so configure that server")
                .orElse(null);
    }

    static @Nullable Throwable find(Throwable failure, Class<? extends Throwable> type) {
        return causes(failure).filter(type::isInstance).findFirst().orElse(null);
    }

    private static @Nullable String innermostMessage(Throwable failure) {
        return causes(failure)
                .map(Throwable::getMessage)
                .filter(Objects::nonNull)
                .reduce((outer, inner) -> inner)
                .orElse(null);
    }

    private static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause);
    }
}
