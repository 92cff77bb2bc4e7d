package io.ibid.core.search;

import java.nio.charset.StandardCharsets;

/**
 * Splits a string into words, without case and accents, and yields each as UTF-8 in one reused buffer. It allocates
 * nothing, and is confined to one thread.
 *
 * <pre>{@code
 * for (tokenizer.reset(text); tokenizer.next(); ) {
 *     use(tokenizer.bytes(), tokenizer.length());
 * }
 * }</pre>
 */
public final class Tokenizer {
    /**
     * The version of the table and the rules. Stored indexes depend on both, so a change that alters any word or form needs a
     * new version.
     */
    public static final int VERSION = 2;

    /** A longer word is cut after the last whole character that fits. */
    public static final int WORD_BYTES_MAX = 64;

    private static final int COMBINING_DIAERESIS = 0x308;
    private static final int COMBINING_RING = 0x30a;

    /** This bit is set in the ASCII letters, and clear in the digits. */
    private static final int LETTER_BIT = 0x40;

    private final byte[] bytes = new byte[WORD_BYTES_MAX];
    private String text = "";
    private int position;
    /** How many code points of the replacement for the character at {@link #position} have been consumed. */
    private int part;

    private int start;
    private int length;
    /** The word's greatest length in bytes. This limit drops to the word's length once a character does not fit. */
    private int capacity;
    /** Whether the word is one letter of a script without spaces. Only combining marks can extend such a word. */
    private boolean unspaced;
    /** The word's last code point beyond ASCII, and the word's length after it. */
    private int last;

    private int lastEnd;

    private boolean hasDigit;
    /** Bit n is set if byte n stands for ä, ö, ø or ü. */
    private long umlauts;
    /** Bit n is set if byte n stands for å. */
    private long rings;

    /** Returns whether a code point ends a word, as spaces, punctuation and emoji do. */
    public static boolean isSeparator(int codePoint) {
        return codePoint < 0x80
                ? !isAsciiLetterOrDigit(codePoint)
                : WordTable.kind(WordTable.rangeOf(codePoint)) == WordTable.SEPARATOR;
    }

    private static boolean isAsciiLetterOrDigit(int c) {
        return (char) ((c | 0x20) - 'a') < 26 || (char) (c - '0') < 10;
    }

    /** Starts before the first word of a string. A lone surrogate in it separates words. */
    public void reset(String text) {
        this.text = text;
        position = 0;
        part = 0;
    }

    /** Advances to the next word, and returns whether there is one. */
    public boolean next() {
        length = 0;
        capacity = WORD_BYTES_MAX;
        unspaced = false;
        hasDigit = false;
        umlauts = 0;
        rings = 0;
        lastEnd = -1;
        do {
            readAscii();
        } while (position < text.length() && text.charAt(position) >= 0x80 && readBeyondAscii());
        return length > 0;
    }

    /** Returns the buffer that begins with the word. The word is never empty, and has no byte below {@code '0'}. */
    public byte[] bytes() {
        return bytes;
    }

    /** Returns the word's length in bytes. */
    public int length() {
        return length;
    }

    /** Returns the word as a new string. */
    public String word() {
        return new String(bytes, 0, length, StandardCharsets.UTF_8);
    }

    /** Returns the offset in the string at which the word begins. */
    int start() {
        return start;
    }

    /** Returns the offset in the string after the word. */
    int end() {
        return position;
    }

    boolean isUnspaced() {
        return unspaced;
    }

    boolean hasDigit() {
        return hasDigit;
    }

    /** Returns whether the word has a letter that is also written as two, as ü is as ue. */
    boolean hasDigraph() {
        return (umlauts | rings) != 0;
    }

    /** Returns the second letter of the digraph for one of the word's bytes, or 0. */
    byte digraph(int offset) {
        long bit = 1L << offset;
        return (byte) ((umlauts & bit) != 0 ? 'e' : (rings & bit) != 0 ? 'a' : 0);
    }

