package io.ibid.transports;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the HTTP listener, which needs the server library on the class path. By default it is disabled, and
 * binds port 80 on all addresses. Not thread-safe; a database keeps its own copy.
 */
public final class DittoHttpListenConfig {
    private boolean enabled;
    private String interfaceIp = "[::]";
    private int port = 80;
    private boolean websocketSync;
    private @Nullable String tlsKeyPath;
    private @Nullable String tlsCertificatePath;
    private @Nullable String staticContentPath;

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

    /** Returns whether peers may sync over WebSocket on this port; false by default. */
    public boolean isWebsocketSync() {
        return websocketSync;
    }

    /** Sets {@link #isWebsocketSync()}. */
    public void setWebsocketSync(boolean websocketSync) {
        this.websocketSync = websocketSync;
    }

    /** Returns the PEM file of the private key, which must have no passphrase; null by default. */
    public @Nullable String getTlsKeyPath() {
        return tlsKeyPath;
    }

    /** Sets {@link #getTlsKeyPath()}. */
    public void setTlsKeyPath(@Nullable String tlsKeyPath) {
        this.tlsKeyPath = tlsKeyPath;
    }

    /**
     * Returns the PEM file of the certificate chain, which is reloaded when it changes. Null, the default, means plain
     * HTTP on loopback addresses only.
     */
    public @Nullable String getTlsCertificatePath() {
        return tlsCertificatePath;
    }

    /** Sets {@link #getTlsCertificatePath()}. */
    public void setTlsCertificatePath(@Nullable String tlsCertificatePath) {
        this.tlsCertificatePath = tlsCertificatePath;
    }

    /** Returns the folder whose files are served to every client, without authentication; null by default. */
    public @Nullable String getStaticContentPath() {
        return staticContentPath;
    }

    /** Sets {@link #getStaticContentPath()}. */
    public void setStaticContentPath(@Nullable String staticContentPath) {
        this.staticContentPath = staticContentPath;
    }

    DittoHttpListenConfig copy() {
        DittoHttpListenConfig copy = new DittoHttpListenConfig();
        copy.enabled = enabled;
        copy.interfaceIp = interfaceIp;
        copy.port = port;
        copy.websocketSync = websocketSync;
        copy.tlsKeyPath = tlsKeyPath;
        copy.tlsCertificatePath = tlsCertificatePath;
        copy.staticContentPath = staticContentPath;
        return copy;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DittoHttpListenConfig that
                && enabled == that.enabled
                && interfaceIp.equals(that.interfaceIp)
                && port == that.port
                && websocketSync == that.websocketSync
                && Objects.equals(tlsKeyPath, that.tlsKeyPath)
                && Objects.equals(tlsCertificatePath, that.tlsCertificatePath)
                && Objects.equals(staticContentPath, that.staticContentPath);
    }

    @Override
    public int hashCode() {
        return Objects.hash(
                enabled, interfaceIp, port, websocketSync, tlsKeyPath, tlsCertificatePath, staticContentPath);
    }

    @Override
    public String toString() {
        return "DittoHttpListenConfig[enabled=" + enabled + ", interfaceIp=" + interfaceIp + ", port=" + port
                + ", websocketSync=" + websocketSync + ", tlsKeyPath=" + tlsKeyPath + ", tlsCertificatePath="
                + tlsCertificatePath + ", staticContentPath=" + staticContentPath + "]";
    }

    /** Edits a configuration. Not thread-safe. */
    public static final class Builder {
        private final DittoHttpListenConfig config;

        /** Creates a builder with the default values. */
        public Builder() {
            this(new DittoHttpListenConfig());
        }

        Builder(DittoHttpListenConfig config) {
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

        /** Returns whether peers may sync over WebSocket on this port; false by default. */
        public boolean isWebsocketSync() {
            return config.websocketSync;
        }

        /** Sets {@link #isWebsocketSync()}. */
        public void setWebsocketSync(boolean websocketSync) {
            config.setWebsocketSync(websocketSync);
        }

        /** Sets {@link #isWebsocketSync()}. */
        public Builder websocketSync(boolean websocketSync) {
            setWebsocketSync(websocketSync);
            return this;
        }

        /** Returns the PEM file of the private key, which must have no passphrase; null by default. */
        public @Nullable String getTlsKeyPath() {
            return config.tlsKeyPath;
        }

        /** Sets {@link #getTlsKeyPath()}. */
        public void setTlsKeyPath(@Nullable String tlsKeyPath) {
            config.setTlsKeyPath(tlsKeyPath);
        }

        /** Sets {@link #getTlsKeyPath()}. */
        public Builder tlsKeyPath(@Nullable String tlsKeyPath) {
            setTlsKeyPath(tlsKeyPath);
            return this;
        }

        /** Returns the PEM file of the certificate chain, which is reloaded when it changes; null by default. */
        public @Nullable String getTlsCertificatePath() {
            return config.tlsCertificatePath;
        }

        /** Sets {@link #getTlsCertificatePath()}. */
        public void setTlsCertificatePath(@Nullable String tlsCertificatePath) {
            config.setTlsCertificatePath(tlsCertificatePath);
        }

        /** Sets {@link #getTlsCertificatePath()}. */
        public Builder tlsCertificatePath(@Nullable String tlsCertificatePath) {
            setTlsCertificatePath(tlsCertificatePath);
            return this;
        }

        /** Returns the folder whose files are served to every client, without authentication; null by default. */
        public @Nullable String getStaticContentPath() {
            return config.staticContentPath;
        }

        /** Sets {@link #getStaticContentPath()}. */
        public void setStaticContentPath(@Nullable String staticContentPath) {
            config.setStaticContentPath(staticContentPath);
        }

        /** Sets {@link #getStaticContentPath()}. */
        public Builder staticContentPath(@Nullable String staticContentPath) {
            setStaticContentPath(staticContentPath);
            return this;
        }

        /** Returns a configuration with the values that were set so far. */
        public DittoHttpListenConfig build() {
            return config.copy();
        }
    }
}
