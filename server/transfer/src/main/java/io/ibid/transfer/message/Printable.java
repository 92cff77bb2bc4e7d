package io.ibid.transfer.message;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.HexFormat;

/**
 * Escapes the characters that a terminal would interpret instead of showing: control characters, and those that change
 * the writing direction. Every string from a database, a file or a server passes through this class before it is
 * printed.
 */
public final class Printable {
    private Printable() {}

    /** Escapes a string so that it stays on one line. */
    public static String line(String text) {
        return escape(text, "");
    }

    /** Escapes a string, but keeps its line breaks and tabs. */
    public static String lines(String text) {
        return escape(text.replace("\r\n", "\n"), "\n\t");
    }

    /** Returns printable JSON that parses to the same value. JSON itself requires escapes only below U+0020. */
    public static String json(Value value) {
        return line(Json.write(value));
    }

    private static String escape(String text, String kept) {
        StringBuilder shown = null;
        int copied = 0;
        for (int i = 0; i < text.length(); i++) {
            char character = text.charAt(i);
            if (isControl(character) && kept.indexOf(character) < 0) {
                shown = shown == null ? new StringBuilder(text.length() + 16) : shown;
                shown.append(text, copied, i).append(escape(character));
                copied = i + 1;
            }
        }
        return shown == null ? text : shown.append(text, copied, text.length()).toString();
    }

    private static String escape(char character) {
        return switch (character) {
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '\t' -> "\\t";
            default -> "\\u" + HexFormat.of().toHexDigits(character);
        };
    }

    private static boolean isControl(char character) {
        return Character.isISOControl(character)
                || (character >= 0x2028 && character <= 0x202E)
                || (character >= 0x2066 && character <= 0x2069)
                || character == 0x200E
                || character == 0x200F;
    }
}