    /** Consumes characters until the word ends or a character is beyond ASCII. */
    private void readAscii() {
        if (unspaced) {
            return;
        }
        String text = this.text;
        int at = position;
        int size = length;
        int commonBits = LETTER_BIT;
        for (int end = text.length(); at < end; at++) {
            char c = text.charAt(at);
            int lower = c | 0x20;
            if (isAsciiLetterOrDigit(c)) {
                if (size == 0) {
                    start = at;
                }
                if (size < capacity) {
                    bytes[size++] = (byte) lower;
                    commonBits &= lower;
                }
            } else if (size > 0 || c >= 0x80) {
                break;
            }
        }
        position = at;
        length = size;
        hasDigit |= commonBits == 0;
    }

    /** Consumes one code point of the folded text, or returns false if the word ends before it. */
    private boolean readBeyondAscii() {
        int original = text.codePointAt(position);
        int range = WordTable.rangeOf(original);
        int kind = WordTable.kind(range);
        int codePoint = original;
        int lastPart = 0;
        if (kind >= WordTable.FOLDED) {
            lastPart = kind - WordTable.FOLDED;
            codePoint = WordTable.replacement(range, original, part);
            kind = codePoint < 0x80 ? WordTable.LETTER : WordTable.kind(WordTable.rangeOf(codePoint));
        } else if (isTimes(text, position)) {
            codePoint = 'x';
            kind = WordTable.LETTER;
        }
        if (length == 0) {
            start = position;
            unspaced = kind == WordTable.UNSPACED;
        } else if (kind == WordTable.SEPARATOR
                || kind == WordTable.UNSPACED
                || (unspaced && kind == WordTable.LETTER)) {
            return false;
        }
        if (kind != WordTable.SEPARATOR && kind != WordTable.IGNORED) {
            append(codePoint);
            hasDigit |= codePoint <= '9';
        }
        if (original <= COMBINING_RING && length > 0 && length < capacity) {
            markDigraph(original);
        }
        if (part++ == lastPart) {
            part = 0;
            position += Character.charCount(original);
        }
        return true;
    }

    /** Returns a part of a text that, on its own, has the words that it has within the text. */
    static String excerpt(String text, int start, int end) {
        StringBuilder part = new StringBuilder(end - start);
        for (int at = start; at < end; at++) {
            part.append(isTimes(text, at) ? 'x' : text.charAt(at));
        }
        return part.toString();
    }

    /** Returns whether the character is a × between digits, for which people type x. */
    private static boolean isTimes(String text, int at) {
        return text.charAt(at) == '×' && hasDigitBeside(text, at, -1) && hasDigitBeside(text, at, 1);
    }

    /** Returns whether a digit precedes (-1) or follows (1) the character, directly or beyond one space. */
    private static boolean hasDigitBeside(String text, int at, int side) {
        int next = at + (text.startsWith(" ", at + side) ? 2 * side : side);
        return next >= 0 && next < text.length() && (char) (text.charAt(next) - '0') < 10;
    }

    private void append(int next) {
        int codePoint = next;
        int syllable = lastEnd == length ? Hangul.compose(last, next) : 0;
        if (syllable != 0) {
            codePoint = syllable;
            length -= 3;
        }
        int size = codePoint < 0x80 ? 1 : codePoint < 0x800 ? 2 : codePoint < 0x10000 ? 3 : 4;
        if (length + size > capacity) {
            capacity = length;
            lastEnd = -1;
            return;
        }
        int rest = codePoint;
        for (int i = size - 1; i > 0; i--) {
            bytes[length + i] = (byte) (0x80 | (rest & 0x3f));
            rest >>= 6;
        }
        bytes[length] = (byte) (size == 1 ? rest : (0xf00 >> size) | rest);
        length += size;
        last = codePoint;
        lastEnd = length;
    }

    /** Notes if the character, which has just been consumed, gives the word's last letter a digraph. */
    private void markDigraph(int original) {
        long lastByte = 1L << (length - 1);
        int letter = bytes[length - 1];
        switch (original) {
            case 'ä', 'Ä', 'ö', 'Ö', 'ü', 'Ü', 'ø', 'Ø', COMBINING_DIAERESIS ->
                umlauts |= letter == 'a' || letter == 'o' || letter == 'u' ? lastByte : 0;
            case 'å', 'Å', COMBINING_RING -> rings |= letter == 'a' ? lastByte : 0;
            default -> {}
        }
    }
}
