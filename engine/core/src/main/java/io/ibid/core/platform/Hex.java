package io.ibid.core.platform;

import java.nio.ByteBuffer;
import java.util.Locale;

/** Formats and parses bytes as pairs of hexadecimal digits. The output is in lower case. */
public final class Hex {
    private static final String DIGITS = "0123456789abcdef";

    private Hex() {}

    public static String format(byte[] bytes) {
        return format(bytes, 0, bytes.length);
    }

    public static String format(byte[] bytes, int from, int to) {
        char[] text = new char[2 * (to - from)];
        for (int i = 0; i < to - from; i++) {
            text[2 * i] = DIGITS.charAt(bytes[from + i] >> 4 & 15);
            text[2 * i + 1] = DIGITS.charAt(bytes[from + i] & 15);
        }
        return new String(text);
    }

    /** Returns all 16 digits. */
    public static String format(long value) {
        return format(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
    }

    /** @throws IllegalArgumentException unless the text consists of pairs of digits, in either case */
    public static byte[] parse(CharSequence text) {
        if (text.length() % 2 != 0) {
            throw new IllegalArgumentException("the number of hexadecimal digits is odd: " + text.length());
        }
        byte[] bytes = new byte[text.length() / 2];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) (digit(text, 2 * i) << 4 | digit(text, 2 * i + 1));
        }
        return bytes;
    }

    private static int digit(CharSequence text, int at) {
        int value = DIGITS.indexOf(Character.toLowerCase(text.charAt(at)));
        if (value < 0) {
            throw new IllegalArgumentException("character " + (at + 1) + " is not a hexadecimal digit");
        }
        return value;
    }

    /** Formats a code point as Unicode does, such as {@code U+00A0}. */
    public static String formatCodePoint(int codePoint) {
        String digits = Integer.toHexString(codePoint).toUpperCase(Locale.ROOT);
        return "U+" + "0".repeat(Math.max(0, 4 - digits.length())) + digits;
    }
}
