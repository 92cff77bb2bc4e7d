package io.ibid.transports;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Bluetooth LE. Without a {@link DittoRadio} driver its transport reports the condition {@code NoBleHardware}. Not
 * thread-safe; an instance takes a copy.
 */
public final class DittoBluetoothLeConfig {
    private boolean enabled;
    private DittoRadio.Settings settings = DittoRadio.Settings.DEFAULT;

    /** Off by default. */
    public boolean isEnabled() {
        return enabled;
    }

    /** Sets {@link #isEnabled()}. */
    public void setEnabled(boolean enabled) {
        this.enabled = enabled;
    }

    /** {@code MEDIUM} by default. */
    public DittoAdvertisementPower getAdvertisementPower() {
        return settings.advertisementPower();
    }

    /** Sets {@link #getAdvertisementPower()}. */
    public void setAdvertisementPower(DittoAdvertisementPower advertisementPower) {
        settings = new DittoRadio.Settings(advertisementPower, settings.advertisementInterval(), settings.mtuRequest());
    }

    /** {@code HIGH} by default. */
    public DittoAdvertisementFrequency getAdvertisementInterval() {
        return settings.advertisementInterval();
    }

    /** Sets {@link #getAdvertisementInterval()}. */
    public void setAdvertisementInterval(DittoAdvertisementFrequency advertisementInterval) {
        settings = new DittoRadio.Settings(settings.advertisementPower(), advertisementInterval, settings.mtuRequest());
    }

    /** The MTU that Android asks for on a GATT connection, from 23 to 517, which is the default. */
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

    /** Edits a configuration; not thread-safe. */
    public static final class Builder {
        private final DittoBluetoothLeConfig config;

        /** All values are the defaults. */
        public Builder() {
            this(new DittoBluetoothLeConfig());
        }

        Builder(DittoBluetoothLeConfig config) {
            this.config = config;
        }

        /** Off by default. */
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

        /** {@code MEDIUM} by default. */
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

        /** {@code HIGH} by default. */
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

        /** The MTU that Android asks for on a GATT connection, from 23 to 517, which is the default. */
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

        /** A copy of what was set so far. */
        public DittoBluetoothLeConfig build() {
            return config.copy();
        }
    }
}
