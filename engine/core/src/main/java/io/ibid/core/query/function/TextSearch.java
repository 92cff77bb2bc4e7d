package io.ibid.core.query.function;

import io.ibid.core.threshold.QueryThreshold;

/**
 * Looks for a string in others. In linear time also where the text nearly fits everywhere (Knuth, Morris and Pratt,
 * 1977), which the JDK's own search does not promise. Immutable.
 */
final class TextSearch {

    private final String part;
    /** For each beginning of the text how much of its end is a beginning as well. */
    private final int[] borders;

    TextSearch(String part) {
        this.part = part;
        this.borders = new int[QueryThreshold.PLAIN_SEARCH_CHARS.isExceededBy(part.length()) ? part.length() : 0];
        for (int i = 1, border = 0; i < borders.length; i++) {
            border = step(border, part.charAt(i));
            borders[i] = border;
        }
    }

    /** How much fits after one more character. */
    private int step(int fitting, char next) {
        int length = fitting;
        while (length > 0 && part.charAt(length) != next) {
            length = borders[length - 1];
        }
        return part.charAt(length) == next ? length + 1 : length;
    }

    /** Where it stands first from a place on, or a negative number. */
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
