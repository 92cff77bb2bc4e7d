package io.ibid.bluez;

import io.ibid.peer.radio.gatt.GattProfile;
import io.ibid.transports.DittoRadio;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.freedesktop.dbus.DBusPath;
import org.freedesktop.dbus.types.UInt32;
import org.freedesktop.dbus.types.Variant;

/** Keeps one connectable advertisement registered, with service data and no name. */
final class Advertiser {
    private static final String MANAGER = "org.bluez.LEAdvertisingManager1";
    private static final String PATH = "/io/ibid/advertisement";

    private final Daemon daemon;
    private final String adapter;
    private final DittoRadio.Settings settings;
    private final Runnable onChange;
    private final AtomicBoolean hasStopped = new AtomicBoolean();

    private byte[] registered = {};

    Advertiser(Daemon daemon, String adapter, DittoRadio.Settings settings, Runnable onChange) {
        this.daemon = daemon;
        this.adapter = adapter;
        this.settings = settings;
        this.onChange = onChange;
    }

    /** Records that the system has ended the advertisement. Thread-safe. */
    void onStopped() {
        hasStopped.set(true);
        onChange.run();
    }

    void apply(byte[] wanted) throws IOException {
        if (!hasStopped.getAndSet(false) && Arrays.equals(wanted, registered)) {
            return;
        }
        stop();
        if (wanted.length > 0) {
            daemon.bus().export(new Exports.Advertisement(PATH, properties(wanted), this::onStopped));
            registered = wanted;
            try {
                daemon.call(adapter, MANAGER, "RegisterAdvertisement", "oa{sv}", new DBusPath(PATH), Map.of());
            } catch (IOException failed) {
                stop(); // a call that has timed out may still succeed
                throw failed;
            }
        }
    }

    void stop() {
        if (registered.length > 0) {
            registered = new byte[0];
            daemon.release(adapter, MANAGER, "UnregisterAdvertisement", "o", new DBusPath(PATH));
        }
    }

    /** The levels of power and frequency are Android's. */
    private Map<String, Variant<?>> properties(byte[] bytes) {
        short powerDbm = switch (settings.advertisementPower()) {
            case VERY_LOW -> -21;
            case LOW -> -15;
            case MEDIUM -> -7;
            case HIGH -> 1;
        };
        int intervalMs = switch (settings.advertisementInterval()) {
            case LOW -> 1_000;
            case MEDIUM -> 250;
            case HIGH -> 100;
        };
        return Map.of(
                "Type", new Variant<>("peripheral"),
                "Discoverable", new Variant<>(true),
                "ServiceData", new Variant<>(Map.of(GattProfile.SERVICE.toString(), new Variant<>(bytes)), "a{sv}"),
                "TxPower", new Variant<>(powerDbm),
                "MinInterval", new Variant<>(new UInt32(intervalMs)),
                "MaxInterval", new Variant<>(new UInt32(intervalMs + intervalMs / 5)));
    }
}
