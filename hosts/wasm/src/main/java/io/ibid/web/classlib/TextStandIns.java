package io.ibid.web.classlib;

import io.ibid.core.platform.StaticOf;
import io.ibid.core.platform.TextBackports;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;
import org.teavm.jso.JSBody;

/** Strings and characters. */
public final class TextStandIns {
    private TextStandIns() {}

    /**
     * TeaVM lacks the special cases, such as ß and the final sigma. The overloads with a locale also call this method,
     * and so use the root locale.
     */
    public static String toUpperCase(String text) {
        return isAscii(text) ? shift(text, 'a', 'A') : upperInJavaScript(text);
    }

    public static String toLowerCase(String text) {
        return isAscii(text) ? shift(text, 'A', 'a') : lowerInJavaScript(text);
    }

    @JSBody(params = "text", script = "return text.toUpperCase();")
    private static native String upperInJavaScript(String text);

    @JSBody(params = "text", script = "return text.toLowerCase();")
    private static native String lowerInJavaScript(String text);

    private static boolean isAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0x7f) {
                return false;
            }
        }
        return true;
    }

    private static String shift(String ascii, char fromA, char toA) {
        char[] letters = ascii.toCharArray();
        for (int i = 0; i < letters.length; i++) {
            if (letters[i] >= fromA && letters[i] <= fromA + 'z' - 'a') {
                letters[i] = (char) (letters[i] - fromA + toA);
            }
        }
        return new String(letters);
    }

    @StaticOf(Character.class)
    public static String toString(int codePoint) {
        return new String(Character.toChars(codePoint));
    }

    /** Returns the characters of {@code new String(bytes, highByte, offset, count)}. */
    static char[] widen(byte[] bytes, int highByte, int offset, int count) {
        Objects.checkFromIndexSize(offset, count, bytes.length);
        char[] characters = new char[count];
        for (int i = 0; i < count; i++) {
            characters[i] = (char) (highByte << 8 | bytes[offset + i] & 0xff);
        }
        return characters;
    }

    public static String replaceAll(Matcher matcher, Function<MatchResult, String> replacement) {
        StringBuffer result = new StringBuffer();
        matcher.reset();
        while (matcher.find()) {
            matcher.appendReplacement(result, replacement.apply(matcher));
        }
        return matcher.appendTail(result).toString();
    }

    /** TeaVM knows only the space. */
    public static boolean isBlank(String text) {
        return TextBackports.isBlank(text);
    }

    public static boolean equalsIgnoreCase(String text, @Nullable String other) {
        return other != null
                && other.length() == text.length()
                && regionMatches(text, true, 0, other, 0, other.length());
    }

    /** TeaVM compares only the lower cases, and not those of surrogate pairs. */
    public static boolean regionMatches(
            String text, boolean ignoresCase, int at, String other, int otherAt, int length) {
        if (at < 0 || otherAt < 0 || at > (long) text.length() - length || otherAt > (long) other.length() - length) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            if (text.charAt(at + i) != other.charAt(otherAt + i)
                    && (!ignoresCase || foldedAt(text, at + i) != foldedAt(other, otherAt + i))) {
                return false;
            }
        }
        return true;
    }

    private static int foldedAt(String text, int index) {
        return Character.toLowerCase(Character.toUpperCase(text.codePointBefore(index + 1)));
    }

    /** TeaVM throws for a negative position. */
    public static boolean startsWith(String text, String prefix, int at) {
        return regionMatches(text, false, at, prefix, 0, prefix.length());
    }

    /** TeaVM does not find the empty string past the end. */
    public static int indexOf(String text, String part, int from) {
        for (int at = Math.clamp(from, 0, text.length()); at <= text.length() - part.length(); at++) {
            if (part.isEmpty() || text.charAt(at) == part.charAt(0) && startsWith(text, part, at)) {
                return at;
            }
        }
        return -1;
    }

    /** TeaVM reads before the start if the text begins with a low surrogate. */
    public static int offsetByCodePoints(String text, int index, int count) {
        int at = Objects.checkIndex(index, text.length() + 1);
        for (int left = count; left != 0; left -= Integer.signum(count)) {
            at += count > 0
                    ? Character.charCount(text.codePointAt(at))
                    : -Character.charCount(text.codePointBefore(at));
        }
        return at;
    }
}
