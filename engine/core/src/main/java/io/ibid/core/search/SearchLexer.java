package io.ibid.core.search;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Splits a search query into terms and parentheses. The {@link Tokenizer} finds the words, and the punctuation between
 * them decides which of them form a phrase. In the output, every pair of parentheses holds a term, and every closing
 * parenthesis has an opening one.
 */
final class SearchLexer {
    private static final String QUOTES = "\"“”„‟«»＂";
    private static final String STARS = "*＊";
    /** One of these characters between two words makes the words a phrase, as in t-shirt, o'clock and 3.5. */
    private static final String JOINERS = "-‐‑–'‘’ʼ._/:@&・";

    /** Deeper parentheses are ignored, which bounds the recursion. */
    private static final int DEPTH_MAX = 8;
    /**
     * This many tokens hold more terms than the parser keeps, even if each term has AND NOT and the deepest
     * parentheses.
     */
    private static final int TOKENS_MAX = (SearchQuery.TERMS_MAX + 2) * (3 + 2 * DEPTH_MAX);

    /** A term or a parenthesis. */
    static final class Token {
        /** The token as typed, if it is a parenthesis or one bare word (which may be an operator); otherwise empty. */
        String symbol;

        final List<byte[]> words = new ArrayList<>();
        boolean prefix;
        boolean truncated;

        Token(String symbol) {
            this.symbol = symbol;
        }
    }

    private final String text;
    private final List<Token> tokens = new ArrayList<>();
    /** The term that the next word continues, if any. */
    private @Nullable Token phrase;

    private boolean quoted;
    private int depth;
    /** How many opening parentheses wait for their first term. */
    private int unopened;

    private SearchLexer(String text) {
        this.text = text;
    }

    static List<Token> tokens(String text) {
        SearchLexer lexer = new SearchLexer(text);
        Tokenizer tokenizer = new Tokenizer();
        int end = 0;
        for (tokenizer.reset(text); lexer.tokens.size() < TOKENS_MAX && tokenizer.next(); end = tokenizer.end()) {
            lexer.readPunctuation(end, tokenizer.start());
            lexer.addWord(tokenizer);
        }
        if (lexer.tokens.size() < TOKENS_MAX) {
            lexer.readPunctuation(end, text.length());
        }
        return lexer.tokens;
    }

    private void addWord(Tokenizer tokenizer) {
        if (phrase == null) {
            for (; unopened > 0; unopened--) {
                tokens.add(new Token("("));
            }
            phrase = new Token(quoted ? "" : text.substring(tokenizer.start(), tokenizer.end()));
            tokens.add(phrase);
        } else {
            phrase.symbol = "";
            phrase.prefix = false;
        }
        if (phrase.words.size() < SearchQuery.PHRASE_WORDS_MAX) {
            phrase.words.add(Arrays.copyOf(tokenizer.bytes(), tokenizer.length()));
        } else {
            phrase.truncated = true;
        }
    }

    private void readPunctuation(int from, int to) {
        if (to == from + 1 && JOINERS.indexOf(text.charAt(from)) >= 0) {
            return;
        }
        // A star counts directly after a word, or directly after the quote that closes a phrase.
        Token starred = phrase;
        for (int at = from; at < to; at++) {
            char c = text.charAt(at);
            if (starred != null && STARS.indexOf(c) >= 0) {
                starred.prefix = true;
                starred.symbol = "";
            }
            starred = null;
            if (QUOTES.indexOf(c) >= 0) {
                starred = quoted ? phrase : null;
                quoted = !quoted;
                phrase = null;
            } else if (!quoted) {
                phrase = null;
                readParenthesis(c);
            }
        }
    }

    private void readParenthesis(char c) {
        if (c == '(' && ++depth <= DEPTH_MAX) {
            unopened++;
        } else if (c == ')' && depth > 0 && depth-- <= DEPTH_MAX) {
            if (unopened > 0) {
                unopened--;
            } else {
                tokens.add(new Token(")"));
            }
        }
    }
}
