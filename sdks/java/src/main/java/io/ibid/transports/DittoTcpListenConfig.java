package io.ibid.transports;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the TCP listener for other peers. By default it is disabled, and binds port 4040 on all addresses.
 * Not thread-safe; a database keeps its own copy.
 */
public final class DittoTcpListenConfig {
    private boolean enabled;
    private String interfaceIp = "[::]";
    private int port = 4040;

    /** Returns whether the listener is enabled; false by default. */
    public boolean isEnabled() {
        return enabled;
    }

    /** Sets {@link #isEnabled()}. */
    public void setEnabled(boolean enabled) {
        this.enabled = enabled;
    }

    /** Returns the address to bind. An IPv6 address is in brackets. */
    public String getInterfaceIp() {
        return interfaceIp;
    }

    /** Sets {@link #getInterfaceIp()}. */
    public void setInterfaceIp(String interfaceIp) {
        this.interfaceIp = Objects.requireNonNull(interfaceIp, "interfaceIp");
    }

    /** Returns the port to bind. 0 means any free port. */
    public int getPort() {
        return port;
    }

    /** Sets {@link #getPort()}. */
    public void setPort(int port) {
        this.port = port;
    }

    DittoTcpListenConfig copy() {
        DittoTcpListenConfig copy = new DittoTcpListenConfig();
        copy.enabled = enabled;
        copy.interfaceIp = interfaceIp;
        copy.port = port;
        return copy;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DittoTcpListenConfig that
                && enabled == that.enabled
                && interfaceIp.equals(that.interfaceIp)
                && port == that.port;
    }

    @Override
    public int hashCode() {
        return Objects.hash(enabled, interfaceIp, port);
    }

    @Override
    public String toString() {
        return "DittoTcpListenConfig[enabled=" + enabled + ", interfaceIp=" + interfaceIp + ", port=" + port + "]";
    }

    /** Edits a configuration. Not thread-safe. */
    public static final class Builder {
        private final DittoTcpListenConfig config;

        /** Creates a builder with the default values. */
        public Builder() {
            this(new DittoTcpListenConfig());
        }

        Builder(DittoTcpListenConfig config) {
            this.config = config;
        }

        /** Returns whether the listener is enabled; false by default. */
        public boolean isEnabled() {
            return config.enabled;
        }

        /** Sets {@link #isEnabled()}. */
        public void setEnabled(boolean enabled) {
            config.setEnabled(enabled);
        }

        /** Sets {@link #isEnabled()}. */
        public Builder isEnabled(boolean enabled) {
            setEnabled(enabled);
            return this;
        }

        /** Returns the address to bind. An IPv6 address is in brackets. */
        public String getInterfaceIp() {
            return config.interfaceIp;
        }

        /** Sets {@link #getInterfaceIp()}. */
        public void setInterfaceIp(String interfaceIp) {
            config.setInterfaceIp(interfaceIp);
        }

        /** Sets {@link #getInterfaceIp()}. */
        public Builder interfaceIp(String interfaceIp) {
            setInterfaceIp(interfaceIp);
            return this;
        }

        /** Returns the port to bind. 0 means any free port. */
        public int getPort() {
            return config.port;
        }

        /** Sets {@link #getPort()}. */
        public void setPort(int port) {
            config.setPort(port);
        }

        /** Sets {@link #getPort()}. */
        public Builder port(int port) {
            setPort(port);
            return this;
        }

        /** Returns a configuration with the values that were set so far. */
        public DittoTcpListenConfig build() {
            return config.copy();
        }
    }
}
