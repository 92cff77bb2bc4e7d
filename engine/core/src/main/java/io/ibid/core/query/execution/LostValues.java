package io.ibid.core.query.execution;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.expression.Omissions;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.function.Function;
import io.ibid.core.query.function.Functions;
import io.ibid.core.query.function.Truth;
import io.ibid.core.query.schema.UnseenValues;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a write that would remove a stored value, because an expression has met an absent field or a value of the
 * wrong type. An expression that spells out MISSING asks for the removal. Confined to one mutation.
 */
final class LostValues {
    private final Typing typing;
    private final Omissions omissions = new Omissions();

    /** Makes the scope's expressions report their omissions. */
    LostValues(Typing typing, Scope scope) {
        this.typing = typing;
        scope.omissions = omissions;
    }

    /** Forgets the omissions of earlier expressions. */
    void beginValue() {
        omissions.clear();
    }

    boolean hasOmissions() {
        return !omissions.isEmpty();
    }

    /** Checks the value that a SET has computed since {@link #beginValue}. */
    void checkAssignment(Path path, Expression operand, Value value, Supplier<@Nullable Row> document) {
        boolean isLostToNull = Truth.isNull(value) && calculatesWith(operand, path);
        boolean mayLose = Truth.isMissing(value) || isLostToNull || !omissions.isEmpty();
        Row row = mayLose && !Omissions.areAskedFor(operand) ? document.get() : null;
        if (row == null) {
            return;
        }
        Value stored = row.field(path);
        if (isLostToNull && !Truth.isAbsent(stored)) {
            throw operand instanceof Expression.Case choice && choice.otherwise() == null
                    ? loss(path.toString(), row, "a CASE without ELSE gives NULL", "ELSE " + path)
                    : loss(path.toString(), row, "an operand is NULL or does not fit", "coalesce(operand, default)");
        }
        String lost =
                Truth.isMissing(value) && !Truth.isMissing(stored) ? path.toString() : inField(path, stored, value);
        if (lost != null) {
            throw lossToMissing(lost, row);
        }
    }

    /**
     * Checks a change of a nested field. Its undeclared parents become maps, each of which would hide a value of another
     * type.
     */
    void checkParents(Path path, Supplier<@Nullable Row> document) {
        for (int depth = 1; depth < path.depth(); depth++) {
            Path parent = new Path(path.keys().subList(0, depth));
            Row row = typing.followsStoredType(parent) ? document.get() : null;
            FieldType type = row == null ? null : row.typeAt(parent);
            if (row != null && type != null && type != FieldType.MAP && !isBlank(row.field(parent))) {
                throw new IbidException(
                        ErrorCode.QUERY_EVALUATION,
                        "The write of " + path + " would hide " + parent + " in the document " + Json.write(row.id())
                                + ", which is no MAP, but a " + type + ". Declare " + parent + " as " + type
                                + " and assign its whole value, or UNSET it first");
            }
        }
    }

    static boolean isBlank(Value value) {
        return Truth.isAbsent(value)
                || value.equals(Value.of(""))
                || value.equals(Value.Array.EMPTY)
                || value.equals(Value.Struct.EMPTY);
    }

    /** Checks a document that an upsert has computed since {@link #beginValue}. */
    void checkUpsert(Value.Struct document, @Nullable Row row) {
        for (int i = 0; row != null && i < document.size(); i++) {
            Path path = Path.of(document.name(i));
            String lost = document.name(i).equals("_id") ? null : inField(path, row.field(path), document.value(i));
            if (lost != null) {
                throw lossToMissing(lost, row);
            }
        }
    }

    /**
     * Returns whether an operand is an operation, a comprehension or a strict function of the assigned field itself, or a
     * CASE with such a result.
     */
    private static boolean calculatesWith(Expression operand, Path path) {
        Function function = operand instanceof Expression.Call call ? Functions.find(call.name()) : null;
        return (operand instanceof Expression.Operation
                        || operand instanceof Expression.ArrayComprehension
                        || operand instanceof Expression.ObjectComprehension
                        || (operand instanceof Expression.Case choice && hasCalculatedResult(choice, path))
                        || (function != null && function.strict()))
                && Trees.any(
                        operand,
                        node -> node instanceof Expression.Field field
                                && field.path().equals(path))
                && !Trees.any(
                        operand,
                        node -> (node instanceof Expression.Literal literal && Truth.isNull(literal.value()))
                                || (node instanceof Expression.Call call
                                        && call.name().equals("nullif")));
    }

    private static boolean hasCalculatedResult(Expression.Case choice, Path path) {
        Expression otherwise = choice.otherwise();
        return choice.branches().stream().anyMatch(branch -> calculatesWith(branch.result(), path))
                || (otherwise != null && calculatesWith(otherwise, path));
    }

    /** Returns the path of the first value that an omission removes from a field, or null. A MAP keeps omitted keys. */
    private @Nullable String inField(Path path, Value stored, Value written) {
        FieldType declared = typing.typeAt(path);
        if ((declared == null ? typing.objects() : declared) != FieldType.MAP
                || !(written instanceof Value.Struct fields && stored instanceof Value.Struct former)) {
            return inValue(path.toString(), stored, written);
        }
        String lost = null;
        for (int i = 0; lost == null && i < fields.size(); i++) {
            lost = inField(path.child(fields.name(i)), former.get(fields.name(i)), fields.value(i));
        }
        return lost;
    }

    /** As {@link #inField}, for a value that replaces the stored one. */
    private @Nullable String inValue(String path, Value stored, Value written) {
        if (stored instanceof Value.Array(List<Value> former) && written instanceof Value.Array(List<Value> elements)) {
            return inArray(path, former, elements);
        }
        String lost = null;
        if (stored instanceof Value.Struct former && written instanceof Value.Struct fields) {
            for (int i = 0; lost == null && i < former.size(); i++) {
                String name = former.name(i);
                lost = Truth.isMissing(fields.get(name)) && omissions.hasKey(name)
                        ? path + "." + name
                        : inValue(path + "." + name, former.value(i), fields.get(name));
            }
        }
        return lost;
    }

    private @Nullable String inArray(String path, List<Value> former, List<Value> elements) {
        if (omissions.hasElement() && elements.size() < former.size()) {
            return "an element of " + path;
        }
        Map<Value, Value> byId = new TreeMap<>(ValueOrder.TOTAL);
        elements.forEach(element -> byId.put(UnseenValues.idOf(element), element));
        String lost = null;
        for (int i = 0; lost == null && i < former.size(); i++) {
            Value id = UnseenValues.idOf(former.get(i));
            boolean isMatchedByPosition = Truth.isMissing(id) || omissions.hasKey("_id");
            Value written = isMatchedByPosition
                    ? elements.size() == former.size() ? elements.get(i) : Value.MISSING
                    : byId.getOrDefault(id, Value.MISSING);
            lost = omissions.hasNull() && Truth.isNull(written) && !Truth.isNull(former.get(i))
                    ? path + "[" + i + "]"
                    : inValue(path + "[" + i + "]", former.get(i), written);
        }
        return lost;
    }

    private static IbidException lossToMissing(String lost, Row row) {
        return loss(
                lost,
                row,
                "its new value is MISSING, as after an absent field or a value of the wrong type",
                "ifmissing(operand, default)");
    }

    private static IbidException loss(String lost, Row row, String cause, String remedy) {
        return new IbidException(
                ErrorCode.QUERY_EVALUATION,
                "The write would remove " + lost + " from the document " + Json.write(row.id()) + ", because " + cause
                        + ". Check the names and arguments, write " + remedy + ", or remove a field with UNSET");
    }
}
