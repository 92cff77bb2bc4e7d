package io.ibid.core.search;

import static io.ibid.core.search.WordForms.WORD_POSITIONS;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The {@linkplain WordForms forms} that may stand in a document for some words of a term. The arrays hold UTF-8, and
 * must not be changed.
 *
 * @param from the number of the first of these words in the term
 * @param to the number of the word after them
 * @param low the form, or the least prefix
 * @param high the greatest prefix, which differs from {@code low} only for an unfinished Hangul syllable
 * @param typed whether this is one word as it was typed
 */
@SuppressWarnings("ArrayRecordComponent")
public record Spelling(int from, int to, byte[] low, byte[] high, boolean prefix, boolean typed) {

    /**
     * Returns the spellings of a term's first words, beginning with its first word as it was typed. A typed word is not
     * split into parts, because documents have the joined form too.
     */
    static List<Spelling> of(String term, int words, boolean endsWithPrefix) {
        List<Spelling> spellings = new ArrayList<>();
        int end = words * WORD_POSITIONS;
        WordForms.Sink sink = (bytes, offset, length, from, to, written) -> {
            if (to <= end && from % WORD_POSITIONS == 0 && to % WORD_POSITIONS == 0) {
                byte[] form = Arrays.copyOfRange(bytes, offset, offset + length);
                Spelling spelling = new Spelling(
                        from / WORD_POSITIONS, to / WORD_POSITIONS, form, form, endsWithPrefix && to == end, written);
                spellings.add(spelling);
                if (spelling.prefix) {
                    spellings.addAll(Hangul.continuations(spelling));
                }
            }
        };
        new WordForms(sink).split(term);
        return spellings;
    }

    boolean accepts(byte[] form, int offset, int length) {
        if (!prefix) {
            return length == low.length && compare(form, offset, length, low) == 0;
        }
        int order = compare(form, offset, length, low);
        return order == 0 || (order > 0 && compare(form, offset, length, high) <= 0);
    }

    /** Compares the beginning of a form with a prefix. */
    static int compare(byte[] form, int offset, int length, byte[] prefix) {
        for (int i = 0; i < prefix.length; i++) {
            int order = i == length ? -1 : (form[offset + i] & 0xff) - (prefix[i] & 0xff);
            if (order != 0) {
                return order;
            }
        }
        return 0;
    }
}
