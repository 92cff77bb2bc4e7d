package io.ibid.core.query.syntax;

import static io.ibid.core.error.ErrorCode.QUERY_INVALID;
import static io.ibid.core.error.ErrorCode.QUERY_UNSUPPORTED;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.RoundedNumbers;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads tokens one after another, and builds the errors about the current token. */
final class TokenReader {
    private static final int SHOWN_MAX = 40;

    private final String text;
    private final StatementTokens tokens;
    private final Literals literals;
    private final boolean withPlaces;
    private final int nestingMax;
    private int index;
    private @Nullable String roundingWarning;

    /** The offset of the first integer literal beyond 64 bits, or -1. */
    private int longIntegerAt = -1;

    /** @param nestingMax the deepest nesting that the parsers may accept */
    TokenReader(String text, boolean withPlaces, int nestingMax) {
        this.nestingMax = nestingMax;
        this.text = text;
        this.tokens = Lexer.scan(text);
        this.literals = new Literals(text);
        this.withPlaces = withPlaces;
    }

    TokenKind kind() {
        return tokens.kind(index);
    }

    /** Returns the kind of the token that many positions ahead, or END_OF_TEXT beyond the end. */
    TokenKind kind(int ahead) {
        return tokens.kind(Math.min(index + ahead, tokens.size() - 1));
    }

    /** Returns the offset of the current token, as the tree stores it. */
    int at() {
        return withPlaces ? tokens.start(index) : 0;
    }

    void skip() {
        index++;
    }

    boolean is(TokenKind kind) {
        return tokens.kind(index) == kind;
    }

    boolean is(TokenKind first, TokenKind second) {
        return is(first) && kind(1) == second;
    }

    boolean accept(TokenKind kind) {
        if (tokens.kind(index) == kind) {
            index++;
            return true;
        }
        return false;
    }

    void expect(TokenKind kind) {
        if (!accept(kind)) {
            throw expected(kind.text());
        }
    }

    /** @param remedy is added to the error, for an author who meant another construct */
    void expect(TokenKind kind, String remedy) {
        if (!accept(kind)) {
            throw error("expected " + kind.text() + ", found " + found() + "; " + remedy);
        }
    }

    boolean isName() {
        return kind().isName();
    }

    /**
     * Returns whether a value, a name or a parameter begins that many tokens ahead. A minus or a bracket does not
     * count, because it could continue a preceding field.
     */
    boolean isValue(int ahead) {
        return switch (kind(ahead)) {
            case STRING_LITERAL,
                    INTEGER_LITERAL,
                    HEX_LITERAL,
                    FLOAT_LITERAL,
                    TRUE,
                    FALSE,
                    NULL,
                    OPEN,
                    OPEN_BRACE,
                    CASE,
                    CAST,
                    ANY,
                    EVERY -> true;
            default -> kind(ahead).isName() || isParameter(ahead);
        };
    }

    /** Returns whether a parameter, which is a colon directly before a word, begins that many tokens ahead. */
    boolean isParameter(int ahead) {
        TokenKind next = kind(ahead + 1);
        return kind(ahead) == TokenKind.COLON
                && (next == TokenKind.WORD || next.isKeyword())
                && tokens.end(index + ahead) == tokens.start(index + ahead + 1);
    }

    /** Reads a name: a bare word that is not reserved, or one in backticks. */
    String name() {
        if (!isName()) {
            throw expected("identifier");
        }
        return anyWord();
    }

    /** Reads a name at a position where only a name is possible, so that reserved words are accepted too. */
    String freeName() {
        if (!isName() && !kind().isKeyword()) {
            throw expected("identifier");
        }
        return anyWord();
    }

    /** Reads the name after a dot. A reserved word counts as a name only if it follows the dot without a space. */
    String member() {
        boolean adjacent = index > 0 && tokens.end(index - 1) == tokens.start(index);
        return adjacent ? freeName() : name();
    }

    private String anyWord() {
        TokenKind kind = kind();
        int at = index++;
        return kind == TokenKind.QUOTED_NAME
                ? literals.quotedName(tokens.start(at), tokens.end(at))
                : text.substring(tokens.start(at), tokens.end(at));
    }

    /** Reads {@code a.b.c}. */
    List<String> path() {
        return path(name());
    }

