package io.ibid.bluez;

import io.ibid.peer.radio.AdapterChoice;
import io.ibid.transports.DittoRadio;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Bluetooth LE through BlueZ. On a machine without an adapter it loads neither D-Bus nor native code. */
public final class BluezDriver implements DittoRadio.Driver {
    private final @Nullable String adapter;

    /** Uses the adapter that {@code IBID_BLUETOOTH_ADAPTER} names, or else the first that is switched on. */
    public BluezDriver() {
        this.adapter = AdapterChoice.ofProcess().name();
    }

    /** Uses one adapter, such as {@code hci1}. */
    public BluezDriver(String adapter) {
        this.adapter = Objects.requireNonNull(adapter, "adapter");
    }

    @Override
    public DittoRadio open(DittoRadio.Listener listener) {
        return open(listener, DittoRadio.Settings.DEFAULT);
    }

    @Override
    public DittoRadio open(DittoRadio.Listener listener, DittoRadio.Settings settings) {
        return BluezRadio.open(Machine.local(), adapter, listener, settings);
    }
}
