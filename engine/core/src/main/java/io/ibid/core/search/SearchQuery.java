package io.ibid.core.search;

import java.util.List;

/**
 * The parsed form of the text that a user has typed into a search box. Immutable.
 *
 * @param root the condition; an {@link Or} without operands if the text has no words
 * @param terms the leaves of the condition, in the order of the text
 * @param truncated whether terms beyond {@link #TERMS_MAX}, or a phrase's words beyond {@link #PHRASE_WORDS_MAX}, were
 *     ignored
 */
public record SearchQuery(Node root, List<Term> terms, boolean truncated) {
    public static final int TERMS_MAX = 32;
    public static final int PHRASE_WORDS_MAX = 64;

    /** Parses any text, and never fails. */
    public static SearchQuery parse(String text) {
        return new SearchParser(text).query();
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
     * @param words one or more, in UTF-8 as the {@link Tokenizer} yields them; they must not be changed
     * @param prefix whether the last word stands for every word that begins with it
     * @param ranked whether RANK counts the term, which it does unless the term follows a NOT
     */
    public record Term(int index, List<byte[]> words, boolean prefix, boolean ranked) implements Node {}
}
