package io.ibid.transports;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The settings of Bluetooth LE. Without a {@link DittoRadio} driver, the transport reports the condition
 * {@code NoBleHardware}. Not thread-safe; a database keeps its own copy.
 */
public final class DittoBluetoothLeConfig {
    private boolean enabled;
    private DittoRadio.Settings settings = DittoRadio.Settings.DEFAULT;

    /** Returns whether Bluetooth LE is enabled; false by default. */
    public boolean isEnabled() {
        return enabled;
    }

    /** Sets {@link #isEnabled()}. */
    public void setEnabled(boolean enabled) {
        this.enabled = enabled;
    }

    /** Returns the transmit power of advertisements; {@code MEDIUM} by default. */
    public DittoAdvertisementPower getAdvertisementPower() {
        return settings.advertisementPower();
    }

    /** Sets {@link #getAdvertisementPower()}. */
    public void setAdvertisementPower(DittoAdvertisementPower advertisementPower) {
        settings = new DittoRadio.Settings(advertisementPower, settings.advertisementInterval(), settings.mtuRequest());
    }

    /** Returns the frequency of advertisements; {@code HIGH} by default. */
    public DittoAdvertisementFrequency getAdvertisementInterval() {
        return settings.advertisementInterval();
    }

    /** Sets {@link #getAdvertisementInterval()}. */
    public void setAdvertisementInterval(DittoAdvertisementFrequency advertisementInterval) {
        settings = new DittoRadio.Settings(settings.advertisementPower(), advertisementInterval, settings.mtuRequest());
    }

    /** Returns the MTU that Android requests on a GATT connection: from 23 to 517, and 517 by default. */
    public int getMtuRequest() {
        return settings.mtuRequest();
    }

    /** Sets {@link #getMtuRequest()}. */
    public void setMtuRequest(int mtuRequest) {
        settings = new DittoRadio.Settings(settings.advertisementPower(), settings.advertisementInterval(), mtuRequest);
    }

    DittoBluetoothLeConfig copy() {
        DittoBluetoothLeConfig copy = new DittoBluetoothLeConfig();
        copy.enabled = enabled;
        copy.settings = settings;
        return copy;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DittoBluetoothLeConfig that
                && enabled == that.enabled
                && settings.equals(that.settings);
    }

    @Override
    public int hashCode() {
        return Objects.hash(enabled, settings);
    }

    @Override
    public String toString() {
        return "DittoBluetoothLeConfig[enabled=" + enabled + ", " + settings + "]";
    }

    /** Edits a configuration. Not thread-safe. */
    public static final class Builder {
        private final DittoBluetoothLeConfig config;

        /** Creates a builder with the default values. */
        public Builder() {
            this(new DittoBluetoothLeConfig());
        }

        Builder(DittoBluetoothLeConfig config) {
            this.config = config;
        }

        /** Returns whether Bluetooth LE is enabled; false by default. */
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

        /** Returns the transmit power of advertisements; {@code MEDIUM} by default. */
        public DittoAdvertisementPower getAdvertisementPower() {
            return config.getAdvertisementPower();
        }

        /** Sets {@link #getAdvertisementPower()}. */
        public void setAdvertisementPower(DittoAdvertisementPower advertisementPower) {
            config.setAdvertisementPower(advertisementPower);
        }

        /** Sets {@link #getAdvertisementPower()}. */
        public Builder advertisementPower(DittoAdvertisementPower advertisementPower) {
            setAdvertisementPower(advertisementPower);
            return this;
        }

        /** Returns the frequency of advertisements; {@code HIGH} by default. */
        public DittoAdvertisementFrequency getAdvertisementInterval() {
            return config.getAdvertisementInterval();
        }

        /** Sets {@link #getAdvertisementInterval()}. */
        public void setAdvertisementInterval(DittoAdvertisementFrequency advertisementInterval) {
            config.setAdvertisementInterval(advertisementInterval);
        }

        /** Sets {@link #getAdvertisementInterval()}. */
        public Builder advertisementInterval(DittoAdvertisementFrequency advertisementInterval) {
            setAdvertisementInterval(advertisementInterval);
            return this;
        }

        /** Returns the MTU that Android requests on a GATT connection: from 23 to 517, and 517 by default. */
        public int getMtuRequest() {
            return config.getMtuRequest();
        }

        /** Sets {@link #getMtuRequest()}. */
        public void setMtuRequest(int mtuRequest) {
            config.setMtuRequest(mtuRequest);
        }

        /** Sets {@link #getMtuRequest()}. */
        public Builder mtuRequest(int mtuRequest) {
            setMtuRequest(mtuRequest);
            return this;
        }

        /** Returns a configuration with the values that were set so far. */
        public DittoBluetoothLeConfig build() {
            return config.copy();
        }
    }
}
