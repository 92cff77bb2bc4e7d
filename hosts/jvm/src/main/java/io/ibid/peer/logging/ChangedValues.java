package io.ibid.peer.logging;

import io.ibid.core.env.Logs;
import io.ibid.core.query.legacy.LegacyCondition;
import io.ibid.core.query.legacy.LegacySelection;
import io.ibid.core.value.RoundedNumbers;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Logs the values that a conversion has changed, where no statement's result can carry the warning. Thread-safe. */
public final class ChangedValues {
    /** Bounds {@link #WARNED}, which starts anew when it is full. */
    private static final int WARNED_MAX = 256;

    private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

    private ChangedValues() {}

    /** Logs the warning, unless one with this topic has been logged already. */
    public static void warnOnce(String topic, String warning) {
        if (tryRemember(topic)) {
            Logs.of("io.ibid.sdk").warn("Converting a value: {}", warning);
        }
    }

    /** As {@link #warnOnce}, at the level INFO. */
    public static void noteOnce(String topic, String note) {
        if (tryRemember(topic)) {
            Logs.of("io.ibid.sdk").info("Converting a value: {}", note);
        }
    }

    private static boolean tryRemember(String topic) {
        if (WARNED.size() >= WARNED_MAX) {
            WARNED.clear();
        }
        return WARNED.add(topic);
    }

    /** Logs the first number of valid JSON that parsing rounds, once for each name of a field. Fails for an integer. */
    public static void checkNumbers(byte[] json) {
        String warning = RoundedNumbers.warningFor(json);
        if (warning != null) {
            RoundedNumbers.requireExactIntegers(json);
            warnOnce(warning, warning);
        }
    }

    /** Logs the first number in the condition of a selection that is rounded, and returns the selection. */
    public static LegacySelection warnIfRounded(LegacySelection selection) {
        String warning = LegacyCondition.roundingWarning(selection.query());
        if (warning != null) {
            warnOnce(warning, warning);
        }
        return selection;
    }
}
