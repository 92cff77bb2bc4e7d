package io.ibid.core.query.syntax;

import io.ibid.core.query.syntax.Expression.Operator;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Parses expressions by precedence climbing. {@link #parse(int)} reads an operand. As long as the next operator binds
 * at least as tightly as requested, the tree so far becomes its left side. Tighter levels have greater numbers
 * (docs/reference/dql.md, "Operators").
 *
 * <p>Every method that returns a tree leaves its height in {@link #height}. A chain such as {@code a - b - c} grows
 * here without recursion, but later stages recurse over the tree, so its height counts as nesting.
 */
final class ExpressionParser {
    private static final int LEVEL_COMPARISON = 20;
    private static final int LEVEL_MATCH = 19;
    private static final int LEVEL_IS = 17;
    private static final int LEVEL_NOT = 15;
    private static final int LEVEL_AND = 10;
    private static final int LEVEL_XOR = 7;
    private static final int LEVEL_OR = 5;

    /** A subquery counts as this many levels of nesting, because it runs a whole plan on the stack. */
    private static final int SUBQUERY_LEVELS = 8;

    private final TokenReader in;
    private final OperandParser operands;
    private int depth;
    private int height;

    /** The greatest height of a tree in the clauses that {@link #clauses} is reading. */
    private int clausesHeight;

    ExpressionParser(TokenReader in) {
        this.in = in;
        this.operands = new OperandParser(in, this);
    }

    /** Reads a whole expression. */
    Expression parse() {
        return parse(0);
    }

    /** Reads an expression whose operators outside parentheses all bind tighter than comparisons. */
    Expression parseAboveComparison() {
        return parse(LEVEL_COMPARISON + 1);
    }

    private Expression parse(int level) {
        enter();
        Expression left = operand();
        while (true) {
            TokenKind kind = in.kind();
            Operator operator = operatorOf(kind);
            if (operator != null) {
                if (operator.level() < level) {
                    break;
                }
                int leftHeight = height;
                int at = in.at();
                in.skip();
                Expression right = parse(operator.level() + 1);
                left = new Expression.Operation(at, operator, left, right);
                setHeightAbove(Math.max(leftHeight, height));
            } else {
                Expression extended = lowOperator(left, kind, level);
                if (extended == null) {
                    break;
                }
                left = extended;
            }
        }
        depth--;
        return left;
    }

    private static @Nullable Operator operatorOf(TokenKind kind) {
        return switch (kind) {
            case STAR -> Operator.MULTIPLY;
            case SLASH -> Operator.DIVIDE;
            case PERCENT -> Operator.REMAINDER;
            case PLUS -> Operator.ADD;
            case MINUS -> Operator.SUBTRACT;
            case CONCATENATE -> Operator.CONCATENATE;
            case SHIFT_RIGHT -> Operator.SHIFT_RIGHT;
            case SHIFT_LEFT -> Operator.SHIFT_LEFT;
            case EQUAL -> Operator.EQUAL;
            case NOT_EQUAL -> Operator.NOT_EQUAL;
            case LESS -> Operator.LESS;
            case LESS_EQUAL -> Operator.LESS_EQUAL;
            case GREATER -> Operator.GREATER;
            case GREATER_EQUAL -> Operator.GREATER_EQUAL;
            default -> null;
        };
    }

    /** Parses an operator that is a keyword. Returns null if the current token is none, or binds too loosely. */
    private @Nullable Expression lowOperator(Expression left, TokenKind kind, int level) {
        return switch (kind) {
            case AND -> level <= LEVEL_AND ? chain(left, kind, LEVEL_AND) : null;
            case OR -> level <= LEVEL_OR ? chain(left, kind, LEVEL_OR) : null;
            case XOR -> level <= LEVEL_XOR ? chain(left, kind, LEVEL_XOR) : null;
            case IS -> level <= LEVEL_IS ? is(left) : null;
            case IN, BETWEEN -> level <= LEVEL_COMPARISON ? membership(left, in.at(), false) : null;
            case LIKE, ILIKE, SIMILAR -> level <= LEVEL_MATCH ? match(left, in.at(), false) : null;
            case NOT ->
                switch (in.kind(1)) {
                    case IN, BETWEEN -> level <= LEVEL_COMPARISON ? membership(left, notOperator(), true) : null;
                    case LIKE, ILIKE, SIMILAR -> level <= LEVEL_MATCH ? match(left, notOperator(), true) : null;
                    default -> null;
                };
            default -> null;
        };
    }

    private int notOperator() {
        int at = in.at();
        in.skip();
        return at;
    }

    private Expression chain(Expression first, TokenKind word, int level) {
        int at = in.at();
        int highest = height;
        List<Expression> parts = new ArrayList<>();
        parts.add(first);
        while (in.accept(word)) {
            parts.add(parse(level + 1));
            highest = Math.max(highest, height);
        }
        setHeightAbove(highest);
        return switch (word) {
            case AND -> new Expression.And(at, parts);
            case OR -> new Expression.Or(at, parts);
            default -> new Expression.Xor(at, parts);
        };
    }

    private Expression is(Expression left) {
        int at = in.at();
        in.skip();
        boolean negated = in.accept(TokenKind.NOT);
        setHeightAbove(height);
        if (in.accept(TokenKind.MISSING)) {
            return new Expression.IsMissing(at, left, negated);
        }
        if (in.accept(TokenKind.NULL) || in.accept(TokenKind.UNKNOWN)) {
            return new Expression.IsNull(at, left, negated);
        }
        throw in.expected("NULL, UNKNOWN or MISSING");
    }

    private Expression membership(Expression left, int at, boolean negated) {
        int highest = height;
        if (in.accept(TokenKind.BETWEEN)) {
            Expression low = parseAboveComparison();
            highest = Math.max(highest, height);
            in.expect(TokenKind.AND);
            Expression high = parseAboveComparison();
            setHeightAbove(Math.max(highest, height));
            return new Expression.Between(at, left, negated, low, high);
        }
        in.expect(TokenKind.IN);
        if (isSubquery() || !in.is(TokenKind.OPEN)) {
            Expression array = isSubquery() ? subquery(in.at(), Expression.SubqueryKind.IN) : parseAboveComparison();
            setHeightAbove(Math.max(highest, height));
            return new Expression.InArray(at, left, negated, array);
        }
        in.skip();
        List<Expression> elements = list();
        setHeightAbove(Math.max(highest, height));
        in.expect(TokenKind.CLOSE);
        return new Expression.InList(at, left, negated, elements);
    }

    private Expression match(Expression left, int at, boolean negated) {
        Expression.MatchKind kind = switch (in.kind()) {
            case LIKE -> Expression.MatchKind.LIKE;
            case ILIKE -> Expression.MatchKind.ILIKE;
            default -> Expression.MatchKind.SIMILAR_TO;
        };
        in.skip();
        if (kind == Expression.MatchKind.SIMILAR_TO) {
            in.expect(TokenKind.TO);
        }
        int highest = height;
        Expression pattern = parse(LEVEL_MATCH + 1);
        highest = Math.max(highest, height);
        Expression escape = null;
        if (in.accept(TokenKind.ESCAPE)) {
            escape = parse(LEVEL_MATCH + 1);
            highest = Math.max(highest, height);
        }
        setHeightAbove(highest);
        return new Expression.Match(at, kind, left, negated, pattern, escape);
    }

    /** Parses an operand with its prefix operators, and with its member and index accesses, which bind tightest. */
    private Expression operand() {
        int at = in.at();
        if (in.accept(TokenKind.NOT)) {
            Expression operand = parse(LEVEL_NOT + 1);
            setHeightAbove(height);
            return new Expression.Not(at, operand);
        }
        if (in.accept(TokenKind.MINUS)) {
            return negative(at);
        }
        return navigation(operands.parse());
    }

    private Expression negative(int at) {
        if (in.is(TokenKind.INTEGER_LITERAL) || in.is(TokenKind.HEX_LITERAL) || in.is(TokenKind.FLOAT_LITERAL)) {
            height = 1;
            return navigation(new Expression.Literal(at, in.number(true)));
        }
        enter();
        Expression operand = operand();
        depth--;
        setHeightAbove(height);
        return new Expression.Negation(at, operand);
    }

    private Expression navigation(Expression base) {
        Expression result = base;
        while (true) {
            int at = in.at();
            if (in.accept(TokenKind.DOT)) {
                result = new Expression.Member(at, result, in.member());
            } else if (in.isKey()) {
                result = new Expression.Keyed(at, result, in.key());
            } else if (in.accept(TokenKind.OPEN_BRACKET)) {
                boolean negative = in.accept(TokenKind.MINUS);
                if (!in.is(TokenKind.INTEGER_LITERAL)) {
                    throw in.expected("an integer as array index");
                }
                if (!(in.number(negative) instanceof Value.Int(long index))) {
                    throw in.error("the array index is out of range");
                }
                in.expect(TokenKind.CLOSE_BRACKET);
                result = new Expression.Subscript(at, result, index);
            } else {
                return result;
            }
            setHeightAbove(height);
        }
    }

    /**
     * Reads {@code e, f, ...}, with at least one element, and leaves the greatest of their heights in {@link #height}.
     */
    List<Expression> list() {
        Expression first = parse();
        if (!in.is(TokenKind.COMMA)) {
            return List.of(first);
        }
        List<Expression> elements = new ArrayList<>();
        elements.add(first);
        int highest = height;
        while (in.accept(TokenKind.COMMA)) {
            elements.add(parse());
            highest = Math.max(highest, height);
        }
        height = highest;
        return elements;
    }

    boolean isSubquery() {
        return in.is(TokenKind.OPEN, TokenKind.SELECT);
    }

    /** Reads {@code (SELECT ...)}. */
    Expression subquery(int at, Expression.SubqueryKind kind) {
        in.expect(TokenKind.OPEN);
        int first = in.index();
        SelectParser selects = new SelectParser(in, this);
        depth += SUBQUERY_LEVELS - 1;
        Command.Select select = clauses(() -> selects.select(null));
        depth -= SUBQUERY_LEVELS - 1;
        setHeightAbove(height + SUBQUERY_LEVELS - 1);
        String text = in.compactTextFrom(first);
        selects.refuseForeignClause();
        in.expect(TokenKind.CLOSE);
        return new Expression.Subquery(at, kind, select, text);
    }

    /** Reads the ORDER BY inside an aggregate. */
    List<Command.OrderTerm> order() {
        return clauses(new SelectParser(in, this)::order);
    }

    /** Reads clauses inside an expression, and leaves the greatest height of their trees in {@link #height}. */
    private <T> T clauses(Supplier<T> reader) {
        int enclosing = clausesHeight;
        clausesHeight = 1;
        T read = reader.get();
        height = clausesHeight;
        clausesHeight = enclosing;
        return read;
    }

    /** Returns the height of the tree that was returned last. */
    int height() {
        return height;
    }

    /** Records the height of a node whose highest child has that height, and checks it against the limit. */
    void setHeightAbove(int childrenHeight) {
        height = childrenHeight + 1;
        clausesHeight = Math.max(clausesHeight, height);
        in.requireLevels(height);
    }

    private void enter() {
        in.requireLevels(++depth);
    }
}
