package io.ibid.runtime.sync;

import io.ibid.runtime.radio.Radio;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The transport configuration of an application, into which every SDK converts its own. Immutable. Its addresses are
 * checked when {@link SyncLifecycle} uses them.
 *
 * @param tcp null unless the TCP listener is enabled
 * @param http null unless the HTTP listener is enabled
 */
public record TransportConfig(
        PeerToPeer peerToPeer,
        Connect connect,
        @Nullable Tcp tcp,
        @Nullable Http http,
        long syncGroup,
        long routingHint) {

    /** The configuration that a database starts with, in which all transports that discover peers are on. */
    public static final TransportConfig STANDARD = new TransportConfig(
            new PeerToPeer(true, true, Radio.Settings.DEFAULT, true),
            new Connect(List.of(), List.of(), Connect.DEFAULT_RETRY_INTERVAL_MS),
            null,
            null,
            0,
            0);

    /** @param bluetooth null unless Bluetooth is enabled */
    public record PeerToPeer(
            boolean usesLan, boolean usesMdns, Radio.@Nullable Settings bluetooth, boolean usesWifiAware) {
        public boolean discoversByMdns() {
            return usesLan && usesMdns;
        }
    }

    public record Connect(List<String> tcpServers, List<String> websocketUrls, long retryIntervalMs) {
        public static final int DEFAULT_RETRY_INTERVAL_MS = 5_000;

        /**
         * Returns the retry interval for the core, to which 0 means its built-in backoff. That backoff ends at the
         * default interval.
         */
        long coreRetryIntervalMs() {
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
            @Nullable String staticContentPath) {}

    /** Returns the addresses to listen on by TCP, as {@code host:port}. */
    List<String> listen() {
        return tcp == null ? List.of() : List.of(tcp.interfaceIp() + ":" + tcp.port());
    }

    boolean hasAddressesOf(TransportConfig other) {
        return connect.tcpServers().equals(other.connect.tcpServers())
                && connect.websocketUrls().equals(other.connect.websocketUrls())
                && Objects.equals(tcp, other.tcp)
                && Objects.equals(http, other.http);
    }

    public boolean hasAddress() {
        return !connect.tcpServers().isEmpty() || !connect.websocketUrls().isEmpty() || tcp != null || http != null;
    }
}
