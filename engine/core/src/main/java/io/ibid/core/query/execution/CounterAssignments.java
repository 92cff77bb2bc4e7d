package io.ibid.core.query.execution;

import static io.ibid.core.query.save.CopyValues.isAbsent;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.StructRow;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.function.Arithmetic;
import io.ibid.core.query.preparation.Program;
import io.ibid.core.query.preparation.ValueOrigins;
import io.ibid.core.query.preparation.WriteCheck;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A SET that calculates with a counter's own value increments the counter by the difference. So does one that reads the
 * counter and leaves it as it is. Any other SET restarts it. An undeclared field has its stored type. Confined to one
 * UPDATE.
 */
record CounterAssignments(Typing typing, Value.Struct arguments, Scope scope) {

    /** Evaluates the operand of a SET. A calculation sees an absent counter as 0, unless its declaration hides a value there. */
    Value evaluate(Path path, Compiled operand, Supplier<@Nullable Row> document) {
        Value value = operand.evaluate(scope);
        boolean mayLackCounter = isAbsent(value)
                && typing.typeAt(path) == FieldType.COUNTER
                && calculatesWith(operand.expression(), path);
        Row stored = mayLackCounter ? document.get() : null;
        if (stored == null
                || !isAbsent(stored.field(path))
                || !isAbsent(stored.withTyping(Typing.FLEXIBLE).field(path))) {
            return value;
        }
        Row current = scope.rows[0];
        scope.rows[0] = StructRow.of(
                Path.setAll(stored.document(), Collections.singletonMap(path, Value.of(0))), Typing.FLEXIBLE);
        try {
            return operand.evaluate(scope);
        } finally {
            scope.rows[0] = current;
        }
    }

    /**
     * Returns an increment in the type of the stored number, which it would otherwise hide. Fails if a COUNTER cannot take
     * the amount.
     */
    Modification inStoredType(Modification modification, Supplier<@Nullable Row> document) {
        Path path = modification.path();
        boolean isIncrement =
                modification instanceof Modification.Increment || modification instanceof Modification.PnIncrement;
        Row stored = isIncrement && typing.followsStoredType(path) ? document.get() : null;
        if (stored == null) {
            return modification;
        }
        Value count = stored.field(path);
        if (!Arithmetic.isNumber(count) && !LostValues.isBlank(count)) {
            throw new IbidException(
                    ErrorCode.QUERY_EVALUATION,
                    path + " is " + WriteCheck.shown(count)
                            + ", so the increment would start from 0. SET it to a number first");
        }
        FieldType type = stored.typeAt(path);
        if (modification instanceof Modification.PnIncrement increment && type == FieldType.COUNTER) {
            if (type.asCount(increment.amount()) instanceof Value.Int(long amount)) {
                return new Modification.Increment(path, amount);
            }
            throw new IbidException(
                    ErrorCode.QUERY_EVALUATION,
                    path + " is a COUNTER, which cannot add " + Json.write(increment.amount())
                            + ". Count in whole units, such as cents");
        }
        if (modification instanceof Modification.Increment increment
                && (type == FieldType.PN_COUNTER || isFraction(count))) {
            return new Modification.PnIncrement(path, Value.of(increment.amount()));
        }
        return modification;
    }

    private static boolean isFraction(Value value) {
        return value instanceof Value.Float && FieldType.COUNTER.asCount(value) == null;
    }

    /** Returns the modifications that an evaluated SET means. An object is split, because it may hold counters. */
    List<Modification> of(Modification.Set set, Program.Change change, Row row, Supplier<@Nullable Row> document) {
        Expression operand = Objects.requireNonNull(change.operand()).expression();
        Path path = set.path();
        if (!(Arithmetic.isNumber(set.value()) || set.value() instanceof Value.Struct) || !reads(operand, path)) {
            return List.of(set);
        }
        Row stored = typing.followsStoredType(path) ? document.get() : null;
        FieldType type = stored == null ? typing.typeAt(path) : stored.typeAt(path);
        if (type == FieldType.COUNTER && Arithmetic.wholeAsInteger(set.value()) instanceof Value.Int(long assigned)) {
            long amount = assigned - (type.asCount(row.field(path)) instanceof Value.Int(long count) ? count : 0);
            return List.of(
                    amount == 0 || calculatesWith(originOf(path, change, operand), path)
                            ? new Modification.Increment(path, amount)
                            : set);
        }
        if (type == FieldType.PN_COUNTER && calculatesWith(originOf(path, change, operand), path)) {
            Value count = row.field(path);
            Value amount = Arithmetic.isNumber(set.value())
                    ? Arithmetic.subtract(set.value(), Arithmetic.isNumber(count) ? count : Value.of(0))
                    : Value.MISSING;
            return List.of(UpdateRun.isFiniteNumber(amount) ? new Modification.PnIncrement(path, amount) : set);
        }
        List<Modification> members = new ArrayList<>();
        if (type == FieldType.MAP && !typing.isList(path) && set.value() instanceof Value.Struct fields) {
            for (int i = 0; i < fields.size(); i++) {
                members.addAll(
                        of(new Modification.Set(path.child(fields.name(i)), fields.value(i)), change, row, document));
            }
        }
        return members.stream().anyMatch(member -> !(member instanceof Modification.Set)) ? members : List.of(set);
    }

    private @Nullable Expression originOf(Path counter, Program.Change change, Expression operand) {
        ValueOrigins origins = change.origins();
        int assignedDepth =
                change.path().prefix().depth() + change.path().rest().size();
        return origins == null ? operand : origins.find(counter.keys().subList(assignedDepth, counter.depth()), scope);
    }

    private boolean calculatesWith(@Nullable Expression operand, Path counter) {
        return operand != null
                && Trees.any(
                        operand,
                        node -> node instanceof Expression.Operation operation
                                && !operation.operator().isComparison()
                                && reads(operation, counter));
    }

    /** Whether an expression reads the field at a path, a part of it, or the whole of a map that holds it. */
    private boolean reads(Expression expression, Path path) {
        Path read = pathOf(expression);
        if (read != null) {
            return read.startsWith(path) || path.startsWith(read);
        }
        List<Expression> children = new ArrayList<>();
        Trees.forEachChild(expression, children::add);
        return children.stream().anyMatch(child -> reads(child, path));
    }

    /** Returns the path that an expression names, or null if it computes a value. */
    private @Nullable Path pathOf(Expression expression) {
        return switch (expression) {
            case Expression.Field field -> field.path();
            case Expression.Member member -> childOf(member.base(), Value.of(member.name()));
            case Expression.Keyed keyed ->
                childOf(keyed.base(), arguments.get(keyed.key().name()));
            default -> null;
        };
    }

    private @Nullable Path childOf(Expression base, Value key) {
        Path parent = pathOf(base);
        return parent != null && key instanceof Value.Text(String name) ? parent.child(name) : null;
    }
}
