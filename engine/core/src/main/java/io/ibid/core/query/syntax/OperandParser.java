package io.ibid.core.query.syntax;

import io.ibid.core.query.syntax.Expression.AggregateKind;
import io.ibid.core.query.syntax.Expression.CastType;
import io.ibid.core.query.syntax.Expression.Quantifier;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses operands: literals, names, calls, and all expressions that have their own delimiters. */
final class OperandParser {
    private static final String CAST_TYPES = "STRING, INTEGER, FLOAT, BOOLEAN or BINARY";

    private final TokenReader in;
    private final ExpressionParser expressions;

    OperandParser(TokenReader in, ExpressionParser expressions) {
        this.in = in;
        this.expressions = expressions;
    }

    Expression parse() {
        int at = in.at();
        switch (in.kind()) {
            case INTEGER_LITERAL, HEX_LITERAL, FLOAT_LITERAL -> {
                return leaf(new Expression.Literal(at, in.number(false)));
            }
            case STRING_LITERAL -> {
                return leaf(new Expression.Literal(at, Value.of(in.string())));
            }
            case TRUE -> {
                return word(at, Value.TRUE);
            }
            case FALSE -> {
                return word(at, Value.FALSE);
            }
            case NULL -> {
                return word(at, Value.NULL);
            }
            case MISSING -> {
                return word(at, Value.MISSING);
            }
            case COLON -> {
                if (!in.isParameter(0)) {
                    throw in.expected("an expression");
                }
                return leaf(new Expression.Parameter(at, in.parameterName()));
            }
            case OPEN -> {
                if (expressions.isSubquery()) {
                    return expressions.subquery(at, Expression.SubqueryKind.SCALAR);
                }
                in.skip();
                Expression inner = expressions.parse();
                if (in.is(TokenKind.COMMA) && isRowBeforeSubquery()) {
                    throw in.error("compare several values as an array: [a, b] IN (SELECT [c, d] ...)");
                }
                in.expect(TokenKind.CLOSE);
                return inner;
            }
            case OPEN_BRACKET -> {
                return arrayLiteral(at);
            }
            case OPEN_BRACE -> {
                return objectLiteral(at);
            }
            case CASE -> {
                return caseExpression(at);
            }
            case CAST -> {
                return cast(at);
            }
            case ALL -> {
                rejectQuantifiedSubquery();
                return named(at);
            }
            case ANY, EVERY -> {
                rejectQuantifiedSubquery();
                return quantified(at);
            }
            case SELECT -> throw in.error("a subquery needs its own parentheses: (SELECT ...)");
            default -> {
                return named(at);
            }
        }
    }

    /** Returns whether {@code [NOT] IN (SELECT} follows the next closing parenthesis. */
    private boolean isRowBeforeSubquery() {
        int ahead = 0;
        while (in.kind(ahead) != TokenKind.CLOSE && in.kind(ahead) != TokenKind.END_OF_TEXT) {
            ahead++;
        }
        ahead += in.kind(ahead + 1) == TokenKind.NOT ? 2 : 1;
        return in.kind(ahead) == TokenKind.IN && in.kind(ahead + 2) == TokenKind.SELECT;
    }

    private void rejectQuantifiedSubquery() {
        if (in.kind(1) == TokenKind.OPEN && in.kind(2) == TokenKind.SELECT) {
            throw in.error(
                    in.kind().text() + " cannot precede a subquery; use IN or EXISTS, or compare with its MIN or MAX");
        }
    }

    private Expression word(int at, Value value) {
        in.skip();
        return leaf(new Expression.Literal(at, value));
    }

    private Expression leaf(Expression leaf) {
        expressions.setHeightAbove(0);
        return leaf;
    }

    private Expression named(int at) {
        TokenKind kind = in.kind();
        if (kind == TokenKind.COLLECTION) {
            // COLLECTION begins no clause here, and rows of system:indexes have a field of that name.
            return leaf(new Expression.Names(at, in.path(in.freeName())));
        }
        if (!kind.isName()) {
            throw in.expected("an expression");
        }
        if (in.kind(1) == TokenKind.OPEN) {
            return call(at, kind);
        }
        if (kind == TokenKind.ARRAY && startsOperand()) {
            return arrayComprehension(at);
        }
        if (kind == TokenKind.OBJECT && startsOperand()) {
            return objectComprehension(at);
        }
        return leaf(new Expression.Names(at, in.path()));
    }

    /**
     * Returns whether the token after the current one can begin an operand, in which case ARRAY and OBJECT begin a
     * comprehension.
     */
    private boolean startsOperand() {
        return switch (in.kind(1)) {
            case MISSING, NOT, MINUS, OPEN_BRACKET, COLLECTION -> true;
            // These may follow a path called "array" or "object" inside an expression.
            case ESCAPE, FOR -> false;
            default -> in.isValue(1);
        };
    }

