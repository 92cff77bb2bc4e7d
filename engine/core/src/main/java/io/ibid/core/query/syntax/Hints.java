package io.ibid.core.query.syntax;

import com.google.re2j.Pattern;
import io.ibid.core.error.NearestName;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** Hints that are added to a syntax error if the intended text can be guessed. */
final class Hints {
    /**
     * The keywords that begin a clause after an expression or a collection, where a mistyped one is read as an alias.
     */
    private static final List<String> CLAUSES = List.of(
            "FROM",
            "WHERE",
            "GROUP",
            "HAVING",
            "ORDER",
            "LIMIT",
            "OFFSET",
            "SET",
            "UNSET",
            "APPLY",
            "RETURNING",
            "USE",
            "JOIN");

    private static final List<String> STATEMENTS = List.of(
            "SELECT", "INSERT", "UPDATE", "DELETE", "EVICT", "CREATE", "DROP", "ALTER", "SHOW", "EXPLAIN", "PROFILE",
            "ADVISE");

    private Hints() {}

    /** Returns the clause keyword that a word resembles, or an empty string. */
    static String clause(String word) {
        return NearestName.typo(word, CLAUSES);
    }

    /** Returns the expected keyword that the found word resembles, or an empty string. */
    static String word(String expected, String found) {
        if (expected.equals(TokenKind.END_OF_TEXT.text())) {
            return clause(found);
        }
        if (expected.equals("a statement")) {
            return NearestName.typo(found, STATEMENTS);
        }
        List<String> words = Arrays.stream(Pattern.compile(", | or ").split(expected))
                .filter(it -> it.length() > 2 && it.equals(it.toUpperCase(Locale.ROOT)))
                .toList();
        return words.isEmpty() ? "" : NearestName.typo(found, words);
    }

    /** Returns what to write instead of a character from another language, or an empty string. */
    static String character(int codePoint) {
        return switch (codePoint) {
            case '&' -> ", write AND";
            case '|' -> ", write OR, or || to join strings";
            case '!' -> ", write NOT";
            default ->
                Character.isLetter(codePoint) ? "; quote a name in backticks if it has letters other than a to z" : "";
        };
    }
}
