package io.ibid.peer.radio;

import io.ibid.core.threshold.TransportThreshold;
import io.ibid.peer.radio.Advertisements.Heard;
import io.ibid.peer.threshold.RadioThreshold;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * The devices that advertise only Ibid's service UUID, and what their probes have shown. It decides which one is probed
 * next, and has neither a clock nor I/O. Thread-safe.
 *
 * <p>In the background, Apple's systems report a device only once. There, a device therefore counts as in range until
 * several dials in a row have failed, or its address has expired.
 */
final class TokenlessDevices {
    private static final long FIRST_RETRY_MS = 1_000;
    private static final long FAILURE_RETRY_MAX_MS = 60_000;
    private static final long FIRST_STRANGER_RETRY_MS = 60_000;

    /** The number of failed dials after which a device must be heard again. */
    private static final int BLIND_DIALS = 3;

    /** What the probes have shown a device to be. */
    private sealed interface ProbeResult {}

    /** No probe has been answered, or a dial to the neighbour has failed since. */
    private record Unidentified() implements ProbeResult {}

    private record ProbedStranger() implements ProbeResult {}

    private record ProbedNeighbour(int prefix) implements ProbeResult {}

    private static final class Entry {
        final String handle;
        int rssi;
        long heardMs;
        int blindDialsLeft;

        ProbeResult result = new Unidentified();

        /** The delay after the last probe; 0 unless that one has failed or found a stranger. */
        long backoffMs;

        long nextProbeMs = Long.MIN_VALUE;

        Entry(String handle) {
            this.handle = handle;
        }

        OptionalInt prefix() {
            return result instanceof ProbedNeighbour neighbour
                    ? OptionalInt.of(neighbour.prefix())
                    : OptionalInt.empty();
        }

        void backOff(long delayMs, long nowMs) {
            backoffMs = delayMs;
            nextProbeMs = nowMs + delayMs;
        }
    }

    /** By handle; the one heard longest ago comes first. */
    private final Map<String, Entry> devices = new LinkedHashMap<>();

    private boolean isInBackground;

    /** No probe begins before this time, so that strangers occupy the radio for half of the time at most. */
    private long pausedUntilMs = Long.MIN_VALUE;

    /** Returns the device's key prefix if it is known to be a neighbour. */
    synchronized OptionalInt onSeen(String handle, int rssi, long nowMs) {
        Entry device = devices.remove(handle);
        if (device == null) {
            device = new Entry(handle);
        }
        if (RadioThreshold.RADIO_TOKENLESS_DEVICES.isReachedBy(devices.size())) {
            devices.remove(devices.keySet().iterator().next());
        }
        devices.put(handle, device);
        device.rssi = rssi;
        device.heardMs = nowMs;
        device.blindDialsLeft = BLIND_DIALS;
        return device.prefix();
    }

    synchronized void setBackground(boolean next, long nowMs) {
        if (next && !isInBackground) {
            devices.values().stream()
                    .filter(device -> !wasHeardRecently(device, nowMs))
                    .forEach(device -> device.blindDialsLeft = 0);
        }
        isInBackground = next;
    }

    /** Returns the handle to probe now. A new device precedes a retry, and a strong signal a weak one. */
    synchronized Optional<String> nextProbe(long nowMs) {
        return inRange(nowMs)
                .filter(device -> device.prefix().isEmpty() && nowMs >= Math.max(pausedUntilMs, device.nextProbeMs))
                .min(Comparator.comparingLong((Entry device) -> device.backoffMs)
                        .thenComparingInt(device -> -device.rssi))
                .map(device -> device.handle);
    }

    /** Records a probe that has found a neighbour, and returns the sighting for which that probe stands. */
    synchronized Optional<Heard> onNeighbour(String handle, int prefix) {
        devices.values().stream()
                .filter(device -> device.prefix().equals(OptionalInt.of(prefix)))
                .forEach(formerAddress -> formerAddress.blindDialsLeft = 0);
        Entry device = devices.get(handle);
        if (device == null) {
            return Optional.empty();
        }
        device.result = new ProbedNeighbour(prefix);
        device.backoffMs = 0;
        device.blindDialsLeft = BLIND_DIALS;
        return Optional.of(new Heard(prefix, handle, device.rssi));
    }

    /** A stranger is probed again, because it may log in or change its sync group without changing its address. */
    synchronized void onStranger(String handle, long startedMs, long nowMs) {
        pause(startedMs, nowMs);
        Entry device = devices.get(handle);
        if (device != null) {
            device.result = new ProbedStranger();
            long delayMs = Math.max(FIRST_STRANGER_RETRY_MS, 2 * device.backoffMs);
            device.backOff(RadioThreshold.RADIO_TOKENLESS_ADDRESS_MS.cap(delayMs), nowMs);
        }
    }

    /** @param retryAfterMs the least delay that the driver asks for */
    synchronized void onProbeFailed(String handle, long retryAfterMs, long startedMs, long nowMs) {
        pause(startedMs, nowMs);
        onDialFailed(handle);
        Entry device = devices.get(handle);
        if (device != null) {
            long delayMs = Math.min(Math.max(FIRST_RETRY_MS, 2 * device.backoffMs), FAILURE_RETRY_MAX_MS);
            device.backOff(Math.max(delayMs, retryAfterMs), nowMs);
        }
    }

    /** Two devices that dial each other at once may both time out. The jitter separates their next attempts. */
    private void pause(long startedMs, long nowMs) {
        long tookMs = nowMs - startedMs;
        pausedUntilMs = nowMs + tookMs + ThreadLocalRandom.current().nextLong(tookMs + 1);
    }

    /** Another database may use the handle by now, so it must be probed again. */
    synchronized void onDialFailed(String handle) {
        Entry device = devices.get(handle);
        if (device != null) {
            if (device.result instanceof ProbedNeighbour) {
                device.result = new Unidentified();
            }
            device.blindDialsLeft = Math.max(0, device.blindDialsLeft - 1);
        }
    }

    /** Returns the sightings of neighbours that a scan in the background does not repeat. */
    synchronized List<Heard> presumedNeighbours(long nowMs) {
        return devices.values().stream()
                .filter(device -> device.prefix().isPresent() && isPresumedInRange(device, nowMs))
                .map(device -> new Heard(device.prefix().getAsInt(), device.handle, device.rssi))
                .toList();
    }

    synchronized boolean isAnyInRange(long nowMs) {
        return inRange(nowMs).findAny().isPresent();
    }

    synchronized int strangers(long nowMs) {
        return (int) devices.values().stream()
                .filter(device -> device.result instanceof ProbedStranger
                        && (wasHeardRecently(device, nowMs) || isPresumedInRange(device, nowMs)))
                .count();
    }

    private Stream<Entry> inRange(long nowMs) {
        return devices.values().stream()
                .filter(device -> isPresumedInRange(device, nowMs)
                        || !TransportThreshold.FRESH_SIGHTING_MS.isExceededBy(nowMs - device.heardMs));
    }

    private boolean isPresumedInRange(Entry device, long nowMs) {
        return isInBackground
                && device.blindDialsLeft > 0
                && !RadioThreshold.RADIO_TOKENLESS_ADDRESS_MS.isReachedBy(nowMs - device.heardMs);
    }

    private static boolean wasHeardRecently(Entry device, long nowMs) {
        return !RadioThreshold.RADIO_ADDRESS_MS.isReachedBy(nowMs - device.heardMs);
    }
}
