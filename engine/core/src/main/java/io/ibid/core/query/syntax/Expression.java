package io.ibid.core.query.syntax;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The syntax tree of an expression. {@code at} is the offset in the statement of an operation's operator, or of the
 * first token of any other expression.
 *
 * <p>The parser yields {@link Names} for every path. The binder replaces each by its meaning: a {@link Field}, an
 * {@link Unqualified} field, a {@link WholeDocument} or a {@link Variable}. Above a grouping, expressions refer to
 * {@link GroupKey} and {@link AggregateValue}.
 */
public sealed interface Expression {

    int at();

    /** A constant. */
    record Literal(int at, Value value) implements Expression {}

    /** {@code :name}. */
    record Parameter(int at, String name) implements Expression, Command.Step {
        /**
         * Returns the argument as the key of a map.
         *
         * @param text the statement, for messages
         * @throws QueryException unless the argument is a string
         */
        public String asKey(Value.Struct arguments, String text) {
            return requireKey(arguments.get(name), text);
        }

        /** As {@link #asKey}, given this parameter's argument. */
        public String requireKey(Value given, String text) {
            if (given instanceof Value.Text(String key)) {
                return key;
            }
            throw given instanceof Value.Missing
                    ? QueryException.at(ErrorCode.QUERY_PARAMETER, "Parameter " + name + " was not provided", text, at)
                    : QueryException.at(
                            ErrorCode.QUERY_EVALUATION,
                            ":" + name + " names the key of a map, so it must be a string",
                            text,
                            at);
        }
    }

    /** A path as written: {@code a.b.c}. At least one name. */
    record Names(int at, List<String> names) implements Expression {}

    /** A field of the document of one FROM term; the path is not empty and may begin with {@code _id}. */
    record Field(int at, int term, Path path) implements Expression {}

    /**
     * A field without an alias in a join of {@code terms} terms, read from the one row that has it. The path never
     * begins with {@code _id}.
     */
    record Unqualified(int at, int terms, Path path) implements Expression {}

    /** The whole document of one FROM term. */
    record WholeDocument(int at, int term) implements Expression {}

    /** A variable that a quantifier or comprehension binds; the slot counts from 0 at the outermost. */
    record Variable(int at, int slot, String name) implements Expression {}

    /** The value of a GROUP BY key. */
    record GroupKey(int at, int index) implements Expression {}

    /** The value of an aggregate of the current group. */
    record AggregateValue(int at, int index) implements Expression {}

    /**
     * {@code (SELECT ...)} as written. It has its own names, so it is a leaf for {@link Trees}.
     *
     * @param text the SELECT without comments, and with single spaces
     */
    record Subquery(int at, SubqueryKind kind, Command.Select select, String text) implements Expression {}

    /**
     * A bound subquery, which is a function of the values that it reads from the enclosing statement.
     *
     * @param index its position among the statement's subqueries
     * @param arguments those values; empty unless the subquery is correlated
     */
    record SubqueryCall(int at, SubqueryKind kind, int index, List<Expression> arguments) implements Expression {}

    /** Inside a subquery, one argument of its {@link SubqueryCall}. It is constant during one run. */
    record OuterValue(int at, int slot, List<String> names) implements Expression {}

    /** {@code base.name}, where the base is not a path. */
    record Member(int at, Expression base, String name) implements Expression {}

    /** {@code base[:key]}; the argument is one key of an object. */
    record Keyed(int at, Expression base, Parameter key) implements Expression {}

    /** {@code base[index]}; a negative index counts from the end. */
    record Subscript(int at, Expression base, long index) implements Expression {}

    /** {@code -x}. */
    record Negation(int at, Expression operand) implements Expression {}

    /** {@code NOT x}. */
    record Not(int at, Expression operand) implements Expression {}

    /** An arithmetic, string or comparison operation. */
    record Operation(int at, Operator operator, Expression left, Expression right) implements Expression {}

    /** {@code a AND b AND ...}, at least two operands, none of them a conjunction written without parentheses. */
    record And(int at, List<Expression> operands) implements Expression {}

    /** {@code a OR b OR ...}, at least two operands, none of them a disjunction written without parentheses. */
    record Or(int at, List<Expression> operands) implements Expression {}

    /** {@code a XOR b XOR ...}, from left to right. */
    record Xor(int at, List<Expression> operands) implements Expression {}

    /** {@code x IS [NOT] NULL}; UNKNOWN is another word for NULL. */
    record IsNull(int at, Expression operand, boolean negated) implements Expression {}

    /** {@code x IS [NOT] MISSING}. */
    record IsMissing(int at, Expression operand, boolean negated) implements Expression {}

    /** {@code x [NOT] IN (a, b)}. */
    record InList(int at, Expression operand, boolean negated, List<Expression> elements) implements Expression {}

