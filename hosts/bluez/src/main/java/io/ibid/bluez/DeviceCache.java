package io.ibid.bluez;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.freedesktop.dbus.DBusPath;

/**
 * Bounds the devices that scans leave in bluetoothd, and in the driver's copy of its objects. With
 * {@code TemporaryTimeout = 0}, bluetoothd keeps every address of every passer-by. Only devices that have appeared
 * since this cache was created are removed, and none that the user needs.
 */
final class DeviceCache {
    static final int DEVICES_MAX = 1_024;

    private static final List<String> REASONS_TO_KEEP = List.of("Connected", "Paired", "Bonded", "Trusted", "Blocked");

    private final Daemon daemon;
    private final String adapter;

    /** The least recently seen device comes first. Guarded by this. */
    private final Set<String> devices = new LinkedHashSet<>();

    DeviceCache(Daemon daemon, String adapter) {
        this.daemon = daemon;
        this.adapter = adapter;
    }

    /** Runs on the thread of signals. Only the change that adds a device names its adapter. */
    synchronized void observe(Daemon.Change device) {
        boolean wasKnown = devices.remove(device.path());
        if (!device.isRemoval() && (wasKnown || device.values().containsKey("Adapter"))) {
            devices.add(device.path());
        }
    }

    /** Blocks, so it runs on the radio's thread. */
    void trimTo(int count) {
        for (String device : takeSurplus(count)) {
            if (REASONS_TO_KEEP.stream().noneMatch(reason -> daemon.is(device, Daemon.DEVICE, reason))) {
                daemon.release(adapter, Daemon.ADAPTER, "RemoveDevice", "o", new DBusPath(device));
            }
        }
    }

    private synchronized List<String> takeSurplus(int count) {
        List<String> surplus =
                devices.stream().limit(Math.max(0, devices.size() - count)).toList();
        surplus.forEach(devices::remove);
        return surplus;
    }
}
