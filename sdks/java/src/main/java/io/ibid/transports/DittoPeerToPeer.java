package io.ibid.transports;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The transports that discover peers automatically. All are disabled in a new configuration, and enabled in the one
 * that a database starts with. Not thread-safe; a database keeps its own copy.
 */
public final class DittoPeerToPeer {
    private DittoBluetoothLeConfig bluetoothLe = new DittoBluetoothLeConfig();
    private DittoLanConfig lan = new DittoLanConfig();
    private DittoWifiAwareConfig wifiAware = new DittoWifiAwareConfig();

    /**
     * Returns the settings of Bluetooth LE, which needs a driver from {@code ibid-android}, {@code ibid-bluez} or the
     * application.
     */
    public DittoBluetoothLeConfig getBluetoothLe() {
        return bluetoothLe;
    }

    /** Replaces {@link #getBluetoothLe()}. */
    public void setBluetoothLe(DittoBluetoothLeConfig bluetoothLe) {
        this.bluetoothLe = Objects.requireNonNull(bluetoothLe, "bluetoothLe");
    }

    /** Returns the settings of discovery on the local network. */
    public DittoLanConfig getLan() {
        return lan;
    }

    /** Replaces {@link #getLan()}. */
    public void setLan(DittoLanConfig lan) {
        this.lan = Objects.requireNonNull(lan, "lan");
    }

    /** Returns the settings of Wi-Fi Aware, which needs {@code ibid-android}. */
    public DittoWifiAwareConfig getWifiAware() {
        return wifiAware;
    }

    /** Replaces {@link #getWifiAware()}. */
    public void setWifiAware(DittoWifiAwareConfig wifiAware) {
        this.wifiAware = Objects.requireNonNull(wifiAware, "wifiAware");
    }

    void setAllEnabled(boolean on) {
        bluetoothLe.setEnabled(on);
        lan.setEnabled(on);
        wifiAware.setEnabled(on);
    }

    /** Returns a deep copy. */
    DittoPeerToPeer copy() {
        DittoPeerToPeer copy = new DittoPeerToPeer();
        copy.bluetoothLe = bluetoothLe.copy();
        copy.lan = lan.copy();
        copy.wifiAware = wifiAware.copy();
        return copy;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DittoPeerToPeer that
                && bluetoothLe.equals(that.bluetoothLe)
                && lan.equals(that.lan)
                && wifiAware.equals(that.wifiAware);
    }

    @Override
    public int hashCode() {
        return Objects.hash(bluetoothLe, lan, wifiAware);
    }

    @Override
    public String toString() {
        return "DittoPeerToPeer[bluetoothLe=" + bluetoothLe + ", lan=" + lan + ", wifiAware=" + wifiAware + "]";
    }

    /** Edits a configuration. Not thread-safe. */
    public static final class Builder {
        private final DittoPeerToPeer config;

        /** Creates a builder with the default values. */
        public Builder() {
            this(new DittoPeerToPeer());
        }

        Builder(DittoPeerToPeer config) {
            this.config = config;
        }

        /** Returns a builder that edits this part of the configuration in place. */
        public DittoBluetoothLeConfig.Builder bluetoothLe() {
            return new DittoBluetoothLeConfig.Builder(config.bluetoothLe);
        }

        /** The same as {@link #bluetoothLe()}. */
        public DittoBluetoothLeConfig.Builder getBluetoothLe() {
            return bluetoothLe();
        }

        /** Edits this part of the configuration through a callback. */
        public Builder bluetoothLe(UpdateBluetoothLeConfig update) {
            update.update(bluetoothLe());
            return this;
        }

        /** Replaces this part of the configuration with a copy of the argument. */
        public Builder setBluetoothLe(DittoBluetoothLeConfig bluetoothLe) {
            config.setBluetoothLe(bluetoothLe.copy());
            return this;
        }

        /** Returns a builder that edits this part of the configuration in place. */
        public DittoLanConfig.Builder lan() {
            return new DittoLanConfig.Builder(config.lan);
        }

        /** The same as {@link #lan()}. */
        public DittoLanConfig.Builder getLan() {
            return lan();
        }

        /** Edits this part of the configuration through a callback. */
        public Builder lan(UpdateLanConfig update) {
            update.update(lan());
            return this;
        }

        /** Replaces this part of the configuration with a copy of the argument. */
        public Builder setLan(DittoLanConfig lan) {
            config.setLan(lan.copy());
            return this;
        }

        /** Returns a builder that edits this part of the configuration in place. */
        public DittoWifiAwareConfig.Builder wifiAware() {
            return new DittoWifiAwareConfig.Builder(config.wifiAware);
        }

        /** The same as {@link #wifiAware()}. */
        public DittoWifiAwareConfig.Builder getWifiAware() {
            return wifiAware();
        }

        /** Edits this part of the configuration through a callback. */
        public Builder wifiAware(UpdateWifiAwareConfig update) {
            update.update(wifiAware());
            return this;
        }

        /** Replaces this part of the configuration with a copy of the argument. */
        public Builder setWifiAware(DittoWifiAwareConfig wifiAware) {
            config.setWifiAware(wifiAware.copy());
            return this;
        }

        /** Returns a configuration with the values that were set so far. */
        public DittoPeerToPeer build() {
            return config.copy();
        }

        /** Edits {@link DittoBluetoothLeConfig}. */
        @FunctionalInterface
        public interface UpdateBluetoothLeConfig {
            void update(DittoBluetoothLeConfig.Builder bluetoothLe);
        }

        /** Edits {@link DittoLanConfig}. */
        @FunctionalInterface
        public interface UpdateLanConfig {
            void update(DittoLanConfig.Builder lan);
        }

        /** Edits {@link DittoWifiAwareConfig}. */
        @FunctionalInterface
        public interface UpdateWifiAwareConfig {
            void update(DittoWifiAwareConfig.Builder wifiAware);
        }
    }
}
