package io.ibid.runtime.calls;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.runtime.logging.Excerpt;
import io.ibid.runtime.radio.Radio;
import io.ibid.runtime.sync.TransportConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A valid transport configuration of the calls.
 *
 * @param fields all of its fields, as clients see them
 */
public record TransportFields(Value.Struct fields, TransportConfig config) {
    private static final int PORT_MAX = 0xffff;
    private static final long SYNC_GROUP_MAX = 0xffff_ffffL;

    /** Every field with its default, which also gives its type. A null stands for an optional string. */
    private static final Value.Struct DEFAULTS = (Value.Struct) Json.parse("""
            {"peerToPeer": {
               "bluetoothLe": {"enabled": false, "advertisementPower": "Medium", "advertisementInterval": "High", "mtuRequest": 517},
               "lan": {"enabled": false, "mdnsEnabled": true, "multicastEnabled": true},
               "awdl": {"enabled": false},
               "wifiAware": {"enabled": false}},
             "connect": {"tcpServers": [], "websocketUrls": [], "retryIntervalMs": 5000},
             "listen": {
               "tcp": {"enabled": false, "interfaceIp": "[::]", "port": 4040},
               "http": {"enabled": false, "interfaceIp": "[::]", "port": 80, "websocketSync": false,
                        "tlsKeyPath": null, "tlsCertificatePath": null, "staticContentPath": null}},
             "global": {"syncGroup": 0, "routingHint": 0}}""");

    /** Returns the configuration that a database starts with, in which all transports that discover peers are on. */
    static TransportFields standard() {
        Value.Struct enabled = Value.Struct.EMPTY.with("enabled", Value.TRUE);
        Value.Struct.Builder all = Value.Struct.builder();
        List.of("bluetoothLe", "lan", "awdl", "wifiAware").forEach(transport -> all.put(transport, enabled));
        return of(Value.Struct.EMPTY.with("peerToPeer", all.build()));
    }

    /** Fills in the absent fields, or throws {@code validation/invalid}. */
    public static TransportFields of(Value.Struct given) {
        Value.Struct fields = withDefaults(given, DEFAULTS, "");
        Fields all = () -> fields;
        Fields listen = part(all, "listen");
        Fields global = part(all, "global");
        return new TransportFields(
                fields,
                new TransportConfig(
                        peerToPeer(part(all, "peerToPeer")),
                        connect(part(all, "connect")),
                        tcp(part(listen, "tcp")),
                        http(part(listen, "http")),
                        global.integer("syncGroup", 0, SYNC_GROUP_MAX),
                        global.integer("routingHint", 0, Long.MAX_VALUE)));
    }

    private static Value.Struct withDefaults(Value.Struct given, Value.Struct defaults, String prefix) {
        Value.Struct merged = defaults;
        for (int i = 0; i < given.size(); i++) {
            String name = given.name(i);
            if (defaults.indexOf(name) < 0) {
                throw new IbidException(
                        ErrorCode.VALIDATION, "The transport configuration has no field " + Excerpt.of(prefix + name));
            }
            if (!(given.value(i) instanceof Value.Null)) {
                merged = merged.with(name, checked(given.value(i), defaults.get(name), prefix + name));
            }
        }
        return merged;
    }

    private static Value checked(Value value, Value standard, String path) {
        Fields field = () -> Value.Struct.EMPTY.with(path, value);
        return switch (standard) {
            case Value.Struct defaults -> withDefaults(field.struct(path), defaults, path + ".");
            case Value.Bool ignored -> Value.of(field.flag(path));
            case Value.Int ignored -> Value.of(field.integer(path));
            case Value.Array ignored ->
                new Value.Array(field.texts(path).stream()
                        .distinct()
                        .<Value>map(Value::of)
                        .toList());
            default -> Value.of(field.text(path));
        };
    }

    private static Fields part(Fields parent, String name) {
        return () -> parent.struct(name);
    }

    /** Returns the names of the settings that have no effect, although the application seems to rely on them. */
    List<String> inertSettings() {
        List<String> inert = new ArrayList<>();
        Fields mesh = part(() -> fields, "peerToPeer");
        Fields lan = part(mesh, "lan");
        if (lan.flag("enabled") && lan.flag("multicastEnabled") != lan.flag("mdnsEnabled")) {
            inert.add("peerToPeer.lan.multicastEnabled");
        }
        // AWDL is on by default, so its absence matters only to an application that has turned the others off.
        if (part(mesh, "awdl").flag("enabled")
                && Stream.of("bluetoothLe", "lan", "wifiAware")
                        .noneMatch(transport -> part(mesh, transport).flag("enabled"))) {
            inert.add("peerToPeer.awdl");
        }
        return inert;
    }

    private static TransportConfig.PeerToPeer peerToPeer(Fields mesh) {
        Fields lan = part(mesh, "lan");
        Fields bluetooth = part(mesh, "bluetoothLe");
        Radio.Settings radio = new Radio.Settings(
                bluetooth.choice("advertisementPower", Radio.Power.values()),
                bluetooth.choice("advertisementInterval", Radio.Frequency.values()),
                (int) bluetooth.integer("mtuRequest", Radio.Settings.MTU_MIN, Radio.Settings.MTU_MAX));
        return new TransportConfig.PeerToPeer(
                lan.flag("enabled"),
                lan.flag("mdnsEnabled"),
                bluetooth.flag("enabled") ? radio : null,
                part(mesh, "wifiAware").flag("enabled"));
    }

    private static TransportConfig.Connect connect(Fields connect) {
        return new TransportConfig.Connect(
                connect.texts("tcpServers"),
                connect.texts("websocketUrls"),
                connect.integer("retryIntervalMs", 0, Integer.MAX_VALUE));
    }

    private static TransportConfig.@Nullable Tcp tcp(Fields tcp) {
        int port = (int) tcp.integer("port", 0, PORT_MAX);
        return tcp.flag("enabled") ? new TransportConfig.Tcp(tcp.text("interfaceIp"), port) : null;
    }

    private static TransportConfig.@Nullable Http http(Fields http) {
        int port = (int) http.integer("port", 0, PORT_MAX);
        return http.flag("enabled")
                ? new TransportConfig.Http(
                        http.text("interfaceIp"),
                        port,
                        http.flag("websocketSync"),
                        http.optionalText("tlsCertificatePath"),
                        http.optionalText("tlsKeyPath"),
                        http.optionalText("staticContentPath"))
                : null;
    }
}
