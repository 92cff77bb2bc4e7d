package io.ibid.cli.shell;

import java.util.Locale;
import java.util.Set;

/**
 * Finds the ends of statements in a string that may hold several or none. It tracks only strings, quoted names and
 * comments, and leaves everything else to the parser.
 */
final class StatementText {
    private static final Set<String> WRITING =
            Set.of("INSERT", "UPDATE", "DELETE", "EVICT", "TOMBSTONE", "CREATE", "DROP", "ALTER");
    private static final Set<String> OTHERS = Set.of("SELECT", "SHOW", "EXPLAIN", "PROFILE", "ADVISE", "SYNC");

    private final CharSequence text;
    private int at;

    private StatementText(CharSequence text, int from) {
        this.text = text;
        this.at = from;
    }

    /**
     * The result of a scan.
     *
     * @param semicolon the position of the first semicolon that ends a statement; negative if there is none
     * @param codeEnd the end of the last character before it that is neither blank nor in a comment; 0 if there is none
     * @param closedTo the start of an unterminated string, quoted name or comment; the text's length if there is none
     */
    record Found(int semicolon, int codeEnd, int closedTo) {}

    /**
     * Looks for the end of the first statement, starting at a position that is not within a string, quoted name or
     * comment.
     */
    static Found scan(CharSequence text, int from) {
        StatementText scan = new StatementText(text, from);
        int codeEnd = 0;
        while (scan.at < text.length()) {
            int start = scan.at;
            if (text.charAt(start) == ';') {
                return new Found(start, codeEnd, text.length());
            }
            boolean isCode = !isSpace(text.charAt(start)) && !scan.isAt("--") && !scan.isAt("/*");
            boolean isClosed = scan.skip();
            codeEnd = isCode ? scan.at : codeEnd;
            if (!isClosed) {
                return new Found(-1, codeEnd, start);
            }
        }
        return new Found(-1, codeEnd, text.length());
    }

    /** Returns whether the text has only blanks, comments and semicolons. */
    static boolean isBlank(String text) {
        Found found = scan(text, 0);
        return found.codeEnd() == 0 && (found.semicolon() < 0 || isBlank(text.substring(found.semicolon() + 1)));
    }

    /**
     * Returns whether the text's first statement changes documents, indexes or settings. Only its first words are read,
     * so it may be unfinished.
     */
    static boolean writes(String text) {
        StatementText words = new StatementText(text, 0);
        String first = words.nextWord();
        return switch (first) {
            case "PROFILE" -> WRITING.contains(words.nextWord());
            case "ADVISE" -> words.nextWord().equals("AND"); // ADVISE AND PROVISION
            default -> WRITING.contains(first);
        };
    }

    /** Returns whether the first word of the text can begin a statement. */
    static boolean beginsStatement(String text) {
        String first = new StatementText(text, 0).nextWord();
        return WRITING.contains(first) || OTHERS.contains(first);
    }

    /**
     * Returns the next word after blanks and comments, in upper case, or an empty string if something else comes first.
     */
    private String nextWord() {
        while (at < text.length() && (isSpace(text.charAt(at)) || isAt("--") || isAt("/*"))) {
            skip();
        }
        int start = at;
        while (at < text.length() && Character.isJavaIdentifierPart(text.charAt(at))) {
            at++;
        }
        return text.subSequence(start, at).toString().toUpperCase(Locale.ROOT);
    }

    /** Skips a character, or a whole string, quoted name or comment. Returns false if the latter is unterminated. */
    private boolean skip() {
        char first = text.charAt(at);
        if (first == '\'' || first == '"') {
            return skipString(first);
        }
        if (first == '`') {
            return skipTo("`", 1);
        }
        if (isAt("--")) {
            skipTo("\n", 2);
            return true;
        }
        if (isAt("/*")) {
            return skipTo("*/", 2);
        }
        at++;
        return true;
    }

    private boolean isAt(String start) {
        for (int i = 0; i < start.length(); i++) {
            if (at + i >= text.length() || text.charAt(at + i) != start.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    private boolean skipString(char quote) {
        for (at++; at < text.length(); at++) {
            char character = text.charAt(at);
            if (character == quote) {
                at++;
                return true;
            }
            if (character == '\\') {
                at++;
            }
        }
        at = text.length();
        return false;
    }

    private boolean skipTo(String end, int skipped) {
        at = Math.min(at + skipped, text.length());
        while (at < text.length()) {
            if (isAt(end)) {
                at += end.length();
                return true;
            }
            at++;
        }
        return false;
    }

    /** Includes the no-break spaces, as DQL does. */
    private static boolean isSpace(char character) {
        return Character.isWhitespace(character) || Character.isSpaceChar(character);
    }
}
