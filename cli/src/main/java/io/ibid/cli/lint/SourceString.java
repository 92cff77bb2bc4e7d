package io.ibid.cli.lint;

import java.util.Arrays;

/** The value of one or more joined literals, with the offset in the source file of each of its characters. */
final class SourceString {
    private final int start;
    private final StringBuilder text = new StringBuilder();
    private int[] offsets = new int[16];
    private boolean isComputed;

    /** @param start the offset of the first opening delimiter */
    SourceString(int start) {
        this.start = start;
    }

    void append(char character, int offset) {
        if (text.length() == offsets.length) {
            offsets = Arrays.copyOf(offsets, 2 * offsets.length);
        }
        offsets[text.length()] = offset;
        text.append(character);
    }

    void append(SourceString next) {
        for (int i = 0; i < next.text.length(); i++) {
            append(next.text.charAt(i), next.offsets[i]);
        }
        isComputed |= next.isComputed;
    }

    /** Blanks the prefix that Kotlin's {@code trimMargin} removes from the start of each line. */
    void trimMargin(char prefix) {
        boolean isInMargin = true;
        for (int i = 0; i < text.length(); i++) {
            char character = text.charAt(i);
            if (isInMargin && character == prefix) {
                text.setCharAt(i, ' ');
            }
            isInMargin = character == '\n' || (isInMargin && Character.isWhitespace(character));
        }
    }

    /** Declares that the app adds a part at run time. */
    void markComputed() {
        isComputed = true;
    }

    boolean isComputed() {
        return isComputed;
    }

    String text() {
        return text.toString();
    }

    int start() {
        return start;
    }

    /** Returns the offset in the source file of an index of the text, which may be its length. */
    int offsetOf(int index) {
        return index < text.length() ? offsets[index] : offsets[text.length() - 1] + 1;
    }
}