    /** {@code x [NOT] IN array}. */
    record InArray(int at, Expression operand, boolean negated, Expression array) implements Expression {}

    /** {@code x [NOT] BETWEEN low AND high}. */
    record Between(int at, Expression operand, boolean negated, Expression low, Expression high)
            implements Expression {}

    /** {@code x [NOT] LIKE pattern [ESCAPE e]} and its relatives. */
    record Match(
            int at,
            MatchKind kind,
            Expression operand,
            boolean negated,
            Expression pattern,
            @Nullable Expression escape)
            implements Expression {}

    /** {@code CASE [subject] WHEN ... END}. */
    record Case(
            int at,
            @Nullable Expression subject,
            List<When> branches,
            @Nullable Expression otherwise) implements Expression {}

    /** One branch of a CASE. */
    record When(Expression condition, Expression result) {}

    /** {@code CAST(x AS type)}. */
    record Cast(int at, Expression operand, CastType type) implements Expression {}

    /** A function call; the name is as written. */
    record Call(int at, String name, List<Expression> arguments) implements Expression {}

    /** An aggregate. The operand is null for {@code COUNT(*)}, and only ARRAY_AGG can have an order. */
    record Aggregate(
            int at,
            AggregateKind kind,
            boolean distinct,
            @Nullable Expression operand,
            List<Command.OrderTerm> order) implements Expression {}

    /** {@code ANY|EVERY [index:]variable IN|WITHIN source SATISFIES condition END}. */
    record Quantified(int at, Quantifier quantifier, Loop loop, Expression condition) implements Expression {}

    /** {@code ARRAY element FOR ... [WHEN condition] END}. */
    record ArrayComprehension(
            int at, Expression element, Loop loop, @Nullable Expression condition) implements Expression {}

    /** {@code OBJECT name : value FOR ... [WHEN condition] END}. */
    record ObjectComprehension(
            int at,
            Expression name,
            Expression value,
            Loop loop,
            @Nullable Expression condition) implements Expression {}

    /** The variables and the source over which a quantifier or comprehension iterates. */
    record Loop(@Nullable String index, String variable, boolean within, Expression source) {

        /** Returns the slot of a loop's variable, at that depth of nesting. */
        public static int variableSlot(int depth) {
            return 2 * depth;
        }

        /** Returns the slot of a loop's index variable, at that depth of nesting. */
        public static int indexSlot(int depth) {
            return 2 * depth + 1;
        }
    }

    /** {@code [a, b]}. */
    record ArrayLiteral(int at, List<Expression> elements) implements Expression {}

    /** <code>{'a': b}</code>. */
    record ObjectLiteral(int at, List<Pair> pairs) implements Expression {}

    /** One pair of an object literal. */
    record Pair(Expression key, Expression value) {}

    /** The binary operators, with their symbols and precedence. */
    enum Operator {
        MULTIPLY("*", 40),
        DIVIDE("/", 40),
        REMAINDER("%", 40),
        ADD("+", 30),
        SUBTRACT("-", 30),
        CONCATENATE("||", 30),
        SHIFT_RIGHT(">>", 22),
        SHIFT_LEFT("<<", 22),
        EQUAL("=", 20),
        NOT_EQUAL("!=", 20),
        LESS("<", 20),
        LESS_EQUAL("<=", 20),
        GREATER(">", 20),
        GREATER_EQUAL(">=", 20);

        private final String text;
        private final int level;

        Operator(String text, int level) {
            this.text = text;
            this.level = level;
        }

        public String text() {
            return text;
        }

        int level() {
            return level;
        }

        public boolean isComparison() {
            return level == 20;
        }
    }

    /** The pattern operators. */
    enum MatchKind {
        LIKE("LIKE"),
        ILIKE("ILIKE"),
        SIMILAR_TO("SIMILAR TO");

        private final String text;

        MatchKind(String text) {
            this.text = text;
        }

        public String text() {
            return text;
        }
    }

    /** The types one can cast to. */
    enum CastType {
        STRING,
        INTEGER,
        FLOAT,
        BOOLEAN,
        BINARY
    }

    /** The aggregates. */
    enum AggregateKind {
        COUNT,
        SUM,
        AVG,
        MIN,
        MAX,
        MEDIAN,
        MID,
        ARRAY_AGG
    }

    /** How the rows of a subquery become a value. */
    enum SubqueryKind {
        /** The value of the only row, or MISSING if there is none. */
        SCALAR,
        /** Whether there is a row. */
        EXISTS,
        /** The array of an {@link InArray}: the distinct values in the sort order, with NULL in place of MISSING. */
        IN
    }

    /** How many elements have to satisfy the condition. */
    enum Quantifier {
        ANY("ANY"),
        EVERY("EVERY"),
        ANY_AND_EVERY("ANY AND EVERY");

        private final String text;

        Quantifier(String text) {
            this.text = text;
        }

        public String text() {
            return text;
        }
    }
}
