package io.ibid.peer.app;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.runtime.HttpOptions;
import io.ibid.peer.runtime.sync.LanMode;
import io.ibid.runtime.radio.Radio;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The transport configuration of an application.
 *
 * @param tcp null unless the TCP listener is enabled
 * @param http null unless the HTTP listener is enabled
 */
public record TransportSettings(
        PeerToPeer peerToPeer,
        Connect connect,
        @Nullable Tcp tcp,
        @Nullable Http http,
        long syncGroup,
        long routingHint) {

    /** @param bluetooth null unless Bluetooth is enabled */
    public record PeerToPeer(
            boolean usesLan, boolean usesMdns, Radio.@Nullable Settings bluetooth, boolean usesWifiAware) {
        LanMode lanMode() {
            if (!usesLan) {
                return LanMode.OFF;
            }
            return usesMdns ? LanMode.MDNS : LanMode.LISTED_PEERS;
        }
    }

    public record Connect(List<String> tcpServers, List<String> websocketUrls, long retryIntervalMs) {
        public static final int DEFAULT_RETRY_INTERVAL_MS = 5_000;

        /**
         * Returns the retry interval for the engine, to which 0 means its built-in backoff. That backoff ends at the
         * default interval.
         */
        long engineRetryIntervalMs() {
            return retryIntervalMs == DEFAULT_RETRY_INTERVAL_MS ? 0 : Math.max(1, retryIntervalMs);
        }
    }

    public record Tcp(String interfaceIp, int port) {}

    public record Http(
            String interfaceIp,
            int port,
            boolean syncsOverWebSocket,
            @Nullable String tlsCertificatePath,
            @Nullable String tlsKeyPath,
            @Nullable String staticContentPath) {

        HttpOptions options(String apiKey) {
            Path pages = staticContentPath == null ? null : Path.of(staticContentPath);
            return new HttpOptions(interfaceIp, port, apiKey, syncsOverWebSocket, null, tlsFiles(), pages);
        }

        /** Returns the TLS files, or null for plain HTTP. */
        private HttpOptions.@Nullable TlsFiles tlsFiles() {
            if (tlsCertificatePath == null && tlsKeyPath == null) {
                return null;
            }
            if (tlsCertificatePath == null || tlsKeyPath == null) {
                throw new IbidException(
                        ErrorCode.VALIDATION,
                        "cannot listen for HTTPS: listen.http needs both tlsCertificatePath and tlsKeyPath");
            }
            return new HttpOptions.TlsFiles(Path.of(tlsCertificatePath), Path.of(tlsKeyPath));
        }
    }

    /** Returns the addresses to listen on, as {@code host:port}. */
    List<String> listen() {
        return tcp == null ? List.of() : List.of(tcp.interfaceIp() + ":" + tcp.port());
    }

    boolean hasAddress() {
        return !connect.tcpServers().isEmpty() || !connect.websocketUrls().isEmpty() || tcp != null || http != null;
    }
}
