package io.ibid.core.search;

import static io.ibid.core.search.Tokenizer.WORD_BYTES_MAX;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Yields the <i>forms</i> of a string: its words as written, and what else people type for them. These are the parts of
 * a word with letters and digits (500, ml), joined words (tshirt), digraphs (mueller), and Arabic words without their
 * article. Stored indexes hold the forms, so a change needs a new {@link Tokenizer#VERSION}.
 *
 * <p>A form reaches from one <i>position</i> to another. Word n begins at position n × {@link #WORD_POSITIONS}, and
 * its parts at the positions that follow. Splitting allocates nothing. Confined to one thread.
 */
public final class WordForms {
    static final int WORD_POSITIONS = 8;

    /** The most words of a form. Only a form at the start of a compound, such as an ISBN, has that many. */
    static final int COMPOUND_WORDS_MAX = 8;

    private static final int JOINED_WORDS_MAX = 3;
    private static final int GROUP_DIGITS_MIN = 3;

    /** A word with more parts is probably a hash, and is not split. */
    private static final int PARTS_MAX = 6;

    private static final String HYPHENS = "-‐‑–－_";
    private static final String JOINERS = HYPHENS + "'‘’ʼʻʾʿ`´׳״./:@&・";
    private static final String SPACES = " \u00a0\u202f";

    /** The Arabic article, alone and after the particles that are written together with it. */
    private static final byte[][] ARTICLES = {utf8("ال"), utf8("لل"), utf8("وال"), utf8("بال"), utf8("كال"), utf8("فال")
    };

    /** Receives the forms. Those that end at a position come before those that begin there. */
    public interface Sink {
        /**
         * @param bytes a reused buffer with the form in UTF-8
         * @param written whether the form is a word of the {@link Tokenizer}
         */
        void form(byte[] bytes, int offset, int length, int from, int to, boolean written);
    }

    /** What connects a word with the one before it. */
    private enum Link {
        NONE,
        /** A space between a letter and a digit. */
        SPACE,
        /** A character such as a hyphen, which makes the words a <i>compound</i>. */
        JOINER
    }

    private final Sink sink;
    private final Tokenizer tokenizer = new Tokenizer();

    /** The latest linked words, without gaps. The last one is the current word. */
    private final byte[] run = new byte[COMPOUND_WORDS_MAX * WORD_BYTES_MAX];

    /** The offset of each word in {@link #run}, and of the run's end. */
    private final int[] offsets = new int[COMPOUND_WORDS_MAX + 1];

    /** For each byte of the run, the second letter of its digraph, or 0. All are 0 unless {@link #hasDigraphs}. */
    private final byte[] digraphs = new byte[run.length];

    private final byte[] expanded = new byte[WORD_BYTES_MAX + 2];
    private final int[] partOffsets = new int[PARTS_MAX + 1];
    private boolean hasDigraphs;
    private int runWords;

    /** How many words the compound has that ends the run. */
    private int compoundWords;

    /** The offset in the string after the run. */
    private int runEnd;

    private String text = "";

    /** The position at which the current word begins. */
    private int position;

    public WordForms(Sink sink) {
        this.sink = sink;
    }

    /** Returns whether the character connects two words, as in t-shirt, o'clock and 3.5. */
    static boolean isJoiner(char c) {
        return c != ' ' && JOINERS.indexOf(c) >= 0;
    }

    /** Passes the forms of a string to the sink. */
    public void split(String text) {
        for (reset(text); nextWord(); ) {
            emitWritten();
            emitOthers();
        }
    }

    /** Starts before the first word. The steps of {@link #split} let a scan skip the words that it does not need. */
    void reset(String text) {
        this.text = text;
        tokenizer.reset(text);
        position = -WORD_POSITIONS;
        runWords = 0;
    }

    boolean nextWord() {
        position += WORD_POSITIONS;
        return tokenizer.next();
    }

    byte firstByte() {
        return tokenizer.bytes()[0];
    }

    void emitWritten() {
        sink.form(tokenizer.bytes(), 0, tokenizer.length(), position, position + WORD_POSITIONS, true);
    }

    /** Emits the other forms that end in the current word. It must be called for every word. */
    void emitOthers() {
        if (runWords > 0 || tokenizer.hasDigit() || tokenizer.hasDigraph() || isArabic() || mayLinkLetters()) {
            extendRun();
        }
    }

    /** Returns whether the word begins with a character from U+0600 to U+067F. */
    private boolean isArabic() {
        return (firstByte() & 0xfe) == 0xd8;
    }

    /** Returns false if the next word is certainly not linked to the current one, given that this has no digit. */
    private boolean mayLinkLetters() {
        int gap = tokenizer.end();
        if (gap + 1 >= text.length()) {
            return false;
        }
        char next = text.charAt(gap + 1);
        return next >= '0' && (next <= '9' || next >= 0x80 || text.charAt(gap) != ' ');
    }

    private void extendRun() {
        if (tokenizer.isUnspaced()) {
            runWords = 0;
            return;
        }
        Link link = runWords > 0 && tokenizer.start() == runEnd + 1 ? link(text.charAt(runEnd)) : Link.NONE;
        runEnd = tokenizer.end();
        compoundWords = link == Link.JOINER ? compoundWords + 1 : 1;
        addToRun(link);
        emitFromRun(position);
        if (!tokenizer.hasDigit() && !mayLinkLetters()) {
            runWords = 0;
        }
    }

    private Link link(char gap) {
        boolean afterDigit = isDigit(run[offsets[runWords] - 1]);
        boolean beforeDigit = isDigit(tokenizer.bytes()[0]);
        if (afterDigit != beforeDigit && SPACES.indexOf(gap) >= 0) {
            return Link.SPACE;
        }
        if (afterDigit && gap == ',' && beginsWithThreeDigits()) {
            return Link.JOINER;
        }
        if (afterDigit && beforeDigit && HYPHENS.indexOf(gap) < 0 && !isGrouped()) {
            return Link.NONE;
        }
        return isJoiner(gap) ? Link.JOINER : Link.NONE;
    }

    /** Returns whether the current word can follow a thousands separator, as in 10,000mAh. */
    private boolean beginsWithThreeDigits() {
        int digits = 0;
        while (digits < tokenizer.length() && isDigit(tokenizer.bytes()[digits])) {
            digits++;
        }
        return digits == 3;
    }

    /** Returns whether the last two words are groups of one number, as in 702.611.50, unlike 1.5, 1/5 and 129.99. */
    private boolean isGrouped() {
        return offsets[runWords] - offsets[runWords - 1] >= GROUP_DIGITS_MIN
                && (compoundWords > 1 || tokenizer.length() >= GROUP_DIGITS_MIN);
    }

    private void addToRun(Link link) {
        if (link == Link.NONE) {
            runWords = 0;
            if (hasDigraphs) {
                Arrays.fill(digraphs, (byte) 0);
                hasDigraphs = false;
            }
        } else if (runWords == COMPOUND_WORDS_MAX) {
            dropFirstWord();
        }
        int start = offsets[runWords];
        System.arraycopy(tokenizer.bytes(), 0, run, start, tokenizer.length());
        offsets[++runWords] = start + tokenizer.length();
        hasDigraphs |= tokenizer.hasDigraph();
        for (int i = 0; hasDigraphs && i < tokenizer.length(); i++) {
            digraphs[start + i] = tokenizer.digraph(i);
        }
    }

    private void dropFirstWord() {
        int dropped = offsets[1];
        System.arraycopy(run, dropped, run, 0, offsets[runWords] - dropped);
        System.arraycopy(digraphs, dropped, digraphs, 0, offsets[runWords] - dropped);
        for (int i = 0; i < runWords; i++) {
            offsets[i] = offsets[i + 1] - dropped;
        }
        runWords--;
    }

    /** Emits the forms that end in the current word, which begins at the position {@code from}. */
    private void emitFromRun(int from) {
        int start = offsets[runWords - 1];
        int end = offsets[runWords];
        int to = from + WORD_POSITIONS;
        if (tokenizer.hasDigraph()) {
            emitDigraphs(start, end, from, to);
        }
        if (isArabic()) {
            emitWithoutArticle(start, end, from);
        }
        if (tokenizer.hasDigit()) {
            emitParts(start, end, from);
        }
        emitJoined(end, from, to);
    }

    /** Joins the words before the current one, which begins at the position {@code from}, with its bytes up to the end. */
    private void emitJoined(int end, int from, int to) {
        for (int joined = 2; joined <= runWords; joined++) {
            if (joined <= JOINED_WORDS_MAX || joined == compoundWords) {
                emit(offsets[runWords - joined], end, from - (joined - 1) * WORD_POSITIONS, to);
            }
        }
    }

    /** A rest that is shorter than the article suggests that the letters belong to the word. */
    private void emitWithoutArticle(int start, int end, int from) {
        for (byte[] article : ARTICLES) {
            int rest = start + article.length;
            if (end - rest >= article.length && Spelling.compare(run, start, article.length, article) == 0) {
                emit(rest, end, from, from + WORD_POSITIONS);
            }
        }
    }

    /** Splits a word between letters and digits. Emits each part, and the word's two sides at each such place. */
    private void emitParts(int start, int end, int from) {
        int parts = 0;
        for (int at = start; at < end; at++) {
            if (at == start || isDigit(run[at]) != isDigit(run[at - 1])) {
                if (parts == PARTS_MAX) {
                    return;
                }
                partOffsets[parts++] = at;
            }
        }
        for (int part = 1; part < parts; part++) {
            emit(start, partOffsets[part], from, from + part);
            if (part > 1) {
                emit(partOffsets[part - 1], partOffsets[part], from + part - 1, from + part);
            } else if (compoundWords > 1) {
                emitJoined(partOffsets[part], from, from + part);
            }
            emit(partOffsets[part], end, from + part, from + WORD_POSITIONS);
        }
    }

    private void emit(int start, int end, int from, int to) {
        emitTruncated(run, start, end - start, from, to);
        if (hasDigraphs) {
            emitDigraphs(start, end, from, to);
        }
    }

    private void emitDigraphs(int start, int end, int from, int to) {
        int length = 0;
        int at = start;
        for (; at < end && length <= WORD_BYTES_MAX; at++) {
            expanded[length++] = run[at];
            if (digraphs[at] != 0) {
                expanded[length++] = digraphs[at];
            }
        }
        if (length > at - start) {
            emitTruncated(expanded, 0, length, from, to);
        }
    }

    /** Cuts a form where the tokenizer would cut it as a word. */
    private void emitTruncated(byte[] bytes, int offset, int length, int from, int to) {
        int kept = Math.min(length, WORD_BYTES_MAX);
        while (kept < length && (bytes[offset + kept] & 0xc0) == 0x80) {
            kept--;
        }
        sink.form(bytes, offset, kept, from, to, false);
    }

    static boolean isDigit(byte b) {
        return b >= '0' && b <= '9';
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
