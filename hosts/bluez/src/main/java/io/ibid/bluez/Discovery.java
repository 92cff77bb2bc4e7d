package io.ibid.bluez;

import io.ibid.peer.radio.gatt.GattProfile;
import io.ibid.transports.DittoRadio;
import io.ibid.transports.DittoRadio.ScanMode;
import java.io.IOException;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.freedesktop.dbus.types.Variant;

/** Scans for Ibid's advertisements. BlueZ has no low-power scan, so that mode starts and stops the full one. */
final class Discovery {
    private static final long WINDOW_MS = 2_000;
    private static final long PAUSE_MS = 17_000;
    private static final long REPEAT_MS = 2_000;

    /** A controller reports a device once in each of Linux's scans of 10.24 s. In between, the sighting is repeated. */
    private static final long SIGHTING_MS = 12_000;

    private static final int SIGHTINGS_MAX = 256;
    private static final int RSSI_UNKNOWN = -127;

    /**
     * BlueZ's filter by UUID misses service data. Without DuplicateData it reports only an advertisement that has
     * changed.
     */
    private static final Map<String, Variant<?>> FILTER =
            Map.of("Transport", new Variant<>("le"), "DuplicateData", new Variant<>(true));

    private final Daemon daemon;
    private final String adapter;
    private final DittoRadio.Listener listener;

    private final Map<String, Sighting> sightings = new ConcurrentHashMap<>();

    private volatile boolean isScanning;

    /** The mode that is in effect. */
    private ScanMode mode = ScanMode.OFF;

    private long appliedAtNanos;

    private record Sighting(Handle handle, int rssi, long atNanos) {}

    Discovery(Daemon daemon, String adapter, DittoRadio.Listener listener) {
        this.daemon = daemon;
        this.adapter = adapter;
        this.listener = listener;
    }

    void apply(ScanMode wanted) throws IOException {
        if (wanted == mode && msUntilDue() > 0) {
            return;
        }
        boolean endsWindow = wanted == mode && mode == ScanMode.LOW_POWER && isScanning;
        if (wanted == ScanMode.OFF || endsWindow) {
            stop();
        } else if (!isScanning) {
            start();
        } else {
            sightings.values().removeIf(sighting -> msSince(sighting.atNanos()) > SIGHTING_MS);
            // The SDK dials the address that it has heard last.
            sightings.values().stream()
                    .sorted(Comparator.comparingLong(Sighting::atNanos))
                    .forEach(this::report);
        }
        mode = wanted;
        appliedAtNanos = System.nanoTime();
    }

    long msUntilDue() {
        return switch (mode) {
            case OFF -> Long.MAX_VALUE;
            case LOW_POWER -> (isScanning ? WINDOW_MS : PAUSE_MS) - msSince(appliedAtNanos);
            case CONTINUOUS -> REPEAT_MS - msSince(appliedAtNanos);
        };
    }

    private static long msSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }

    private void start() throws IOException {
        sightings.clear();
        isScanning = true;
        try {
            daemon.call(adapter, Daemon.ADAPTER, "SetDiscoveryFilter", "a{sv}", FILTER);
            daemon.call(adapter, Daemon.ADAPTER, "StartDiscovery", "");
        } catch (IOException failed) {
            stop(); // a call that has timed out may still succeed
            throw failed;
        }
    }

    void stop() {
        mode = ScanMode.OFF;
        if (isScanning) {
            isScanning = false;
            daemon.release(adapter, Daemon.ADAPTER, "StopDiscovery", "");
        }
    }

    /** Runs on the thread of signals. */
    void observe(Daemon.Change device) {
        if (isScanning && device.values().get("ServiceData") instanceof Map<?, ?> services) {
            Object data = services.get(GattProfile.SERVICE.toString());
            if (data != null) {
                int rssi = daemon.get(device.path(), Daemon.DEVICE, "RSSI") instanceof Number dbm
                        ? dbm.intValue()
                        : RSSI_UNKNOWN;
                Sighting sighting = new Sighting(new Handle(device.path(), Bus.bytes(data)), rssi, System.nanoTime());
                if (sightings.size() < SIGHTINGS_MAX) {
                    sightings.put(device.path(), sighting);
                }
                report(sighting);
            }
        }
    }

    /** The device may have left, and a repeated sighting would start a dial that occupies the radio in vain. */
    void onDisconnected(String device) {
        sightings.remove(device);
    }

    private void report(Sighting sighting) {
        listener.onSeen(sighting.handle().text(), sighting.handle().advertisement(), sighting.rssi());
    }
}
