package io.ibid.core.search;

import java.util.ArrayList;
import java.util.List;

/**
 * The parsed form of the text that a user has typed into a search box. Immutable.
 *
 * @param root the condition; an {@link Or} without operands if the text has no words
 * @param terms the leaves of the condition, in the order of the text
 * @param truncated whether terms beyond {@link #TERMS_MAX}, or a phrase's words beyond {@link #PHRASE_WORDS_MAX}, were
 *     ignored
 * @param tooDeep whether parentheses beyond {@link #DEPTH_MAX} were ignored
 */
public record SearchQuery(Node root, List<Term> terms, boolean truncated, boolean tooDeep) {
    public static final int TERMS_MAX = 32;
    public static final int PHRASE_WORDS_MAX = 64;

    /** Deeper parentheses are ignored, which bounds the recursion. */
    public static final int DEPTH_MAX = 8;

    /** Parses any text, and never fails. */
    public static SearchQuery parse(String text) {
        return new SearchParser(text).query();
    }

    /**
     * Returns the query for all words of a text, in which nothing is syntax. The last word is a prefix unless a space
     * follows it.
     */
    public static String plain(String typed) {
        return SearchLexer.escape(typed);
    }

    /** Returns a warning for each limit that the query exceeds. */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (truncated) {
            warnings.add("MATCH and RANK ignored a search query's terms beyond " + TERMS_MAX
                    + ", or a phrase's words beyond " + PHRASE_WORDS_MAX);
        }
        if (tooDeep) {
            warnings.add("MATCH and RANK ignored a search query's parentheses beyond a depth of " + DEPTH_MAX);
        }
        return warnings;
    }

    /** A condition on a document's words. A condition is always false for a document that has none of its terms. */
    public sealed interface Node {}

    /** Holds if all of its two or more operands hold. */
    public record And(List<Node> operands) implements Node {}

    /** Holds if any operand holds. */
    public record Or(List<Node> operands) implements Node {}

    /** Holds if {@code wanted} holds and {@code unwanted} does not. */
    public record Not(Node wanted, Node unwanted) implements Node {}

    /**
     * A word, or a phrase: several words that follow each other in one string.
     *
     * @param index the term's place in {@link SearchQuery#terms}
     * @param words the number of its words, at least one
     * @param spellings the term occurs where consecutive forms fit spellings that cover all its words. The first is the
     *     first word as it was typed
     * @param ranked whether RANK counts the term, which it does unless the term follows a NOT
     */
    public record Term(int index, int words, List<Spelling> spellings, boolean ranked) implements Node {}
}
