package io.ibid;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.runtime.HttpOptions;
import io.ibid.peer.runtime.sync.LanMode;
import io.ibid.runtime.radio.RadioKind;
import io.ibid.runtime.radio.RadioStatus;
import io.ibid.transports.DittoHttpListenConfig;
import io.ibid.transports.DittoLanConfig;
import io.ibid.transports.DittoTcpListenConfig;
import io.ibid.transports.DittoTransportConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Interprets a transport configuration, and warns of settings that have no effect. */
final class TransportSettings {
    private static final int RETRY_MS = 5_000;

    /** The warnings that this process has already logged. */
    private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

    private TransportSettings() {}

    /** Returns the addresses to listen on, as {@code host:port}. */
    static List<String> listen(DittoTransportConfig config) {
        DittoTcpListenConfig tcp = config.getListen().getTcp();
        return tcp.isEnabled() ? List.of(tcp.getInterfaceIp() + ":" + tcp.getPort()) : List.of();
    }

    static LanMode lanMode(DittoTransportConfig config) {
        DittoLanConfig lan = config.getPeerToPeer().getLan();
        if (!lan.isEnabled()) {
            return LanMode.OFF;
        }
        return lan.isMdnsEnabled() ? LanMode.MDNS : LanMode.LISTED_PEERS;
    }

    /** Returns the TLS files, or null for plain HTTP. */
    static HttpOptions.@Nullable TlsFiles tlsFiles(DittoHttpListenConfig http) {
        String certificate = http.getTlsCertificatePath();
        String key = http.getTlsKeyPath();
        if (certificate == null && key == null) {
            return null;
        }
        if (certificate == null || key == null) {
            throw new IbidException(
                    ErrorCode.VALIDATION,
                    "cannot listen for HTTPS: listen.http needs both tlsCertificatePath and tlsKeyPath");
        }
        return new HttpOptions.TlsFiles(Path.of(certificate), Path.of(key));
    }

    /**
     * Returns the retry interval for the engine, to which 0 means its built-in backoff. That backoff ends at the
     * default interval.
     */
    static long retryIntervalMs(DittoTransportConfig config) {
        int configured = config.getConnect().getRetryIntervalMs();
        return configured == RETRY_MS ? 0 : Math.max(1, configured);
    }

    /**
     * Warns of enabled radios without a driver. Radios are on by default, so it warns only once, and only if the peer
     * has no other way to reach peers.
     *
     * @param server the URL of the instance's server, or null
     */
    static void warnOfMissingDrivers(DittoTransportConfig config, @Nullable String server, List<RadioStatus> radios) {
        List<RadioStatus> enabled = radios.stream()
                .filter(radio -> radio.state() != RadioStatus.State.DISABLED)
                .toList();
        boolean hasRadio = enabled.stream().anyMatch(radio -> radio.state() != RadioStatus.State.NO_DRIVER);
        if (hasRadio || server != null || lanMode(config) == LanMode.MDNS || !hasNoAddress(config)) {
            return;
        }
        for (RadioStatus radio : enabled) {
            boolean isBluetooth = radio.kind() == RadioKind.BLUETOOTH;
            String setting = isBluetooth ? "peerToPeer.bluetoothLe" : "peerToPeer.wifiAware";
            if (WARNED.add(setting)) {
                SdkLog.LOG.warn(
                        "The setting {} has no effect without a driver. It needs ibid-android and the radio's permissions in the manifest{}",
                        setting,
                        isBluetooth ? ", or ibid-bluez on Linux" : "");
            }
        }
    }

    private static boolean hasNoAddress(DittoTransportConfig config) {
        return config.getConnect().getTcpServers().isEmpty()
                && config.getConnect().getWebsocketUrls().isEmpty()
                && !config.getListen().getTcp().isEnabled()
                && !config.getListen().getHttp().isEnabled();
    }

    static void warnOfInert(DittoConfig.Experimental experimental) {
        warn(!experimental.getSettings().isEmpty(), "DittoConfig.Experimental");
    }

    private static void warn(boolean isSet, String setting) {
        if (isSet && WARNED.add(setting)) {
            SdkLog.LOG.warn("The setting {} has no effect in this version", setting);
        }
    }

    static void warnOfStrangers(DittoConfig.Connect connect) {
        if (connect instanceof DittoConfig.Connect.SmallPeersOnly(String key)
                && key == null
                && WARNED.add("strangers")) {
            SdkLog.LOG.warn(
                    "Peers are not authenticated without a shared key, so they connect on loopback addresses only and are not"
                            + " discovered on the LAN. Create a key with ibid keygen FILE and pass its text to"
                            + " DittoConfig.Builder.smallPeersOnlyConnect, or log in at a server");
        }
    }

    static DittoTransportCondition condition(RuntimeException failure) {
        return failure instanceof IbidException known && known.code() == ErrorCode.TRANSPORT_LISTEN_FAILED
                ? DittoTransportCondition.TcpListenFailure
                : DittoTransportCondition.GenericFailure;
    }
}
