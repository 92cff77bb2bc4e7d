package io.ibid.core.query.syntax;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses a statement into a syntax tree. It accepts the whole language, and later stages decide what can be run. */
public final class Parser {

    /** The greatest height of a tree, and the deepest nesting of brackets. */
    public static final int NESTING_MAX =
            (int) QueryThreshold.STATEMENT_NESTING_LEVELS.range().production();

    /**
     * The deepest nesting that is safe to parse on any thread's stack. A level takes up to 5 KB of stack, depending on
     * how the JIT has compiled this package. Deeper statements need a larger stack; see {@link #nestsDeeply}.
     */
    public static final int SHALLOW = 64;

    private final TokenReader in;
    private final ExpressionParser expressions;
    private final SelectParser selects;
    private final MutationParser mutations;

    private Parser(String text, boolean withPlaces, int nestingMax) {
        if (TextLength.exceeds(text, QueryThreshold.STATEMENT_BYTES)) {
            String tooLong = "the statement is longer than " + QueryThreshold.STATEMENT_BYTES.intValue() + " bytes";
            throw QueryException.at(ErrorCode.QUERY_INVALID, tooLong, text, 0);
        }
        in = new TokenReader(text, withPlaces, nestingMax);
        expressions = new ExpressionParser(in);
        selects = new SelectParser(in, expressions);
        mutations = new MutationParser(in, expressions, selects);
    }

    /**
     * Parses one statement, with at most one semicolon after it.
     *
     * @throws QueryException {@code query/invalid} with the position of the first unexpected token, or
     *     {@code query/unsupported} for clauses of other SQL dialects
     */
    public static Command parse(String text) {
        return parse(text, QueryThreshold.STATEMENT_NESTING_LEVELS.intValue());
    }

    /** Like {@link #parse(String)}, but with the given limit on nesting. */
    public static Command parse(String text, int nestingMax) {
        return parseWithWarnings(text, nestingMax).command();
    }

    /** A statement's tree, and the warnings about its text. */
    public record Parsed(Command command, List<String> warnings) {}

    /** Like {@link #parse(String)}, with a warning for the first number that is rounded. */
    public static Parsed parseWithWarnings(String text) {
        return parseWithWarnings(text, QueryThreshold.STATEMENT_NESTING_LEVELS.intValue());
    }

    /** Like {@link #parseWithWarnings(String)}, but with the given limit on nesting. */
    public static Parsed parseWithWarnings(String text, int nestingMax) {
        Parser parser = new Parser(text, true, nestingMax);
        Command command = parser.whole(parser.command(null));
        if (command.inner() instanceof Command.Insert
                || command.inner() instanceof Command.Update
                || command.inner() instanceof Command.Remove
                || command.inner() instanceof Command.Tombstone) {
            parser.in.requireExactIntegers();
        }
        String rounded = parser.in.roundingWarning();
        return new Parsed(command, rounded == null ? List.of() : List.of(rounded));
    }

    /**
     * Returns whether a statement nests deeper than {@link #SHALLOW}, so that it should be prepared on a thread with a
     * megabyte or two of stack.
     */
    public static boolean nestsDeeply(String text) {
        if (text.length() <= SHALLOW) {
            return false;
        }
        try {
            parse(text, SHALLOW);
            return false;
        } catch (QueryException refused) {
            return refused.bareText().equals(tooDeep(SHALLOW));
        }
    }

    static String tooDeep(int nestingMax) {
        return "the statement is nested deeper than " + nestingMax + " levels";
    }

    /** Parses one expression, which may have no subquery. */
    public static Expression parseExpression(String text) {
        Parser parser = new Parser(text, true, QueryThreshold.STATEMENT_NESTING_LEVELS.intValue());
        Expression expression = parser.whole(parser.expressions.parse());
        rejectSubqueries(expression, text);
        return expression;
    }

    /** @throws QueryException {@code query/unsupported} if the written expression contains a subquery */
    public static void rejectSubqueries(Expression expression, String text) {
        if (expression instanceof Expression.Subquery) {
            throw misplacedSubquery(expression, text);
        }
        Trees.forEachChild(expression, child -> rejectSubqueries(child, text));
    }

    /** Returns the error for a subquery in a subscription, a rule, or another place that allows none. */
    public static QueryException misplacedSubquery(Expression subquery, String text) {
        return QueryException.at(
                ErrorCode.QUERY_UNSUPPORTED,
                "A subquery is not supported here; only queries, observers and mutations may have one",
                text,
                subquery.at());
    }

    /**
     * Parses a statement into a tree whose offsets are all 0, so that the trees of differently formatted statements can
     * be compared.
     */
    static Command parseWithoutPlaces(String text) {
        Parser parser = new Parser(text, false, QueryThreshold.STATEMENT_NESTING_LEVELS.intValue());
        return parser.whole(parser.command(null));
    }

