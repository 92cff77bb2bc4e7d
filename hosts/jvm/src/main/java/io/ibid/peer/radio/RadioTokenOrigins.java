package io.ibid.peer.radio;

import io.ibid.peer.threshold.RadioThreshold;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Remembers the <em>origin</em> of each token: the address from which it was first heard. A stranger can replay a
 * neighbour's token from ever new addresses, and would attract nearly all dials. So the origin gets the first dial. The
 * origin may itself be a stranger, or an address that the neighbour no longer uses, so after a failure the other
 * addresses get every second dial. Not thread-safe.
 */
final class RadioTokenOrigins {
    private static final long NEVER = Long.MAX_VALUE;

    /** @param missedSinceMs the time since which the token has been heard only from other addresses */
    private record Origin(int prefix, String handle, long heardMs, long missedSinceMs, boolean hasTurn) {
        boolean isGone(long nowMs) {
            return RadioThreshold.RADIO_ADDRESS_MS.isReachedBy(nowMs - heardMs)
                    || (missedSinceMs != NEVER
                            && RadioThreshold.RADIO_MISSED_ORIGIN_MS.isReachedBy(nowMs - missedSinceMs));
        }
    }

    /** By token; the one heard longest ago comes first. */
    private final Map<ByteBuffer, Origin> origins = new LinkedHashMap<>();

    String handleToDial(byte[] token, int prefix, String handle, long nowMs) {
        ByteBuffer key = ByteBuffer.wrap(token.clone());
        Origin origin = origins.remove(key);
        if (origin != null && origin.handle().equals(handle)) {
            origin = new Origin(prefix, handle, nowMs, NEVER, origin.hasTurn());
        } else if (origin == null || origin.isGone(nowMs)) {
            origin = new Origin(prefix, handle, nowMs, NEVER, true);
        } else if (origin.missedSinceMs() == NEVER) {
            origin = new Origin(prefix, origin.handle(), origin.heardMs(), nowMs, origin.hasTurn());
        }
        if (RadioThreshold.RADIO_TOKEN_ORIGINS.isReachedBy(origins.size())) {
            origins.remove(origins.keySet().iterator().next());
        }
        origins.put(key, origin);
        return origin.hasTurn() ? origin.handle() : handle;
    }

    void onDialFailed(int prefix) {
        origins.replaceAll((token, origin) -> origin.prefix() == prefix
                ? new Origin(prefix, origin.handle(), origin.heardMs(), origin.missedSinceMs(), !origin.hasTurn())
                : origin);
    }
}
