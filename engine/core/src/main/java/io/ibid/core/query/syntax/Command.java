package io.ibid.core.query.syntax;

import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.core.value.FieldType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The syntax tree of a statement. {@code at} is the offset of a node's first token, or for a setting that of its name.
 */
public sealed interface Command {
    /** Returns the inner command of EXPLAIN, PROFILE or ADVISE, and otherwise this one. */
    default Command inner() {
        return switch (this) {
            case Explain explain -> explain.command.inner();
            case Profile profile -> profile.command.inner();
            case Advise advise -> advise.command.inner();
            default -> this;
        };
    }

    int at();

    record Select(
            int at,
            @Nullable Directive directive,
            boolean distinct,
            List<Projection> projections,
            @Nullable FromTerm from,
            List<Join> joins,
            @Nullable Expression where,
            @Nullable Grouping grouping,
            @Nullable Expression having,
            Range range)
            implements Command {}

    /** ORDER BY, LIMIT and OFFSET. {@code at} is the offset of the first of them. */
    record Range(
            int at,
            List<OrderTerm> order,
            @Nullable Expression limit,
            @Nullable Expression offset) {
        public static final Range ALL = new Range(0, List.of(), null, null);

        /** Returns the expressions of all three clauses. */
        public List<Expression> expressions() {
            List<Expression> all = new ArrayList<>();
            order.forEach(term -> all.add(term.key()));
            if (limit != null) {
                all.add(limit);
            }
            if (offset != null) {
                all.add(offset);
            }
            return all;
        }
    }

    record Grouping(int at, List<Expression> keys) {}

    record OrderTerm(int at, Expression key, boolean descending) {}

    /** One element of a SELECT or RETURNING list. */
    sealed interface Projection {
        int at();

        /** {@code *}. */
        record Everything(int at) implements Projection {}

        /** {@code alias.*}. */
        record EverythingOf(int at, String alias) implements Projection {}

        /** An expression with its alias, which is null if none is written. */
        record Column(
                int at, Expression expression, @Nullable String alias) implements Projection {}

        /** {@code MISSING path}. */
        record Without(int at, List<String> names) implements Projection {}
    }

    record FromTerm(
            int at,
            CollectionReference collection,
            @Nullable String alias,
            List<Hint> hints) {}

    /**
     * A collection with the types of its fields in this statement.
     *
     * @param at the offset of the name
     * @param namespace null if none is written
     * @param shape the statement's own definitions, or null if it has none
     */
    record CollectionReference(
            int at,
            @Nullable String namespace,
            String name,
            @Nullable FieldShape shape) {
        /** Returns the CRDT types of the defined fields. */
        public List<FieldDefinition> definitions() {
            return shape == null ? List.of() : FieldDefinition.below(shape);
        }
    }

    record FieldDefinition(String name, FieldType type, List<FieldDefinition> children) {
        private static List<FieldDefinition> below(FieldShape parent) {
            List<FieldDefinition> children = new ArrayList<>();
            if (parent.kind() == ShapeKind.MAP) {
                parent.fields()
                        .forEach((name, field) -> children.add(
                                new FieldDefinition(name, field.kind().storedAs(), below(field))));
            }
            return children;
        }
    }

    /** A USE clause. */
    sealed interface Hint {
        int at();

        /** {@code USE IDS a, b}. */
        record Ids(int at, List<Expression> ids) implements Hint {}

        /** {@code USE IDS LIST array}. */
        record IdList(int at, Expression list) implements Hint {}

        /** {@code USE INDEX 'name'}; an empty list asks for a scan of the collection. */
        record Index(int at, List<String> names) implements Hint {}

        /** {@code USE DIRECTIVES 'json'}. */
        record Directives(int at, String json) implements Hint {}
    }

    record Join(int at, JoinKind kind, FromTerm term, Expression condition) {}

    enum JoinKind {
        INNER,
        LEFT,
        RIGHT
    }

    /** A directive comment, with the text between its delimiters. */
    record Directive(int at, String json) {}

