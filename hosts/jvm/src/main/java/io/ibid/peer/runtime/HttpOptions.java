package io.ibid.peer.runtime;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Where and for whom a database is served over HTTP.
 *
 * @param host an address of this machine; only loopback without {@code tls}, unless it takes peers and they must
 *     authenticate
 * @param port 0 for any free one
 * @param apiKey what clients must show; null: the one that was generated at the first start, whose hash lies beside the
 *     data
 * @param takesPeers whether other peers may sync over WebSocket
 * @param developmentToken what devices must show to log in for sync; null: anything will do, since others do not reach
 *     this port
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

    /** Plain HTTP, and peers may sync. */
    public HttpOptions(String host, int port, @Nullable String apiKey, @Nullable String developmentToken) {
        this(host, port, apiKey, true, developmentToken, null, null);
    }

    /** Any development token will do. */
    public HttpOptions(String host, int port, @Nullable String apiKey) {
        this(host, port, apiKey, null);
    }

    /** Without key and token. */
    @Override
    public String toString() {
        return "HttpOptions[host=" + host + ", port=" + port + "]";
    }
}
