package io.ibid.peer.radio;

import io.ibid.peer.threshold.RadioThreshold;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Classifies the advertisements that a radio receives: it queues those of neighbours for the loop, and only counts
 * those of strangers. Thread-safe.
 */
final class Advertisements {
    record Heard(int prefix, String handle, int rssi) {}

    private final RadioTokens tokens;
    private final RadioTokenOrigins origins = new RadioTokenOrigins();
    private final Set<Heard> queued = new LinkedHashSet<>();
    private final Map<String, Long> strangersHeardMs = new HashMap<>();

    Advertisements(RadioTokens tokens) {
        this.tokens = tokens;
    }

    /** Returns whether the caller must arrange for a {@link #drain}. */
    synchronized boolean add(String handle, byte[] token, int rssi, long nowMs) {
        OptionalInt prefix = tokens.read(token);
        if (prefix.isEmpty()) {
            if (strangersHeardMs.containsKey(handle) || !RadioThreshold.RADIO_STRANGERS.isReachedBy(strangers(nowMs))) {
                strangersHeardMs.put(handle, nowMs);
            }
            return false;
        }
        String origin = origins.handleToDial(token, prefix.getAsInt(), handle, nowMs);
        return enqueue(new Heard(prefix.getAsInt(), origin, rssi));
    }

    /** Like {@link #add}, for a device that is known to be a neighbour. */
    synchronized boolean enqueue(Heard heard) {
        boolean isFirst = queued.isEmpty();
        if (!RadioThreshold.RADIO_QUEUED_SIGHTINGS.isReachedBy(queued.size())) {
            queued.add(heard);
        }
        return isFirst;
    }

    synchronized void onDialFailed(int prefix) {
        origins.onDialFailed(prefix);
    }

    synchronized List<Heard> drain() {
        List<Heard> all = List.copyOf(queued);
        queued.clear();
        return all;
    }

    synchronized int strangers(long nowMs) {
        strangersHeardMs.values().removeIf(heardMs -> RadioThreshold.RADIO_ADDRESS_MS.isReachedBy(nowMs - heardMs));
        return strangersHeardMs.size();
    }
}