    record Insert(
            int at,
            @Nullable Directive directive,
            CollectionReference collection,
            boolean initial,
            List<Expression> documents,
            @Nullable Select select,
            @Nullable Policy policy,
            @Nullable Returning returning)
            implements Command {}

    record Policy(int at, PolicyKind kind) {}

    enum PolicyKind {
        FAIL,
        NOTHING,
        UPDATE,
        UPDATE_LOCAL_DIFF,
        MERGE
    }

    record Returning(int at, List<Projection> projections) {}

    record Update(
            int at,
            @Nullable Directive directive,
            FromTerm target,
            @Nullable Save save,
            List<Assignment> assignments,
            @Nullable Expression where,
            Range range,
            @Nullable Returning returning)
            implements Command {}

    /** {@code APPLY CHANGES FROM read TO edited}. */
    record Save(int at, Expression read, Expression edited) {}

    /** One change of an UPDATE; {@code names} is the path as written. */
    sealed interface Assignment {
        int at();

        List<Step> steps();

        record Set(int at, List<Step> steps, Expression value) implements Assignment {}

        record Unset(int at, List<Step> steps) implements Assignment {}

        record Increment(int at, List<Step> steps, Expression amount) implements Assignment {}

        /** RESTART. The value is null if none is written, which means 0. */
        record Restart(int at, List<Step> steps, @Nullable Expression value) implements Assignment {}

        record PnIncrement(int at, List<Step> steps, Expression amount) implements Assignment {}

        /** {@code path -> tombstone()}, an older spelling of UNSET. */
        record Tombstone(int at, List<Step> steps) implements Assignment {}

        /** {@code path -> default()}. */
        record Default(int at, List<Step> steps) implements Assignment {}

        /** {@code path -> (...)}; the operations' paths continue from this one. */
        record Nested(int at, List<Step> steps, List<Assignment> operations) implements Assignment {}
    }

    /** One key in the path of an assignment: a name, or a parameter in brackets. */
    sealed interface Step permits Step.Name, Expression.Parameter {
        record Name(String name) implements Step {}
    }

    /** DELETE or EVICT. */
    record Remove(
            int at,
            @Nullable Directive directive,
            boolean evict,
            FromTerm target,
            @Nullable Expression where,
            Range range,
            @Nullable Returning returning)
            implements Command {}

    /** An old name of DELETE, for servers. */
    record Tombstone(
            int at,
            @Nullable Directive directive,
            CollectionReference collection,
            @Nullable Expression where) implements Command {

        /** Returns the equivalent DELETE. */
        public Remove asRemove() {
            FromTerm target = new FromTerm(collection.at(), collection, null, List.of());
            return new Remove(at, directive, false, target, where, Range.ALL, null);
        }
    }

    record CreateIndex(
            int at,
            @Nullable Directive directive,
            boolean fulltext,
            boolean ifNotExists,
            String name,
            CollectionReference collection,
            List<IndexKey> keys)
            implements Command {}

    record IndexKey(int at, boolean distinct, List<String> names, boolean descending) {}

    record DropIndex(int at, boolean ifExists, String name, CollectionReference collection) implements Command {}

    /** {@code ALTER SYSTEM SET name = value}; the value is null for DEFAULT. */
    record SetParameter(int at, String name, @Nullable Expression value) implements Command {}

    /** {@code ALTER SYSTEM RESET name}; the name is null for ALL. */
    record ResetParameter(int at, @Nullable String name) implements Command {}

    /** {@code SHOW name}; the name is null for ALL, which may have a pattern. */
    record Show(int at, @Nullable String name, @Nullable ShowPattern pattern) implements Command {}

    record ShowPattern(boolean ignoringCase, String pattern, int escape) {}

    /** {@code EXECUTE FUNCTION name(arguments)}. */
    record ExecuteFunction(int at, String name, List<Expression> arguments) implements Command {}

    record Explain(int at, Command command) implements Command {}

    record Profile(int at, Command command) implements Command {}

    record Advise(int at, boolean provision, Command command) implements Command {}

    /** {@code SYNC CONTEXT (PEERS WHERE ...) SELECT ...}. */
    record RemoteQuery(int at, Expression peers, Command command) implements Command {}
}