    /** Reads the rest of a path after its first name. */
    List<String> path(String head) {
        if (!is(TokenKind.DOT)) {
            return List.of(head);
        }
        List<String> names = new ArrayList<>();
        names.add(head);
        while (accept(TokenKind.DOT)) {
            requireLevels(names.size() + 1);
            names.add(member());
        }
        return names;
    }

    /** Returns whether {@code [:key]} begins here. */
    boolean isKey() {
        return is(TokenKind.OPEN_BRACKET) && isParameter(1);
    }

    /** Reads {@code [:key]}. */
    Expression.Parameter key() {
        expect(TokenKind.OPEN_BRACKET);
        Expression.Parameter key = new Expression.Parameter(at(), parameterName());
        expect(TokenKind.CLOSE_BRACKET);
        return key;
    }

    String parameterName() {
        index++;
        int at = index++;
        return text.substring(tokens.start(at), tokens.end(at));
    }

    String string() {
        if (!is(TokenKind.STRING_LITERAL)) {
            throw expected("string");
        }
        int at = index++;
        return literals.string(tokens.start(at), tokens.end(at));
    }

    /** Reads a string of exactly one character. */
    int character() {
        if (is(TokenKind.STRING_LITERAL)) {
            String text = literals.string(tokens.start(index), tokens.end(index));
            if (!text.isEmpty() && text.codePointCount(0, text.length()) == 1) {
                index++;
                return text.codePointAt(0);
            }
        }
        throw expected("a string of one character");
    }

    Value number(boolean negative) {
        int at = index++;
        int start = tokens.start(at);
        int end = tokens.end(at);
        Value number = literals.number(tokens.kind(at), start, end, negative);
        if (longIntegerAt < 0
                && number instanceof Value.Float
                && (tokens.kind(at) == TokenKind.INTEGER_LITERAL || tokens.kind(at) == TokenKind.HEX_LITERAL)) {
            longIntegerAt = start;
        }
        if (roundingWarning == null
                && number instanceof Value.Float
                && literals.isRounded(tokens.kind(at), start, end)) {
            String digits = end - start <= SHOWN_MAX
                    ? text.substring(start, end)
                    : text.substring(start, start + SHOWN_MAX) + "...";
            roundingWarning = RoundedNumbers.warning("the number " + (negative ? "-" : "") + digits);
        }
        return number;
    }

    /** Fails if an integer that was read has become a float. */
    void requireExactIntegers() {
        if (longIntegerAt >= 0) {
            throw QueryException.at(
                    ErrorCode.QUERY_INVALID,
                    "a mutation cannot have an integer beyond 64 bits; write it as a string, or as a float with .0",
                    text,
                    longIntegerAt);
        }
    }

    /** Returns the warning for the first number that was read and rounded, or null if there is none. */
    @Nullable
    String roundingWarning() {
        return roundingWarning;
    }

    Command.Directive directive() {
        int at = at();
        int start = tokens.start(index);
        int end = tokens.end(index);
        index++;
        boolean block = text.charAt(start) == '/';
        return new Command.Directive(at, text.substring(start + 3, block ? end - 2 : end));
    }

    /** Returns whether the current token is exactly this string, which distinguishes {@code =} from {@code ==}. */
    boolean reads(String exact) {
        return tokens.end(index) - tokens.start(index) == exact.length() && text.startsWith(exact, tokens.start(index));
    }

    /** Returns whether the current token is this word, ignoring case, either bare or in quotes. */
    boolean readsWord(String word) {
        int quotes = is(TokenKind.STRING_LITERAL) ? 1 : 0;
        int start = tokens.start(index) + quotes;
        return tokens.end(index) - quotes - start == word.length()
                && text.regionMatches(true, start, word, 0, word.length());
    }

    /** Returns whether the token that many positions ahead is this bare word, ignoring case. */
    boolean isWord(int ahead, String word) {
        int at = Math.min(index + ahead, tokens.size() - 1);
        return tokens.end(at) - tokens.start(at) == word.length()
                && text.regionMatches(true, tokens.start(at), word, 0, word.length());
    }

    /** Returns the text from the token with that index to the last one that was read. */
    String sourceFrom(int first) {
        return text.substring(tokens.start(first), tokens.end(index - 1));
    }

