package io.ibid.runtime.link;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A server, or a small peer that listens for WebSockets, by its URL: {@code https://host[:port]}, {@code wss://…}, and
 * without TLS {@code http://…} and {@code ws://…}. Sync is served at {@code /_ditto}, which is appended unless the path
 * ends in it.
 *
 * @param uri with the scheme ws or wss and the whole path
 */
public record ServerAddress(URI uri) {
    private static final String SYNC_PATH = "/_ditto";
    private static final String SCHEMES = "the scheme must be https, wss, http or ws";
    private static final String ONLY_HOST_PORT_PATH = "only a host, a port and a path are allowed";
    private static final int MAX_PORT = 65_535;

    /** The path, below a small peer's sync path, of the WebSocket in which peers authenticate each other by TLS. */
    public static final String PEER_PATH = "/peer";

    /** Returns whether the string names a scheme, and so should be parsed by this class. */
    public static boolean isUrl(String text) {
        return text.contains("://");
    }

    /** @throws IbidException {@code validation/invalid}, with the reason why the URL is invalid */
    public static ServerAddress parse(String text) {
        if (!isUrl(text)) {
            throw invalid(text, SCHEMES, null);
        }
        if (hasUserInfo(text)) {
            throw invalid(withoutUserInfo(text), ONLY_HOST_PORT_PATH, null);
        }
        URI uri;
        try {
            uri = new URI(text.strip());
        } catch (URISyntaxException e) {
            // In the Wasm, the exception has no reason.
            throw invalid(
                    text, e.getReason().isEmpty() ? "expected a URL such as https://host:port" : e.getReason(), e);
        }
        String scheme = uri.getScheme() == null ? "" : uri.getScheme().toLowerCase(Locale.ROOT);
        String webSocket = switch (scheme) {
            case "http", "ws" -> "ws";
            case "https", "wss" -> "wss";
            default -> throw invalid(text, SCHEMES, null);
        };
        if (uri.getHost() == null || uri.getPort() > MAX_PORT) {
            String authority = uri.getRawAuthority();
            throw invalid(
                    text,
                    authority == null
                            ? "the host is missing"
                            : authority.contains("_")
                                    ? "a host name may not contain an underscore; use a name without one, or the IP address"
                                    : "\"" + authority + "\" is not a valid host and port",
                    null);
        }
        if (uri.getRawQuery() != null || uri.getRawFragment() != null) {
            throw invalid(text, ONLY_HOST_PORT_PATH, null);
        }
        String path = uri.getRawPath() == null ? "" : uri.getRawPath();
        while (path.endsWith("/")) {
            path = path.substring(0, path.length() - 1);
        }
        String whole = path.endsWith(SYNC_PATH) ? path : path + SYNC_PATH;
        return new ServerAddress(URI.create(webSocket + "://" + uri.getRawAuthority() + whole));
    }

    private static IbidException invalid(String text, String why, @Nullable Exception cause) {
        return new IbidException(ErrorCode.VALIDATION, "invalid server URL \"" + text + "\": " + why, cause);
    }

    private static boolean hasUserInfo(String url) {
        String rest = url.substring(url.indexOf("://") + "://".length());
        int at = rest.indexOf('@');
        return at >= 0 && rest.lastIndexOf('/', at) < 0;
    }

    /** Replaces the user and the password of a URL, because errors reach logs. */
    private static String withoutUserInfo(String url) {
        int start = url.indexOf("://") + "://".length();
        return url.substring(0, start) + "..." + url.substring(url.lastIndexOf('@'));
    }

    /** Returns whether the connection is encrypted and the server presents a certificate. */
    public boolean isSecure() {
        return uri.getScheme().equals("wss");
    }

    public IbidException tlsRequired() {
        return new IbidException(
                ErrorCode.TRANSPORT_TLS_REQUIRED,
                "a server on another machine requires https or wss, but the URL is " + this);
    }

    public URI peerUri() {
        return URI.create(uri + PEER_PATH);
    }

    /** Returns the HTTP URL of a route below the server's sync path. */
    public URI http(String path) {
        String text = uri.toString();
        return URI.create((isSecure() ? "https" : "http") + text.substring(text.indexOf(':')) + path);
    }

    /** Returns the URL that is dialled. */
    @Override
    public String toString() {
        return uri.toString();
    }
}
