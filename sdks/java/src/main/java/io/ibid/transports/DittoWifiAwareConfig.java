package io.ibid.transports;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The settings of Wi-Fi Aware, on Android. On other platforms the transport reports the condition {@code WifiDisabled}.
 * Not thread-safe; a database keeps its own copy.
 */
public final class DittoWifiAwareConfig {
    private boolean enabled;

    /** Returns whether Wi-Fi Aware is enabled; false by default. */
    public boolean isEnabled() {
        return enabled;
    }

    /** Sets {@link #isEnabled()}. */
    public void setEnabled(boolean enabled) {
        this.enabled = enabled;
    }

    DittoWifiAwareConfig copy() {
        DittoWifiAwareConfig copy = new DittoWifiAwareConfig();
        copy.enabled = enabled;
        return copy;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DittoWifiAwareConfig that && enabled == that.enabled;
    }

    @Override
    public int hashCode() {
        return Objects.hash(enabled);
    }

    @Override
    public String toString() {
        return "DittoWifiAwareConfig[enabled=" + enabled + "]";
    }

    /** Edits a configuration. Not thread-safe. */
    public static final class Builder {
        private final DittoWifiAwareConfig config;

        /** Creates a builder with the default values. */
        public Builder() {
            this(new DittoWifiAwareConfig());
        }

        Builder(DittoWifiAwareConfig config) {
            this.config = config;
        }

        /** Returns whether Wi-Fi Aware is enabled; false by default. */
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

        /** Returns a configuration with the values that were set so far. */
        public DittoWifiAwareConfig build() {
            return config.copy();
        }
    }
}
