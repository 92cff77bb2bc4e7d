package io.ibid.core.search;

import java.util.ArrayList;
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
    private static final String SPACES = " \t\r\n\u00a0\u3000";

    /**
     * This many tokens hold more terms than the parser keeps, even if each term has AND NOT and the deepest
     * parentheses.
     */
    private static final int TOKENS_MAX = (SearchQuery.TERMS_MAX + 2) * (3 + 2 * SearchQuery.DEPTH_MAX);

    /** A term or a parenthesis. */
    static final class Token {
        /** The token as typed, if it is a parenthesis or one bare word (which may be an operator); otherwise empty. */
        String symbol;

        /** The offsets of a term's words in the query. */
        int start;

        int end;
        int words;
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

    private boolean isAfterDigit;
    private boolean isTooDeep;

    SearchLexer(String text) {
        this.text = text;
        Tokenizer tokenizer = new Tokenizer();
        int end = 0;
        for (tokenizer.reset(text); tokens.size() < TOKENS_MAX && tokenizer.next(); end = tokenizer.end()) {
            readPunctuation(end, tokenizer.start());
            addWord(tokenizer);
        }
        if (tokens.size() < TOKENS_MAX) {
            readPunctuation(end, text.length());
        }
    }

    List<Token> tokens() {
        return tokens;
    }

    /** Returns whether parentheses around a term were ignored. */
    boolean isTooDeep() {
        return isTooDeep;
    }

    /** See {@link SearchQuery#plain}. */
    static String escape(String typed) {
        int end = typed.length();
        boolean isFinished = false;
        while (end > 0 && Tokenizer.isSeparator(typed.codePointBefore(end))) {
            end -= Character.charCount(typed.codePointBefore(end));
            isFinished |= SPACES.indexOf(typed.charAt(end)) >= 0;
        }
        StringBuilder query = new StringBuilder(end + 1);
        for (int at = 0; at < end; at++) {
            char c = typed.charAt(at);
            boolean isSyntax = c == '(' || c == ')' || QUOTES.indexOf(c) >= 0 || STARS.indexOf(c) >= 0;
            query.append(isSyntax ? ' ' : c >= 'A' && c <= 'Z' ? (char) (c | 0x20) : c);
        }
        return query.append(isFinished || end == 0 ? "" : "*").toString();
    }

    private void addWord(Tokenizer tokenizer) {
        if (phrase == null) {
            for (; unopened > 0; unopened--) {
                tokens.add(new Token("("));
            }
            phrase = new Token(quoted ? "" : text.substring(tokenizer.start(), tokenizer.end()));
            phrase.start = tokenizer.start();
            tokens.add(phrase);
            isTooDeep |= depth > SearchQuery.DEPTH_MAX;
        } else {
            phrase.symbol = "";
            phrase.prefix = false;
        }
        phrase.end = tokenizer.end();
        isAfterDigit = WordForms.isDigit(tokenizer.bytes()[tokenizer.length() - 1]);
        if (phrase.words < SearchQuery.PHRASE_WORDS_MAX) {
            phrase.words++;
        } else {
            phrase.truncated = true;
        }
    }

    private void readPunctuation(int from, int to) {
        boolean hasJoiner = from < to && WordForms.isJoiner(text.charAt(from));
        if (hasJoiner && to == from + 1) {
            return;
        }
        // A star counts directly after a word, its joiner (wi-* finds WiFi), or the quote that closes a phrase.
        Token starred = phrase;
        for (int at = from; at < to; at++) {
            char c = text.charAt(at);
            if (starred != null && STARS.indexOf(c) >= 0) {
                starred.prefix = true;
                starred.symbol = "";
            }
            starred = hasJoiner && at == from ? starred : null;
            boolean isInchMark = isAfterDigit && at == from && !quoted;
            if (QUOTES.indexOf(c) >= 0 && !isInchMark) {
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
        if (c == '(' && ++depth <= SearchQuery.DEPTH_MAX) {
            unopened++;
        } else if (c == ')' && depth > 0 && depth-- <= SearchQuery.DEPTH_MAX) {
            if (unopened > 0) {
                unopened--;
            } else {
                tokens.add(new Token(")"));
            }
        }
    }
}
