package io.ibid;

import io.ibid.peer.sdk.PublicRadio;
import io.ibid.runtime.radio.Radio;
import io.ibid.runtime.sync.TransportConditions;
import io.ibid.runtime.sync.TransportConfig;
import io.ibid.transports.DittoBluetoothLeConfig;
import io.ibid.transports.DittoConnect;
import io.ibid.transports.DittoHttpListenConfig;
import io.ibid.transports.DittoPeerToPeer;
import io.ibid.transports.DittoRadio;
import io.ibid.transports.DittoTcpListenConfig;
import io.ibid.transports.DittoTransportConfig;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts between the transport types of the API and those of the runtime. */
final class TransportConfigs {
    private TransportConfigs() {}

    static TransportConfig of(DittoTransportConfig config) {
        DittoPeerToPeer mesh = config.getPeerToPeer();
        DittoConnect connect = config.getConnect();
        DittoTcpListenConfig tcp = config.getListen().getTcp();
        return new TransportConfig(
                new TransportConfig.PeerToPeer(
                        mesh.getLan().isEnabled(),
                        mesh.getLan().isMdnsEnabled(),
                        bluetooth(mesh.getBluetoothLe()),
                        mesh.getWifiAware().isEnabled()),
                new TransportConfig.Connect(
                        List.copyOf(connect.getTcpServers()),
                        List.copyOf(connect.getWebsocketUrls()),
                        connect.getRetryIntervalMs()),
                tcp.isEnabled() ? new TransportConfig.Tcp(tcp.getInterfaceIp(), tcp.getPort()) : null,
                http(config.getListen().getHttp()),
                config.getGlobal().getSyncGroup(),
                config.getGlobal().getRoutingHint());
    }

    private static Radio.@Nullable Settings bluetooth(DittoBluetoothLeConfig config) {
        return config.isEnabled()
                ? PublicRadio.adapt(new DittoRadio.Settings(
                        config.getAdvertisementPower(), config.getAdvertisementInterval(), config.getMtuRequest()))
                : null;
    }

    private static TransportConfig.@Nullable Http http(DittoHttpListenConfig config) {
        return config.isEnabled()
                ? new TransportConfig.Http(
                        config.getInterfaceIp(),
                        config.getPort(),
                        config.isWebsocketSync(),
                        config.getTlsCertificatePath(),
                        config.getTlsKeyPath(),
                        config.getStaticContentPath())
                : null;
    }

    static DittoTransportConditionEvent event(
            TransportConditions.Source source, TransportConditions.Condition condition) {
        return new DittoTransportConditionEvent(
                DittoConditionSource.valueOf(source.name()), DittoTransportCondition.valueOf(condition.name()));
    }
}
