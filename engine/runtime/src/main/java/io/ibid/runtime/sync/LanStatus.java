package io.ibid.runtime.sync;

import io.ibid.core.value.Value;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The state of discovery on the local network, with the peers that it hears.
 *
 * @param error the cause of {@link State#FAILED}
 * @param port the TCP port for discovered peers; 0 while none is open
 */
public record LanStatus(State state, @Nullable String error, int port, List<Network> networks, Census census) {

    public enum State {
        /** Sync is not active. */
        STOPPED,
        /** The application has not asked for mDNS, or has turned it off. */
        DISABLED,
        /** The peer has neither a shared key nor a valid certificate. */
        NO_CREDENTIAL,
        /** No network interface is up and allowed by the filter of interfaces. */
        NO_INTERFACE,
        /** The TCP port cannot be opened, or no interface can multicast. */
        FAILED,
        ON
    }

    /**
     * The announcements that are valid now. Only neighbours are dialled.
     *
     * @param neighbours peers with this peer's credential, database and sync group
     * @param otherSyncGroups the sync groups of peers with this peer's credential and database, apart from its own, in
     *     ascending order
     * @param otherDatabases announcements with this peer's shared key, for another database
     * @param otherCredentials announcements with another shared key, or with a certificate from another server or
     *     database. Their database is hidden from this peer.
     */
    public record Census(int neighbours, List<Long> otherSyncGroups, int otherDatabases, int otherCredentials) {
        public static final Census EMPTY = new Census(0, List.of(), 0, 0);
    }

    /**
     * The state of discovery on one network interface.
     *
     * @param addresses the addresses that this peer announces there
     * @param hearsItself whether this peer has received its own announcement; if not, a firewall on this machine drops
     *     multicast
     * @param error why multicast cannot be sent or received there; null if it can
     */
    public record Network(
            String name,
            boolean isLoopback,
            List<String> addresses,
            boolean hearsItself,
            @Nullable String error) {}

    /** Returns the status of a peer that has no port open for discovered peers. */
    public static LanStatus inactive(State state) {
        return new LanStatus(state, null, 0, List.of(), Census.EMPTY);
    }

    /**
     * Returns the status of running discovery. Loopback works almost always, so its success counts only when there is
     * no other interface.
     */
    public static LanStatus of(int port, List<Network> networks, Census census) {
        if (networks.isEmpty()) {
            return new LanStatus(State.NO_INTERFACE, null, port, networks, census);
        }
        List<Network> decisive = decisive(networks);
        if (decisive.stream().anyMatch(network -> network.error() == null)) {
            return new LanStatus(State.ON, null, port, networks, census);
        }
        Network failed = decisive.getFirst();
        return new LanStatus(State.FAILED, failed.name() + ": " + failed.error(), port, networks, census);
    }

    /** Returns the interfaces that lead to other devices, or loopback if there are none. */
    public static List<Network> decisive(List<Network> networks) {
        List<Network> external =
                networks.stream().filter(network -> !network.isLoopback()).toList();
        return external.isEmpty() ? networks : external;
    }

    /** Returns the value of the row {@code lan} in {@code system:transports_info}. */
    public Value.Struct toValue() {
        return Value.Struct.builder()
                .put("state", Value.of(state.name().toLowerCase(Locale.ROOT)))
                .put("error", textOrNull(error))
                .put("port", Value.of(port))
                .put(
                        "interfaces",
                        new Value.Array(
                                networks.stream().map(LanStatus::toValue).toList()))
                .put("neighbours", Value.of(census.neighbours()))
                .put(
                        "other_sync_groups",
                        new Value.Array(census.otherSyncGroups().stream()
                                .<Value>map(Value::of)
                                .toList()))
                .put("other_databases", Value.of(census.otherDatabases()))
                .put("other_credentials", Value.of(census.otherCredentials()))
                .build();
    }

    private static Value toValue(Network network) {
        return Value.Struct.builder()
                .put("name", Value.of(network.name()))
                .put(
                        "addresses",
                        new Value.Array(network.addresses().stream()
                                .<Value>map(Value::of)
                                .toList()))
                .put("hears_itself", Value.of(network.hearsItself()))
                .put("error", textOrNull(network.error()))
                .build();
    }

    private static Value textOrNull(@Nullable String text) {
        return text == null ? Value.NULL : Value.of(text);
    }
}
