package io.ibid.cli.lint;

import static io.ibid.cli.lint.QuoteForm.Escapes.BACKSLASH;
import static io.ibid.cli.lint.QuoteForm.Escapes.DOUBLED_QUOTE;
import static io.ibid.cli.lint.QuoteForm.Escapes.NONE;
import static io.ibid.cli.lint.QuoteForm.block;
import static io.ibid.cli.lint.QuoteForm.line;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The string literals of each language that has an SDK. A longer opening delimiter precedes its prefixes. */
@SuppressWarnings("ImmutableEnumChecker")
enum SourceLanguage {
    JAVA("java", Lexemes.CHARACTER, block(Lexemes.TRIPLE, Lexemes.TRIPLE, BACKSLASH), line("\"", "\"")),
    KOTLIN(
            "kt kts",
            Lexemes.CHARACTER,
            block(Lexemes.TRIPLE, Lexemes.TRIPLE, NONE).withHoles(Lexemes.DOLLAR),
            line("\"", "\"").withHoles(Lexemes.DOLLAR)),
    JAVASCRIPT(
            "js jsx mjs cjs ts tsx mts cts vue svelte",
            Lexemes.REGULAR_EXPRESSION + "|" + Lexemes.URL_IN_MARKUP,
            block("`", "`", BACKSLASH).withHoles("\\$\\{"),
            line("([\"'])", "%")),
    PYTHON(
            "py",
            "#.*",
            block("(?i)(?:r?f|fr)(\"\"\"|''')", "%", BACKSLASH).withHoles("\\{"),
            line("(?i)(?:r?f|fr)([\"'])", "%").withHoles("\\{"),
            block("[rR](\"\"\"|''')", "%", NONE),
            line("[rR]([\"'])", "%").raw(),
            block("(\"\"\"|''')", "%", BACKSLASH),
            line("([\"'])", "%")),
    DART(
            "dart",
            "#!.*",
            block("r(\"\"\"|''')", "%", NONE),
            line("r([\"'])", "%").raw(),
            block("(\"\"\"|''')", "%", BACKSLASH).withHoles(Lexemes.DOLLAR),
            line("([\"'])", "%").withHoles(Lexemes.DOLLAR)),
    SWIFT(
            "swift",
            "#!.*",
            block("(#+)\"\"\"", "\"\"\"%", NONE).withHoles("\\\\#+\\("),
            line("(#+)\"", "\"%").raw().withHoles("\\\\#+\\("),
            block(Lexemes.TRIPLE, Lexemes.TRIPLE, BACKSLASH).withHoles("\\\\\\("),
            line("\"", "\"").withHoles("\\\\\\(")),
    CSHARP(
            "cs",
            Lexemes.CHARACTER,
            block("\\$+(\"{3,})", "%", NONE).withHoles("\\{"),
            block("(\"{3,})", "%", NONE),
            block("(?:\\$@|@\\$)\"", "\"", DOUBLED_QUOTE).withHoles("\\{"),
            block("@\"", "\"", DOUBLED_QUOTE),
            line("\\$\"", "\"").withHoles("\\{"),
            line("\"", "\"")),
    GO("go", Lexemes.CHARACTER, block("`", "`", NONE), line("\"", "\"")),
    RUST("rs", Lexemes.CHARACTER, block("r(#*)\"", "\"%", NONE), block("\"", "\"", BACKSLASH)),
    C("c h cc cpp cxx hpp", Lexemes.CHARACTER, block("R\"(\\w{0,16})\\(", ")%\"", NONE), line("\"", "\""));

    private static final class Lexemes {
        static final String TRIPLE = "\"\"\"";
        static final String DOLLAR = "\\$[{\\p{L}_]";
        static final String CHARACTER = "'(?:\\\\.[^'\\n]{0,9}|[^'\\\\\\n])'";
        static final String REGULAR_EXPRESSION = "(?<=(?:[(,=:\\[!&|?]|=>|return)\\s?)/[^/\\n]{1,500}/";
        static final String URL_IN_MARKUP = "https?://";

        /** A comment that does not end takes the rest of the file, so that the file is read only once. */
        static final String SLASH_COMMENT = "//.*|/\\*(?s:.*?)(?:\\*/|\\z)";
    }

    private final List<String> extensions;
    private final String otherLexeme;
    final List<QuoteForm> quotes;

    /** @param otherLexeme matches what may contain a quote, and is neither a string nor a comment with slashes */
    SourceLanguage(String extensions, String otherLexeme, QuoteForm... quotes) {
        this.extensions = List.of(extensions.split(" ", -1));
        this.otherLexeme = otherLexeme;
        this.quotes = List.of(quotes);
    }

    /** Returns the language of a file by its extension, or null. */
    static @Nullable SourceLanguage of(Path file) {
        String name = String.valueOf(file.getFileName());
        String extension = name.substring(name.lastIndexOf('.') + 1);
        return Stream.of(values())
                .filter(language -> name.contains(".") && language.extensions.contains(extension))
                .findFirst()
                .orElse(null);
    }

    Pattern comments() {
        return Pattern.compile(this == PYTHON ? otherLexeme : Lexemes.SLASH_COMMENT);
    }

    Pattern otherLexemes() {
        return Pattern.compile(otherLexeme);
    }

    boolean nestsComments() {
        return this == KOTLIN || this == SWIFT || this == RUST || this == DART;
    }

    boolean joinsAdjacentLiterals() {
        return this == PYTHON || this == DART || this == C;
    }
}
