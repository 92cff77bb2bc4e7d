package io.ibid.transports;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The addresses that a peer connects to, with retries until it succeeds. There are none by default. Not thread-safe; a
 * database keeps its own copy.
 */
public final class DittoConnect {
    private static final int RETRY_MS = 5_000;

    private Set<String> tcpServers = new LinkedHashSet<>();
    private Set<String> websocketUrls = new LinkedHashSet<>();
    private int retryIntervalMs = RETRY_MS;

    /** Returns the modifiable set of peer addresses, as {@code host:port} with an IPv6 host in brackets. */
    public Set<String> tcpServers() {
        return tcpServers;
    }

    /** The same as {@link #tcpServers()}. */
    public Set<String> getTcpServers() {
        return tcpServers;
    }

    /** Replaces the {@code host:port} addresses of the peers to stay connected to. */
    public DittoConnect setTcpServers(String... addresses) {
        return setTcpServers(List.of(addresses));
    }

    /** Replaces the {@code host:port} addresses of the peers to stay connected to. */
    public DittoConnect setTcpServers(Collection<String> addresses) {
        tcpServers = new LinkedHashSet<>(addresses);
        return this;
    }

    /** Adds {@code host:port} addresses of peers to stay connected to. */
    public DittoConnect addTcpServers(String... addresses) {
        return addTcpServers(List.of(addresses));
    }

    /** Adds {@code host:port} addresses of peers to stay connected to. */
    public DittoConnect addTcpServers(Collection<String> addresses) {
        tcpServers.addAll(addresses);
        return this;
    }

    /** Returns the modifiable set of server URLs, as {@code ws(s)://host[:port][/path]}. */
    public Set<String> websocketUrls() {
        return websocketUrls;
    }

    /** The same as {@link #websocketUrls()}. */
    public Set<String> getWebsocketUrls() {
        return websocketUrls;
    }

    /** Replaces the {@code ws} and {@code wss} URLs to stay connected to. */
    public DittoConnect setWebsocketUrls(String... addresses) {
        return setWebsocketUrls(List.of(addresses));
    }

    /** Replaces the {@code ws} and {@code wss} URLs to stay connected to. */
    public DittoConnect setWebsocketUrls(Collection<String> addresses) {
        websocketUrls = new LinkedHashSet<>(addresses);
        return this;
    }

    /** Adds {@code ws} and {@code wss} URLs to stay connected to. */
    public DittoConnect addWebsocketUrls(String... addresses) {
        return addWebsocketUrls(List.of(addresses));
    }

    /** Adds {@code ws} and {@code wss} URLs to stay connected to. */
    public DittoConnect addWebsocketUrls(Collection<String> addresses) {
        websocketUrls.addAll(addresses);
        return this;
    }

    /** Returns the longest delay between two attempts to connect to an address, in milliseconds; 5,000 by default. */
    public int getRetryIntervalMs() {
        return retryIntervalMs;
    }

    /** Sets the delay at which the backoff stops growing. Values below 100 count as 100. */
    public void setRetryIntervalMs(int milliseconds) {
        retryIntervalMs = milliseconds;
    }

    DittoConnect copy() {
        DittoConnect copy = new DittoConnect().setTcpServers(tcpServers).setWebsocketUrls(websocketUrls);
        copy.retryIntervalMs = retryIntervalMs;
        return copy;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DittoConnect that
                && tcpServers.equals(that.tcpServers)
                && websocketUrls.equals(that.websocketUrls)
                && retryIntervalMs == that.retryIntervalMs;
    }

    @Override
    public int hashCode() {
        return Objects.hash(tcpServers, websocketUrls, retryIntervalMs);
    }

    @Override
    public String toString() {
        return "DittoConnect[tcpServers=" + tcpServers + ", websocketUrls=" + websocketUrls + ", retryIntervalMs="
                + retryIntervalMs + "]";
    }

    /** Edits a configuration. Not thread-safe. */
    public static final class Builder {
        private final DittoConnect config;

        /** Creates a builder with the default values. */
        public Builder() {
            this(new DittoConnect());
        }

        Builder(DittoConnect config) {
            this.config = config;
        }

        /** Returns the modifiable set of peer addresses, as {@code host:port} with an IPv6 host in brackets. */
        public Set<String> tcpServers() {
            return config.tcpServers;
        }

        /** The same as {@link #tcpServers()}. */
        public Set<String> getTcpServers() {
            return config.tcpServers;
        }

        /** Replaces the {@code host:port} addresses of the peers to stay connected to. */
        public Builder setTcpServers(String... addresses) {
            return setTcpServers(List.of(addresses));
        }

        /** Replaces the {@code host:port} addresses of the peers to stay connected to. */
        public Builder setTcpServers(Collection<String> addresses) {
            config.tcpServers = new LinkedHashSet<>(addresses);
            return this;
        }

        /** Adds {@code host:port} addresses of peers to stay connected to. */
        public Builder addTcpServers(String... addresses) {
            return addTcpServers(List.of(addresses));
        }

        /** Adds {@code host:port} addresses of peers to stay connected to. */
        public Builder addTcpServers(Collection<String> addresses) {
            config.tcpServers.addAll(addresses);
            return this;
        }

        /** Returns the modifiable set of server URLs, as {@code ws(s)://host[:port][/path]}. */
        public Set<String> websocketUrls() {
            return config.websocketUrls;
        }

        /** The same as {@link #websocketUrls()}. */
        public Set<String> getWebsocketUrls() {
            return config.websocketUrls;
        }

        /** Replaces the {@code ws} and {@code wss} URLs to stay connected to. */
        public Builder setWebsocketUrls(String... addresses) {
            return setWebsocketUrls(List.of(addresses));
        }

        /** Replaces the {@code ws} and {@code wss} URLs to stay connected to. */
        public Builder setWebsocketUrls(Collection<String> addresses) {
            config.websocketUrls = new LinkedHashSet<>(addresses);
            return this;
        }

        /** Adds {@code ws} and {@code wss} URLs to stay connected to. */
        public Builder addWebsocketUrls(String... addresses) {
            return addWebsocketUrls(List.of(addresses));
        }

        /** Adds {@code ws} and {@code wss} URLs to stay connected to. */
        public Builder addWebsocketUrls(Collection<String> addresses) {
            config.websocketUrls.addAll(addresses);
            return this;
        }

        /** Sets the longest delay between two attempts to connect to an address, in milliseconds; 5,000 by default. */
        public Builder retryIntervalMs(int milliseconds) {
            config.setRetryIntervalMs(milliseconds);
            return this;
        }

        /** Returns a configuration with the values that were set so far. */
        public DittoConnect build() {
            return config.copy();
        }
    }
}
