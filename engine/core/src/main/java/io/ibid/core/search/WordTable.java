package io.ibid.core.search;

import java.util.Arrays;

/**
 * Maps each code point to its role in a word. The table is decoded when this class is initialized, which is at the
 * first character beyond ASCII.
 *
 * <p>{@link WordTableData} lists consecutive ranges, each as its length and its kind. The kind {@code FOLDED + n} is
 * followed by the n + 1 code points that replace the range's first one. Each of those code points is stored as a
 * zigzag-encoded difference from the previous code point in the same place of a replacement. The rest of the range
 * continues the count: if A folds to a, then B folds to b. A number is written as digits of base 34 from {@code ]} on,
 * and a last digit of base 57 from {@code #} on.
 */
final class WordTable {
    /** Ends a word. */
    static final int SEPARATOR = 0;
    /** A letter or a digit of a script that has spaces. */
    static final int LETTER = 1;
    /** A letter of a script without spaces, which is a word by itself. */
    static final int UNSPACED = 2;
    /** A mark that belongs to the word before it, such as a vowel sign. */
    static final int MARK = 3;
    /** An accent or an invisible character, which neither ends a word nor is part of it. */
    static final int IGNORED = 4;
    /** Stands for one or more code points that are neither ignored nor folded. Only a fraction has separators. */
    static final int FOLDED = 5;

    private static final WordTable TABLE = new WordTable();

    private final int[] starts = new int[WordTableData.RANGES];
    private final byte[] kinds = new byte[WordTableData.RANGES];
    /** For each range, where its replacement begins in {@link #replacements}. */
    private final char[] offsets = new char[WordTableData.RANGES];

    private final int[] replacements = new int[WordTableData.REPLACEMENTS];
    private int decodedChars;

    private WordTable() {
        int[] previous = new int[Byte.MAX_VALUE];
        for (int range = 0, start = 0, offset = 0; range < starts.length; range++) {
            starts[range] = start;
            start += readNumber();
            kinds[range] = (byte) readNumber();
            offsets[range] = (char) offset;
            for (int part = 0; part <= kinds[range] - FOLDED; part++) {
                int zigzag = readNumber();
                previous[part] += (zigzag >>> 1) ^ -(zigzag & 1);
                replacements[offset++] = previous[part];
            }
        }
    }

    private int readNumber() {
        int number = 0;
        char digit = WordTableData.digitAt(decodedChars++);
        while (digit >= ']') {
            number = number * 34 + digit - ']';
            digit = WordTableData.digitAt(decodedChars++);
        }
        return number * 57 + digit - '#';
    }

    /** Returns the number of the range that has the code point. */
    static int rangeOf(int codePoint) {
        int found = Arrays.binarySearch(TABLE.starts, codePoint);
        return found >= 0 ? found : -found - 2;
    }

    /** Returns the range's kind. {@code FOLDED + n} stands for a replacement of n + 1 code points. */
    static int kind(int range) {
        return TABLE.kinds[range];
    }

    /** Returns one code point of the replacement for a code point of a folded range. */
    static int replacement(int range, int codePoint, int part) {
        return TABLE.replacements[TABLE.offsets[range] + part] + codePoint - TABLE.starts[range];
    }
}
