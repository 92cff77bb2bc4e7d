package io.ibid.runtime.sync;

import io.ibid.runtime.radio.RadioKind;
import java.util.List;
import java.util.Map;

/** The listeners, discovery and radios of a host, as the calls control them. {@link SyncState} reports their state. */
public interface Transports {
    /**
     * The transports that should run.
     *
     * @param isActive whether sync is active. Nothing runs otherwise
     * @param listen the addresses to accept remote peers on, as {@code host:port}
     * @param usesMdns whether peers are discovered on the local network
     */
    record Plan(boolean isActive, List<String> listen, boolean usesMdns, List<RadioKind> radios, long syncGroup) {}

    /**
     * The outcome of a plan, by the addresses of {@link Plan#listen}.
     *
     * @param bound the address of each open port, with the number that was chosen where the plan has 0
     */
    record Ports(Map<String, String> bound, Map<String, RuntimeException> failures) {}

    /**
     * Starts and stops transports until they match the plan and the system parameters. The transports that stay are not
     * disturbed. This method blocks, so it runs off the loop, one call at a time.
     */
    Ports apply(Plan plan);

    /**
     * Returns the address of a remote peer as it is dialled. Any thread.
     *
     * @throws IbidException {@code validation/invalid} unless it is {@code host:port}
     */
    String checkedAddress(String address);

    /** Announces this peer again, because the network has changed. This method blocks, so it runs off the loop. */
    void restartDiscovery();
}