    QueryException errorAt(int at, String message) {
        return QueryException.at(QUERY_INVALID, message, text, at);
    }

    QueryException expected(String what) {
        return error("expected " + what + ", found " + found() + hint(what));
    }

    private String hint(String wanted) {
        if (kind() == TokenKind.WORD) {
            String meant = Hints.word(wanted, word(index));
            return meant.isEmpty() ? "" : ", did you mean " + meant + "?";
        }
        boolean isName = wanted.equals("identifier") || wanted.equals("an expression");
        if (isName && kind().isReserved() && !beginsOperand(kind(1))) {
            return ", which is a reserved word; quote it in backticks to use it as a name";
        }
        boolean isDoubled = kind() == TokenKind.STRING_LITERAL
                && index > 0
                && tokens.kind(index - 1) == TokenKind.STRING_LITERAL
                && tokens.end(index - 1) == tokens.start(index);
        return isDoubled ? "; escape a quote inside a string with a backslash" : "";
    }

    private static boolean beginsOperand(TokenKind next) {
        return next.isName() || next == TokenKind.STRING_LITERAL || next == TokenKind.COLON || next == TokenKind.STAR;
    }

    /**
     * Returns the error for tokens after the end of a statement. The previous word may be a mistyped clause that was
     * read as an alias.
     */
    QueryException expectedEnd(int aliasIndex) {
        if (aliasIndex == index - 1 && aliasIndex > 0) {
            String meant = Hints.clause(word(aliasIndex));
            if (!meant.isEmpty()) {
                String message = "unexpected " + word(aliasIndex) + ", did you mean " + meant + "?";
                return QueryException.at(QUERY_INVALID, message, text, tokens.start(aliasIndex));
            }
        }
        return expected(TokenKind.END_OF_TEXT.text());
    }

    private String word(int at) {
        return text.substring(tokens.start(at), tokens.end(at));
    }

    /** Returns the tokens that were read since the one with this index, with a single space for each gap. */
    String compactTextFrom(int first) {
        StringBuilder out = new StringBuilder(word(first));
        for (int i = first + 1; i < index; i++) {
            if (tokens.end(i - 1) < tokens.start(i)) {
                // A directive may be a line comment.
                out.append(tokens.kind(i - 1) == TokenKind.DIRECTIVE ? '\n' : ' ');
            }
            out.append(text, tokens.start(i), tokens.end(i));
        }
        return out.toString();
    }

    /** Returns the index of the current token. */
    int index() {
        return index;
    }

    /** Rejects a statement that is nested deeper than this reader allows. */
    void requireLevels(int levels) {
        if (QueryThreshold.STATEMENT_NESTING_LEVELS.observe(levels > nestingMax)) {
            throw error(Parser.tooDeep(nestingMax));
        }
    }

    QueryException error(String message) {
        return QueryException.at(QUERY_INVALID, message, text, tokens.start(index));
    }

    QueryException unsupported(String what) {
        return QueryException.at(QUERY_UNSUPPORTED, what + " is not supported", text, tokens.start(index));
    }

    /**
     * Returns the error for {@code USE IDS (...)}, which quotes the parenthesized list. Parsing cannot continue
     * afterwards.
     */
    QueryException parenthesesRefused() {
        int first = index;
        StringBuilder shown = new StringBuilder();
        int open = 0;
        do {
            open += is(TokenKind.OPEN) ? 1 : is(TokenKind.CLOSE) ? -1 : 0;
            shown.append(text, tokens.start(index), tokens.end(index)).append(is(TokenKind.COMMA) ? " " : "");
            index++;
        } while (open > 0 && !is(TokenKind.END_OF_TEXT) && shown.length() < SHOWN_MAX * 2);
        index = first;
        return unsupported(shown.toString());
    }

    private String found() {
        if (is(TokenKind.END_OF_TEXT)) {
            return TokenKind.END_OF_TEXT.text();
        }
        String found = text.substring(tokens.start(index), tokens.end(index));
        return found.codePointCount(0, found.length()) <= SHOWN_MAX
                ? found
                : found.substring(0, found.offsetByCodePoints(0, SHOWN_MAX)) + "...";
    }
}
