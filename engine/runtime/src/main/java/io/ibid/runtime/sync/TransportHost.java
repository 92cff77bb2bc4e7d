package io.ibid.runtime.sync;

import io.ibid.runtime.link.ServerAddress;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The ports, discovery and radios of a host, as {@link SyncLifecycle} controls them. A host that has none uses
 * {@link DialOnlyTransports}. The methods below {@link #run} may block, and are called only from its work.
 */
public interface TransportHost {
    /** Returns whether the host can listen, and dial by TCP. */
    boolean hasPorts();

    /** Begins to pass the states of discovery and the radios to the conditions, on the loop. Any thread. */
    default void reportTo(TransportConditions conditions) {}

    /**
     * Runs work where it may block, and then passes its failure or null to {@code done} on the loop. Both may happen
     * before this method returns. The next work begins only after that. Loop only.
     */
    void run(Runnable work, Consumer<@Nullable Throwable> done);

    /** Throws {@code transport/tls-required} if the host can tell before a dial that a login would travel in the clear. */
    default void requireSafe(ServerAddress server) {}

    /** Applies the sync group and {@code peerToPeer}, which take effect while sync is active. */
    void configureDiscovery(TransportConfig config);

    /** Opens or replaces the HTTP listener, unless it has these settings already. Null closes it. */
    void serve(TransportConfig.@Nullable Http http);

    /**
     * Opens the TCP ports, passes the addresses to {@link Dialling#dial}, and starts discovery and the radios. If it
     * throws, it has done none of this.
     */
    void start(List<String> listen, List<String> dialled);

    /**
     * Switches to other ports and addresses, without disturbing those that stay.
     *
     * @param failed receives the error of each one that cannot be used
     */
    void change(List<String> listen, List<String> dialled, Consumer<RuntimeException> failed);

    /** Undoes {@link #start}. Idempotent. */
    void stop();

    /** Calls {@link Dialling#reconnect}, and restarts discovery. */
    void reconnect();

    /** Applies changed system parameters to the sessions, discovery and the radios. */
    void applyParameters();
}
