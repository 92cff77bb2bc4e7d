package io.ibid.runtime.diagnosis;

import static io.ibid.core.threshold.SyncThreshold.QUOTED_CHARS;

import io.ibid.core.env.PeerKey;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Parts of the findings' sentences. */
final class Sentences {
    private static final int KEY_CHARS = 10;

    private Sentences() {}

    /**
     * Returns a name such as {@code peer "till-2" (pkAjEXJ7cn)}. Devices may have equal names, so it always includes
     * the beginning of the key.
     */
    static String peer(PeerKey key, @Nullable String deviceName) {
        String start = key.toString().substring(0, KEY_CHARS);
        return deviceName == null || deviceName.isEmpty()
                ? "peer " + start
                : "peer " + quoted(deviceName) + " (" + start + ")";
    }

    /** Quotes a name, which may come from a remote peer. */
    static String quoted(String name) {
        return '"' + shortened(name) + '"';
    }

    static String shortened(String text) {
        return QUOTED_CHARS.isExceededBy(text.codePointCount(0, text.length()))
                ? text.substring(0, text.offsetByCodePoints(0, QUOTED_CHARS.intValue())) + "..."
                : text;
    }

    static String capitalized(String text) {
        return Character.toUpperCase(text.charAt(0)) + text.substring(1);
    }

    /** Formats a duration, rounded to the largest unit of which there are at least two. */
    static String duration(long ms) {
        Duration time = Duration.ofMillis(ms).plusSeconds(30);
        if (time.toDays() >= 2) {
            return time.toDays() + " days";
        }
        if (time.toHours() >= 2) {
            return time.toHours() + " hours";
        }
        return time.toMinutes() == 1 ? "1 minute" : time.toMinutes() + " minutes";
    }
}
