package io.ibid.core.query.function;

import io.ibid.core.threshold.QueryThreshold;

/**
 * Searches for one string in others. It takes linear time even if the string nearly matches everywhere (Knuth, Morris
 * and Pratt, 1977), which the JDK's own search does not promise. Immutable.
 */
final class TextSearch {

    private final String part;
    /** For each prefix of the searched string, the length of its longest proper suffix that is also a prefix. */
    private final int[] borders;

    TextSearch(String part) {
        this.part = part;
        this.borders = new int[QueryThreshold.PLAIN_SEARCH_CHARS.isExceededBy(part.length()) ? part.length() : 0];
        for (int i = 1, border = 0; i < borders.length; i++) {
            border = step(border, part.charAt(i));
            borders[i] = border;
        }
    }

    /** Returns the length of the matched prefix after one more character. */
    private int step(int fitting, char next) {
        int length = fitting;
        while (length > 0 && part.charAt(length) != next) {
            length = borders[length - 1];
        }
        return part.charAt(length) == next ? length + 1 : length;
    }

    /** Returns the first offset of the searched string from {@code from} on, or a negative number. */
    int in(String text, int from) {
        if (borders.length == 0) {
            return text.indexOf(part, from);
        }
        int fitting = 0;
        for (int i = from; i < text.length(); i++) {
            fitting = step(fitting, text.charAt(i));
            if (fitting == part.length()) {
                return i + 1 - fitting;
            }
        }
        return -1;
    }
}
