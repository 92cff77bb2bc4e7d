package io.ibid.core.search;

import java.util.ArrayList;
import java.util.List;

/** Finds one term among the forms of a field. Positions must never repeat, even in another field or document. */
final class TermMatcher {
    /** A power of two that exceeds the positions of the longest form. */
    private static final int SLOTS = 2 * WordForms.COMPOUND_WORDS_MAX * WordForms.WORD_POSITIONS;

    /** For each word of the term, the spellings that begin with it. */
    private final Spelling[][] spellings;

    /** A ring with the latest positions at which a partial match ends. Empty unless the term is a phrase. */
    private final long[] positions;

    /** For each of these positions, a mask in which bit n is set if the term's first n words end there. */
    private final long[] partialMatches;

    /** The same mask for the matches in which each word is written as it was typed, and their position. */
    private long literalMatches;

    private long literalPosition;
    private int literalOccurrences;
    private boolean isFound;

    TermMatcher(SearchQuery.Term term) {
        spellings = new Spelling[term.words()][];
        for (int word = 0; word < spellings.length; word++) {
            List<Spelling> beginning = new ArrayList<>();
            for (Spelling spelling : term.spellings()) {
                if (spelling.from() == word) {
                    beginning.add(spelling);
                }
            }
            spellings[word] = beginning.toArray(new Spelling[0]);
        }
        positions = new long[term.words() > 1 ? SLOTS : 0];
        partialMatches = new long[positions.length];
    }

    /** Forgets the occurrences. */
    void reset() {
        literalOccurrences = 0;
        isFound = false;
    }

    int occurrences() {
        return isFound ? SearchMatcher.occurrences(literalOccurrences) : 0;
    }

    /** Extends the partial matches by a form, which may also begin a new match. */
    void advance(byte[] form, int offset, int length, long from, long to, boolean written) {
        long literal = written ? (literalPosition == from ? literalMatches : 0) | 1 : 0;
        if (written) {
            literalPosition = to;
            literalMatches = 0;
        }
        for (long rest = endingAt(from) | 1; rest != 0; rest &= rest - 1) {
            int word = Long.numberOfTrailingZeros(rest);
            for (Spelling spelling : spellings[word]) {
                if (spelling.accepts(form, offset, length)) {
                    record(spelling.to(), to, spelling.typed() && (literal & (1L << word)) != 0);
                }
            }
        }
    }

    private void record(int words, long position, boolean isLiteral) {
        if (words == spellings.length) {
            isFound = true;
            literalOccurrences += isLiteral ? 1 : 0;
        } else {
            partialMatches[slot(position)] = endingAt(position) | (1L << words);
            positions[slot(position)] = position;
            literalMatches |= isLiteral ? 1L << words : 0;
        }
    }

    private long endingAt(long position) {
        return positions.length > 0 && positions[slot(position)] == position ? partialMatches[slot(position)] : 0;
    }

    private static int slot(long position) {
        return (int) (position & (SLOTS - 1));
    }
}
