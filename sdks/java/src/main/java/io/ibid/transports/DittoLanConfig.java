package io.ibid.transports;

import io.ibid.core.env.Logs;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The settings for discovering peers of the same database and sync group on the local network. Discovery needs a shared
 * key or a login. Not thread-safe; a database keeps its own copy.
 */
public final class DittoLanConfig {
    private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();

    private boolean enabled;
    private boolean mdnsEnabled = true;
    private boolean multicastEnabled = true;

    /**
     * Returns whether LAN discovery is enabled. It is false in a new configuration, and true in the one that a database
     * starts with.
     */
    public boolean isEnabled() {
        return enabled;
    }

    /** Sets {@link #isEnabled()}. */
    public void setEnabled(boolean enabled) {
        this.enabled = enabled;
    }

    /**
     * Returns whether peers are discovered by mDNS; true by default. Without mDNS, only the peers in
     * {@code transports_discovered_peers} are found.
     */
    public boolean isMdnsEnabled() {
        return mdnsEnabled;
    }

    /** Sets {@link #isMdnsEnabled()}. */
    public void setMdnsEnabled(boolean mdnsEnabled) {
        this.mdnsEnabled = mdnsEnabled;
    }

    /** Selects Ditto's former UDP multicast transport, which Ibid does not have. It does not affect mDNS. */
    @Deprecated
    public boolean isMulticastEnabled() {
        return multicastEnabled;
    }

    /** Sets {@link #isMulticastEnabled()}. The first call in a process logs that the setting has no effect. */
    @Deprecated
    public void setMulticastEnabled(boolean multicastEnabled) {
        if (HAS_WARNED.compareAndSet(false, true)) {
            Logs.of("io.ibid.sdk")
                    .warn(
                            "The setting peerToPeer.lan.multicastEnabled has no effect in this version; mdnsEnabled decides whether this peer multicasts");
        }
        this.multicastEnabled = multicastEnabled;
    }

    DittoLanConfig copy() {
        DittoLanConfig copy = new DittoLanConfig();
        copy.enabled = enabled;
        copy.mdnsEnabled = mdnsEnabled;
        copy.multicastEnabled = multicastEnabled;
        return copy;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DittoLanConfig that
                && enabled == that.enabled
                && mdnsEnabled == that.mdnsEnabled
                && multicastEnabled == that.multicastEnabled;
    }

    @Override
    public int hashCode() {
        return Objects.hash(enabled, mdnsEnabled, multicastEnabled);
    }

    @Override
    public String toString() {
        return "DittoLanConfig[enabled=" + enabled + ", mdnsEnabled=" + mdnsEnabled + ", multicastEnabled="
                + multicastEnabled + "]";
    }

    /** Edits a configuration. Not thread-safe. */
    public static final class Builder {
        private final DittoLanConfig config;

        /** Creates a builder with the default values. */
        public Builder() {
            this(new DittoLanConfig());
        }

        Builder(DittoLanConfig config) {
            this.config = config;
        }

        /**
         * Returns whether LAN discovery is enabled. It is false in a new configuration, and true in the one that a
         * database starts with.
         */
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

        /**
         * Returns whether peers are discovered by mDNS; true by default. Without mDNS, only the peers in
         * {@code transports_discovered_peers} are found.
         */
        public boolean isMdnsEnabled() {
            return config.mdnsEnabled;
        }

        /** Sets {@link #isMdnsEnabled()}. */
        public void setMdnsEnabled(boolean mdnsEnabled) {
            config.setMdnsEnabled(mdnsEnabled);
        }

        /** Sets {@link #isMdnsEnabled()}. */
        public Builder mdnsEnabled(boolean mdnsEnabled) {
            setMdnsEnabled(mdnsEnabled);
            return this;
        }

        /** Selects Ditto's former UDP multicast transport, which Ibid does not have. It does not affect mDNS. */
        @Deprecated
        public boolean isMulticastEnabled() {
            return config.multicastEnabled;
        }

        /** Sets {@link #isMulticastEnabled()}. */
        @Deprecated
        public void setMulticastEnabled(boolean multicastEnabled) {
            config.setMulticastEnabled(multicastEnabled);
        }

        /** Sets {@link #isMulticastEnabled()}. */
        @Deprecated
        public Builder multicastEnabled(boolean multicastEnabled) {
            setMulticastEnabled(multicastEnabled);
            return this;
        }

        /** Returns a configuration with the values that were set so far. */
        public DittoLanConfig build() {
            return config.copy();
        }
    }
}