    private Expression call(int at, TokenKind kind) {
        switch (kind) {
            case COUNT, SUM, AVG, MIN, MAX, MEDIAN, MID, ARRAY_AGG -> {
                return aggregate(at, AggregateKind.valueOf(kind.name()));
            }
            case EXISTS -> {
                in.skip();
                return expressions.subquery(at, Expression.SubqueryKind.EXISTS);
            }
            case TRIM -> {
                return trim(at);
            }
            case ARRAY -> {
                return arrayComprehension(at);
            }
            case OBJECT -> {
                return objectComprehension(at);
            }
            default -> {}
        }
        String name = in.name();
        in.expect(TokenKind.OPEN);
        if (in.accept(TokenKind.CLOSE)) {
            return leaf(new Expression.Call(at, name, List.of()));
        }
        List<Expression> arguments;
        if (kind == TokenKind.POSITION) {
            Expression part = expressions.parseAboveComparison();
            in.expect(TokenKind.IN);
            int partHeight = expressions.height();
            Expression whole = expressions.parse();
            expressions.setHeightAbove(Math.max(partHeight, expressions.height()));
            in.expect(TokenKind.CLOSE);
            return new Expression.Call(at, "pos", List.of(whole, part));
        }
        arguments = expressions.list();
        expressions.setHeightAbove(expressions.height());
        in.expect(TokenKind.CLOSE);
        return new Expression.Call(at, name, arguments);
    }

    private Expression aggregate(int at, AggregateKind kind) {
        in.skip();
        in.skip();
        if (kind == AggregateKind.COUNT && in.accept(TokenKind.STAR)) {
            in.expect(TokenKind.CLOSE);
            return leaf(new Expression.Aggregate(at, kind, false, null, List.of()));
        }
        boolean distinct = in.accept(TokenKind.DISTINCT);
        Expression operand = expressions.parse();
        int operandHeight = expressions.height();
        List<Command.OrderTerm> order =
                kind == AggregateKind.ARRAY_AGG && in.is(TokenKind.ORDER) ? expressions.order() : List.of();
        expressions.setHeightAbove(Math.max(operandHeight, expressions.height()));
        in.expect(TokenKind.CLOSE);
        return new Expression.Aggregate(at, kind, distinct, operand, order);
    }

    /** Parses {@code TRIM([BOTH|LEADING|TRAILING] [characters] FROM text)} into a call of the equivalent function. */
    private Expression trim(int at) {
        in.skip();
        in.skip();
        String name = "trim";
        if (startsOperand() || in.kind(1) == TokenKind.FROM) {
            if (in.accept(TokenKind.LEADING)) {
                name = "ltrim";
            } else if (in.accept(TokenKind.TRAILING)) {
                name = "rtrim";
            } else {
                in.accept(TokenKind.BOTH);
            }
        }
        List<Expression> arguments = new ArrayList<>();
        int highest = 0;
        if (!in.is(TokenKind.FROM)) {
            arguments.add(expressions.parse());
            highest = expressions.height();
        }
        in.expect(TokenKind.FROM, "to trim a single string, quote the function name in backticks: `trim`(text)");
        arguments.addFirst(expressions.parse());
        expressions.setHeightAbove(Math.max(highest, expressions.height()));
        in.expect(TokenKind.CLOSE);
        return new Expression.Call(at, name, List.copyOf(arguments));
    }

    private Expression arrayLiteral(int at) {
        in.skip();
        if (in.accept(TokenKind.CLOSE_BRACKET)) {
            return leaf(new Expression.ArrayLiteral(at, List.of()));
        }
        List<Expression> elements = expressions.list();
        expressions.setHeightAbove(expressions.height());
        in.expect(TokenKind.CLOSE_BRACKET);
        return new Expression.ArrayLiteral(at, elements);
    }

    private Expression objectLiteral(int at) {
        in.skip();
        if (in.accept(TokenKind.CLOSE_BRACE)) {
            return leaf(new Expression.ObjectLiteral(at, List.of()));
        }
        List<Expression.Pair> pairs = new ArrayList<>();
        int highest = 0;
        do {
            Expression key = expressions.parse();
            highest = Math.max(highest, expressions.height());
            in.expect(TokenKind.COLON);
            pairs.add(new Expression.Pair(key, expressions.parse()));
            highest = Math.max(highest, expressions.height());
        } while (in.accept(TokenKind.COMMA));
        expressions.setHeightAbove(highest);
        in.expect(TokenKind.CLOSE_BRACE);
        return new Expression.ObjectLiteral(at, pairs);
    }

