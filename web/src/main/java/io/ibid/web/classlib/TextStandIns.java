package io.ibid.web.classlib;

import io.ibid.core.platform.StaticOf;
import java.util.Objects;
import org.teavm.jso.JSBody;

/** Strings and characters. */
public final class TextStandIns {
    private TextStandIns() {}

    /** TeaVM lacks the special cases, such as ß and the final sigma. The overloads with a locale come here too, as if it were the root. */
    public static String toUpperCase(String text) {
        return isAscii(text) ? shift(text, 'a', 'A') : upperInJavaScript(text);
    }

    public static String toLowerCase(String text) {
        return isAscii(text) ? shift(text, 'A', 'a') : lowerInJavaScript(text);
    }

    /** The core interns only to save memory in large meshes. TeaVM's pool would need weak references from the host. */
    public static String intern(String text) {
        return text;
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

    /** The characters of {@code new String(bytes, highByte, offset, count)}. */
    static char[] widen(byte[] bytes, int highByte, int offset, int count) {
        Objects.checkFromIndexSize(offset, count, bytes.length);
        char[] characters = new char[count];
        for (int i = 0; i < count; i++) {
            characters[i] = (char) (highByte << 8 | bytes[offset + i] & 0xff);
        }
        return characters;
    }
}
