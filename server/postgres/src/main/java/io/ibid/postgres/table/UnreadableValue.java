package io.ibid.postgres.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.core.value.Value;
import java.util.Arrays;

/**
 * The placeholder for a value that is too large for the heap, or is not UTF-8. It travels with its row until the store
 * would get it, and the row is then listed instead. No text of PostgreSQL has the character NUL. Stateless.
 */
public final class UnreadableValue {
    public static final String TEXT = "\0unreadable";
    public static final Value VALUE = Value.of(TEXT);

    private static final char REPLACEMENT_CHARACTER = '\uFFFD';

    private UnreadableValue() {}

    /** Returns the text of some bytes, or the placeholder if they are not UTF-8. */
    public static String decode(byte[] bytes, int start, int end) {
        String text = new String(bytes, start, end - start, UTF_8);
        if (text.indexOf(REPLACEMENT_CHARACTER) < 0) {
            return text;
        }
        byte[] again = text.getBytes(UTF_8);
        return Arrays.equals(bytes, start, end, again, 0, again.length) ? text : TEXT;
    }
}
