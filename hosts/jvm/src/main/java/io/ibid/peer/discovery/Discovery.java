package io.ibid.peer.discovery;

import io.ibid.runtime.sync.LanStatus;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;

/**
 * A running DNS-SD publisher and browser for the services of type {@link #SERVICE_TYPE}. An implementation follows the
 * network interfaces by itself, as they come, go and change their addresses. A platform with its own service, such as
 * Android's NsdManager, implements this interface. Any thread.
 */
public interface Discovery extends AutoCloseable {
    String SERVICE_TYPE = "_ibid._tcp.local.";

    /** Starts discovery, without waiting for the network. */
    @FunctionalInterface
    interface Platform {
        Discovery start(InterfaceFilter interfaces, Client client) throws IOException;
    }

    /**
     * One DNS-SD service instance.
     *
     * @param name the instance name, without the type
     * @param attributes the contents of the TXT record
     */
    record Service(String name, int port, Map<String, String> attributes) {}

    /** The peer's side of discovery. Its methods do not block, and are called one at a time. */
    interface Client {
        /**
         * Returns a new service to publish on an interface with these addresses. Called again when they change, and
         * after sleep.
         */
        Service describe(List<InetAddress> addresses);

        /**
         * Reports that another peer's service was announced, for the first time or again. Nothing about it is verified.
         *
         * @param network the name of the interface that received the announcement
         * @param attributes may be empty if the service was withdrawn
         * @param ttlMs how long the announcement is valid unless it is repeated; 0 if the service was withdrawn
         */
        void onAnnounced(String network, String name, Map<String, String> attributes, long ttlMs);
    }

    /** Returns the interfaces in use. */
    List<LanStatus.Network> networks();

    /**
     * Sets how often to poll for changed interfaces, if the platform does not report them. A new interval triggers a
     * poll at once.
     */
    default void setPollInterval(long intervalMs) {}

    /** Announces and browses again on every interface, because earlier packets may have been dropped. */
    default void restart() {}

    /** Withdraws the services and stops, without waiting for the network. */
    @Override
    void close();
}