    private <T> T whole(T tree) {
        if (in.accept(TokenKind.SEMICOLON)) {
            if (!in.is(TokenKind.END_OF_TEXT)) {
                throw in.error("only one statement can be executed at a time");
            }
            return tree;
        }
        selects.refuseForeignClause();
        if (!in.is(TokenKind.END_OF_TEXT)) {
            throw in.expectedEnd(selects.lastAlias());
        }
        return tree;
    }

    /** Reads the leading directive comment, if there is one. */
    private Command.@Nullable Directive directive(Command.@Nullable Directive before) {
        if (before != null && in.is(TokenKind.DIRECTIVE)) {
            throw in.error("a statement may have only one directive comment");
        }
        return in.is(TokenKind.DIRECTIVE) ? in.directive() : before;
    }

    /** @param outer a directive comment that precedes an enclosing EXPLAIN or the like */
    private Command command(Command.@Nullable Directive outer) {
        Command.Directive directive = directive(outer);
        if (isWord("EXECUTE")) {
            return executeFunction();
        }
        int at = in.at();
        return switch (in.kind()) {
            case SELECT -> selects.select(directive);
            case INSERT -> mutations.insert(directive);
            case UPDATE -> mutations.update(directive);
            case DELETE, EVICT -> mutations.remove(directive);
            case TOMBSTONE -> mutations.tombstone(directive);
            case CREATE -> createIndex(directive);
            case DROP -> dropIndex();
            case ALTER -> alterSystem();
            case SHOW -> show();
            case EXPLAIN -> {
                in.skip();
                yield new Command.Explain(at, explained("EXPLAIN", directive));
            }
            case PROFILE -> {
                in.skip();
                yield new Command.Profile(at, explained("PROFILE", directive));
            }
            case ADVISE -> {
                in.skip();
                yield advise(at, directive);
            }
            case SYNC -> remoteQuery();
            default -> {
                selects.refuseForeignClause();
                throw in.expected("a statement");
            }
        };
    }

    private Command explained(String what, Command.@Nullable Directive outer) {
        Command.Directive directive = directive(outer);
        if (in.is(TokenKind.ADVISE) && what.equals("EXPLAIN")) {
            int at = in.at();
            in.skip();
            return advise(at, directive);
        }
        boolean index = (in.is(TokenKind.CREATE) || in.is(TokenKind.DROP)) && what.equals("EXPLAIN");
        if (!index && !isQueryStart()) {
            throw in.expected("a statement that " + what + " can show");
        }
        return command(directive);
    }

    private boolean isQueryStart() {
        return switch (in.kind()) {
            case SELECT, INSERT, UPDATE, DELETE, EVICT -> true;
            default -> false;
        };
    }

    private Command advise(int at, Command.@Nullable Directive outer) {
        boolean provision = in.accept(TokenKind.AND);
        if (provision) {
            in.expect(TokenKind.PROVISION);
        }
        Command.Directive directive = directive(outer);
        if (!isQueryStart()) {
            throw in.expected("a statement that ADVISE supports");
        }
        return new Command.Advise(at, provision, command(directive));
    }

    private Command createIndex(Command.@Nullable Directive directive) {
        int at = in.at();
        in.expect(TokenKind.CREATE);
        boolean fulltext = in.isName() && in.readsWord("FULLTEXT");
        if (fulltext) {
            in.skip();
        }
        in.expect(TokenKind.INDEX);
        boolean ifNotExists = in.is(TokenKind.IF, TokenKind.NOT);
        if (ifNotExists) {
            in.skip();
            in.skip();
            in.expect(TokenKind.EXISTS);
        }
        IndexReference index = indexReference();
        in.expect(TokenKind.OPEN);
        List<Command.IndexKey> keys = new ArrayList<>();
        do {
            int keyAt = in.at();
            boolean distinct = in.accept(TokenKind.DISTINCT);
            if (in.is(TokenKind.SELECT) || expressions.isSubquery()) {
                throw in.unsupported("A subquery in an index");
            }
            List<String> names = in.path();
            boolean descending = in.accept(TokenKind.DESC);
            if (!descending) {
                in.accept(TokenKind.ASC);
            }
            keys.add(new Command.IndexKey(keyAt, distinct, names, descending));
        } while (in.accept(TokenKind.COMMA));
        in.expect(TokenKind.CLOSE);
        return new Command.CreateIndex(at, directive, fulltext, ifNotExists, index.name(), index.collection(), keys);
    }

    private record IndexReference(String name, Command.CollectionReference collection) {}