    private Expression caseExpression(int at) {
        in.skip();
        int highest = 0;
        Expression subject = null;
        if (!in.is(TokenKind.WHEN)) {
            subject = expressions.parse();
            highest = expressions.height();
        }
        List<Expression.When> branches = new ArrayList<>();
        if (!in.is(TokenKind.WHEN)) {
            throw in.expected("WHEN");
        }
        while (in.accept(TokenKind.WHEN)) {
            Expression condition = expressions.parse();
            highest = Math.max(highest, expressions.height());
            in.expect(TokenKind.THEN);
            branches.add(new Expression.When(condition, expressions.parse()));
            highest = Math.max(highest, expressions.height());
        }
        Expression otherwise = null;
        if (in.accept(TokenKind.ELSE)) {
            otherwise = expressions.parse();
            highest = Math.max(highest, expressions.height());
        }
        expressions.setHeightAbove(highest);
        in.expect(TokenKind.END);
        return new Expression.Case(at, subject, branches, otherwise);
    }

    private Expression cast(int at) {
        in.skip();
        in.expect(TokenKind.OPEN);
        Expression operand = expressions.parse();
        expressions.setHeightAbove(expressions.height());
        if (!in.accept(TokenKind.AS)) {
            // cast(x, 'type')
            if (!in.accept(TokenKind.COMMA)) {
                throw in.expected("AS");
            }
            if (!in.is(TokenKind.STRING_LITERAL)) {
                throw in.expected("the name of a type as string");
            }
        } else if (!in.isName()) {
            throw in.expected(CAST_TYPES);
        }
        CastType type = castType();
        in.expect(TokenKind.CLOSE);
        return new Expression.Cast(at, operand, type);
    }

    private CastType castType() {
        for (CastType type : CastType.values()) {
            if (in.readsWord(type.name())) {
                in.skip();
                return type;
            }
        }
        throw in.expected(CAST_TYPES);
    }

    private Expression quantified(int at) {
        Quantifier quantifier = Quantifier.EVERY;
        if (in.accept(TokenKind.ANY)) {
            quantifier = Quantifier.ANY;
            if (in.accept(TokenKind.AND)) {
                in.expect(TokenKind.EVERY);
                quantifier = Quantifier.ANY_AND_EVERY;
            }
        } else {
            in.expect(TokenKind.EVERY);
        }
        Expression.Loop loop = loop();
        int highest = expressions.height();
        in.expect(TokenKind.SATISFIES);
        Expression condition = expressions.parse();
        expressions.setHeightAbove(Math.max(highest, expressions.height()));
        in.expect(TokenKind.END);
        return new Expression.Quantified(at, quantifier, loop, condition);
    }

    private Expression.Loop loop() {
        String variable = in.name();
        String index = null;
        if (in.accept(TokenKind.COLON)) {
            index = variable;
            variable = in.name();
        }
        boolean within = in.accept(TokenKind.WITHIN);
        if (!within) {
            if (!in.is(TokenKind.IN)) {
                throw in.expected("IN or WITHIN");
            }
            in.skip();
        }
        return new Expression.Loop(index, variable, within, expressions.parse());
    }

    private Expression arrayComprehension(int at) {
        in.skip();
        Expression element = expressions.parse();
        int highest = expressions.height();
        in.expect(
                TokenKind.FOR,
                element instanceof Expression.Subquery
                        ? "to collect the values of a subquery, write (SELECT ARRAY_AGG(x) ...)"
                        : "to refer to a field named array, quote it in backticks");
        Expression.Loop loop = loop();
        highest = Math.max(highest, expressions.height());
        Expression condition = comprehensionEnd(highest);
        return new Expression.ArrayComprehension(at, element, loop, condition);
    }

    private Expression objectComprehension(int at) {
        in.skip();
        Expression name = expressions.parse();
        int highest = expressions.height();
        in.expect(TokenKind.COLON, "to refer to a field named object, quote it in backticks");
        Expression value = expressions.parse();
        highest = Math.max(highest, expressions.height());
        in.expect(TokenKind.FOR);
        Expression.Loop loop = loop();
        highest = Math.max(highest, expressions.height());
        Expression condition = comprehensionEnd(highest);
        return new Expression.ObjectComprehension(at, name, value, loop, condition);
    }

    private @Nullable Expression comprehensionEnd(int childrenHeight) {
        int highest = childrenHeight;
        Expression condition = null;
        if (in.accept(TokenKind.WHEN)) {
            condition = expressions.parse();
            highest = Math.max(highest, expressions.height());
        }
        expressions.setHeightAbove(highest);
        in.expect(TokenKind.END);
        return condition;
    }
}
