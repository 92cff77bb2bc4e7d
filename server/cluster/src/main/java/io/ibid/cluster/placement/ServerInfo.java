package io.ibid.cluster.placement;

import io.ibid.core.value.Value;
import io.ibid.runtime.version.Release;
import java.util.Optional;

/**
 * A running server of the cluster.
 *
 * @param address {@code HOST:PORT} of its internal port, which identifies it in claims
 * @param url of its HTTP API
 * @param database the id of the database of requests that name none
 */
public record ServerInfo(String name, String address, String url, String database, String version) {
    /** Returns the cause and the remedy if this build cannot share a cluster with the server. */
    public Optional<String> unsupportedRelease() {
        return Release.isSupported(version)
                ? Optional.empty()
                : Optional.of("The server " + name + " of this cluster runs a release before 0.6.0."
                        + " Upgrade it to 0.6.0 first, or stop all servers and start them with this release");
    }

    public Value.Struct toValue() {
        return Value.Struct.builder()
                .put("name", Value.of(name))
                .put("address", Value.of(address))
                .put("url", Value.of(url))
                .put("database", Value.of(database))
                .put("version", Value.of(version))
                .build();
    }

    static ServerInfo of(Value value) {
        Value.Struct map = (Value.Struct) value;
        return new ServerInfo(
                text(map, "name"), text(map, "address"), text(map, "url"), text(map, "database"), text(map, "version"));
    }

    private static String text(Value.Struct map, String name) {
        return ((Value.Text) map.get(name)).value();
    }
}
