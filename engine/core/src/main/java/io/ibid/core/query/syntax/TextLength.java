package io.ibid.core.query.syntax;

import io.ibid.core.threshold.Threshold;
import java.nio.charset.StandardCharsets;

/** Compares the length of a string in UTF-8 with a limit. */
public final class TextLength {

    private TextLength() {}

    /**
     * Returns whether the string exceeds the limit. It is encoded only if its number of chars, at one to three bytes
     * each, does not decide that.
     */
    public static boolean exceeds(CharSequence text, Threshold bytes) {
        boolean isDecided = text.length() > bytes.value() || 3L * text.length() <= bytes.value();
        return bytes.isExceededBy(isDecided ? text.length() : text.toString().getBytes(StandardCharsets.UTF_8).length);
    }
}
