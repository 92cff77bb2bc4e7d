package io.ibid.peer.runtime;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The address and the credentials with which a database is served over HTTP.
 *
 * @param host an address of this machine. Without {@code tls} it must be loopback, unless the port accepts peers and
 *     they must authenticate
 * @param port 0 for any free port
 * @param apiKey the key that clients must send. Null means the key that was generated at the first start, whose hash is
 *     stored beside the data
 * @param takesPeers whether other peers may sync over WebSocket
 * @param developmentToken the token with which devices log in for sync. Null means the user's default token on
 *     loopback, and no development logins on another address
 * @param tls null for plain HTTP
 * @param staticContent the folder whose files are served; null for none
 */
public record HttpOptions(
        String host,
        int port,
        @Nullable String apiKey,
        boolean takesPeers,
        @Nullable String developmentToken,
        @Nullable TlsFiles tls,
        @Nullable Path staticContent) {

    /** The PEM files of a certificate chain and of its private key. */
    public record TlsFiles(Path certificate, Path key) {}

    /** Creates options for plain HTTP, on which peers may sync. */
    public HttpOptions(String host, int port, @Nullable String apiKey, @Nullable String developmentToken) {
        this(host, port, apiKey, true, developmentToken, null, null);
    }

    /** Creates options with the default development token. */
    public HttpOptions(String host, int port, @Nullable String apiKey) {
        this(host, port, apiKey, null);
    }

    /** Leaves out the key and the token. */
    @Override
    public String toString() {
        return "HttpOptions[host=" + host + ", port=" + port + "]";
    }
}
