package io.ibid.cli.lint;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One way in which a language writes a string literal.
 *
 * @param closing the closing delimiter, in which {@code %} stands for the first group of the opening one
 * @param hole matches the start of an interpolated part, and is null if the form has none
 */
record QuoteForm(
        Pattern opening,
        String closing,
        Escapes escapes,
        boolean spansLines,
        @Nullable Pattern hole) {
    enum Escapes {
        BACKSLASH,
        DOUBLED_QUOTE,
        NONE
    }

    /** Returns a form that ends on its line, and has escapes with a backslash. */
    static QuoteForm line(String opening, String closing) {
        return new QuoteForm(Pattern.compile(opening), closing, Escapes.BACKSLASH, false, null);
    }

    /** Returns a form that may span lines. */
    static QuoteForm block(String opening, String closing, Escapes escapes) {
        return new QuoteForm(Pattern.compile(opening), closing, escapes, true, null);
    }

    QuoteForm raw() {
        return new QuoteForm(opening, closing, Escapes.NONE, spansLines, hole);
    }

    QuoteForm withHoles(String start) {
        return new QuoteForm(opening, closing, escapes, spansLines, Pattern.compile(start));
    }
}