    /** Reads {@code name ON collection} or {@code collection.name}. */
    private IndexReference indexReference() {
        Command.CollectionReference first = selects.collectionName();
        if (in.accept(TokenKind.DOT)) {
            return new IndexReference(in.name(), first);
        }
        if (first.namespace() != null) {
            throw in.expected(".");
        }
        in.expect(TokenKind.ON);
        return new IndexReference(first.name(), selects.collectionName());
    }

    private Command dropIndex() {
        int at = in.at();
        in.expect(TokenKind.DROP);
        in.expect(TokenKind.INDEX);
        boolean ifExists = in.is(TokenKind.IF, TokenKind.EXISTS);
        if (ifExists) {
            in.skip();
            in.skip();
        }
        IndexReference index = indexReference();
        return new Command.DropIndex(at, ifExists, index.name(), index.collection());
    }

    private Command alterSystem() {
        in.expect(TokenKind.ALTER);
        in.expect(TokenKind.SYSTEM);
        if (in.accept(TokenKind.RESET)) {
            int at = in.at();
            return new Command.ResetParameter(at, in.accept(TokenKind.ALL) ? null : in.name());
        }
        in.expect(TokenKind.SET);
        int at = in.at();
        String name = in.name();
        if (in.reads("=") || in.is(TokenKind.TO)) {
            in.skip();
        } else {
            throw in.expected("= or TO");
        }
        if (in.is(TokenKind.DEFAULT) && in.kind(1) != TokenKind.DOT) {
            in.skip();
            return new Command.SetParameter(at, name, null);
        }
        return new Command.SetParameter(at, name, in.is(TokenKind.OPEN_BRACE) ? settingObject() : expressions.parse());
    }

    /** Reads an object whose keys may be bare names, which only the value of a setting may have. */
    private Expression settingObject() {
        int at = in.at();
        in.expect(TokenKind.OPEN_BRACE);
        List<Expression.Pair> pairs = new ArrayList<>();
        while (!in.is(TokenKind.CLOSE_BRACE)) {
            int keyAt = in.at();
            String key = in.is(TokenKind.STRING_LITERAL) ? in.string() : in.freeName();
            in.expect(TokenKind.COLON);
            pairs.add(new Expression.Pair(new Expression.Literal(keyAt, Value.of(key)), expressions.parse()));
            if (!in.accept(TokenKind.COMMA)) {
                break;
            }
        }
        in.expect(TokenKind.CLOSE_BRACE);
        return new Expression.ObjectLiteral(at, pairs);
    }

    private Command show() {
        in.expect(TokenKind.SHOW);
        int at = in.at();
        if (!in.accept(TokenKind.ALL)) {
            return new Command.Show(at, in.name(), null);
        }
        boolean ignoringCase = in.is(TokenKind.ILIKE);
        boolean filtered = in.accept(TokenKind.LIKE) || in.accept(TokenKind.ILIKE);
        return new Command.Show(at, null, filtered ? showPattern(ignoringCase) : null);
    }

    private Command.ShowPattern showPattern(boolean ignoringCase) {
        String pattern = in.string();
        return new Command.ShowPattern(ignoringCase, pattern, in.accept(TokenKind.ESCAPE) ? in.character() : '\\');
    }

    /** Returns whether the current token is this bare word, which is an ordinary name everywhere else. */
    private boolean isWord(String word) {
        return in.is(TokenKind.WORD) && in.readsWord(word);
    }

    private Command executeFunction() {
        int at = in.at();
        in.skip();
        if (!isWord("FUNCTION")) {
            throw in.expected("FUNCTION");
        }
        in.skip();
        String name = in.name();
        in.expect(TokenKind.OPEN);
        List<Expression> arguments = new ArrayList<>();
        if (!in.is(TokenKind.CLOSE)) {
            do {
                arguments.add(expressions.parse());
            } while (in.accept(TokenKind.COMMA));
        }
        in.expect(TokenKind.CLOSE);
        return new Command.ExecuteFunction(at, name, arguments);
    }

    private Command remoteQuery() {
        int at = in.at();
        in.expect(TokenKind.SYNC);
        in.expect(TokenKind.CONTEXT);
        in.expect(TokenKind.OPEN);
        in.expect(TokenKind.PEERS);
        in.expect(TokenKind.WHERE);
        Expression peers = expressions.parse();
        in.expect(TokenKind.CLOSE);
        int commandAt = in.at();
        Command command;
        if (in.accept(TokenKind.EXPLAIN)) {
            command = new Command.Explain(commandAt, selects.select(null));
        } else if (in.accept(TokenKind.PROFILE)) {
            command = new Command.Profile(commandAt, selects.select(null));
        } else if (isWord("EXECUTE")) {
            command = executeFunction();
        } else {
            command = selects.select(null);
        }
        return new Command.RemoteQuery(at, peers, command);
    }
}
