package io.ibid.runtime.logging;

import static io.ibid.runtime.threshold.SdkThreshold.LOG_EXCERPT_CHARS;

/** Shortens a string of any length for a diagnostic message. */
public final class Excerpt {
    private Excerpt() {}

    /** Returns the string, or its beginning and three dots. The excerpt never ends inside a surrogate pair. */
    public static String of(String text) {
        if (!LOG_EXCERPT_CHARS.isExceededBy(text.length())) {
            return text;
        }
        int end = LOG_EXCERPT_CHARS.intValue();
        return text.substring(0, Character.isLowSurrogate(text.charAt(end)) ? end - 1 : end) + "...";
    }
}
