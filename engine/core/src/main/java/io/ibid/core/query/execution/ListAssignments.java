package io.ibid.core.query.execution;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.list.ListIntent;
import io.ibid.core.list.StoredList;
import io.ibid.core.query.access.FieldUse;
import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.StructRow;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.function.ElementNotes;
import io.ibid.core.query.preparation.Program;
import io.ibid.core.query.preparation.WriteCheck;
import io.ibid.core.query.schema.UnseenValues;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The rules of a SET that computes a list. A function returns MISSING or NULL for a wrong argument, and assigning that
 * would remove the whole list on every peer. Confined to one UPDATE.
 */
record ListAssignments(Program.Update update, Source source, Scope scope) {

    /** Returns whether an operand computes its value, and does not merely name one. */
    static boolean isComputed(Expression operand) {
        return switch (operand) {
            case Expression.Member member -> isComputed(member.base());
            case Expression.Keyed keyed -> isComputed(keyed.base());
            default ->
                !(operand instanceof Expression.Literal
                        || operand instanceof Expression.Parameter
                        || operand instanceof Expression.Field);
        };
    }

    /**
     * Returns whether an operand computes a stored list that the statement does not declare. An empty map counts as a list
     * if an array function reads it.
     */
    boolean computesUndeclaredList(Path path, Expression operand, Supplier<@Nullable Row> document) {
        Row stored = isComputed(operand) && update.typing().followsStoredType(path) ? document.get() : null;
        if (stored == null
                || stored.typeAt(path) != FieldType.MAP
                || !(stored.field(path) instanceof Value.Struct map)) {
            return false;
        }
        StoredList list = StoredList.of(map);
        return !list.elements().isEmpty()
                || (list.remains().size() == map.size() && Trees.any(operand, node -> isArrayFunctionOf(path, node)));
    }

    private static boolean isArrayFunctionOf(Path path, Expression expression) {
        return expression instanceof Expression.Call call
                && call.name().startsWith("array_")
                && !call.arguments().isEmpty()
                && Trees.any(
                        call.arguments().getFirst(),
                        node -> node instanceof Expression.Field field
                                && field.path().equals(path));
    }

    /**
     * Evaluates the operand for a list. If the list is absent, the functions see an empty one. Returns null if
     * they leave that empty, so that a NULL or a hidden array stays.
     */
    @Nullable
    Modification toList(Path path, Compiled operand, Row row) {
        Modification append = appendWithoutReading(path, operand);
        if (append != null) {
            return append;
        }
        ElementNotes notes = new ElementNotes(path);
        Value value = evaluate(operand, row, notes);
        if (isAbsent(value)) {
            Row whole = source.find(
                    update.target().collection(),
                    row.documentId(),
                    update.target().typing());
            if (whole != null && isAbsent(whole.field(path))) {
                value = evaluate(operand, withEmptyList(whole.document(), path), notes);
                if (value.equals(Value.Array.EMPTY)) {
                    return null;
                }
            }
        }
        if (isAbsent(value)) {
            throw notAnArray(path, value);
        }
        return new Modification.Set(path, Storable.of(value, path), false, notes.intent());
    }

    /**
     * The fast path for {@code list = array_append(list, ...)} with elements that do not depend on the document. Returns
     * null for other operands, and for invalid elements, whose error must name their index in the whole list.
     */
    private @Nullable Modification appendWithoutReading(Path path, Compiled operand) {
        boolean isAppend = operand.expression() instanceof Expression.Call call
                && call.name().equals("array_append")
                && call.arguments().getFirst() instanceof Expression.Field list
                && list.path().equals(path)
                && FieldUse.of(0, call.arguments().subList(1, call.arguments().size()))
                        .equals(FieldUse.NOTHING);
        Value elements = isAppend
                ? evaluate(operand, withEmptyList(Value.Struct.EMPTY, path), new ElementNotes(path))
                : Value.MISSING;
        if (isAbsent(elements)) {
            return null;
        }
        Modification append = new Modification.Set(path, Storable.of(elements, path), false, ListIntent.APPEND);
        List<String> violations = new ArrayList<>();
        WriteCheck check = update.check();
        if (check != null) {
            check.modification(
                    append,
                    new TreeSet<>(List.of(path)),
                    WriteCheck.Former.NONE,
                    scope.limits,
                    (field, message) -> violations.add(message));
        }
        return violations.isEmpty() ? append : null;
    }

    private static Row withEmptyList(Value.Struct document, Path path) {
        return StructRow.of(Path.setAll(document, Collections.singletonMap(path, Value.Array.EMPTY)), Typing.FLEXIBLE);
    }

    private Value evaluate(Compiled operand, Row row, ElementNotes notes) {
        ElementNotes outer = scope.elementNotes;
        Row current = scope.rows[0];
        scope.rows[0] = row;
        scope.elementNotes = notes;
        try {
            return operand.evaluate(scope);
        } finally {
            scope.rows[0] = current;
            scope.elementNotes = outer;
        }
    }

    private static IbidException notAnArray(Path path, Value absent) {
        return new IbidException(
                ErrorCode.QUERY_EVALUATION,
                "Expected an array for the LIST " + path + ", but the expression returned "
                        + (absent instanceof Value.Null ? "NULL" : "MISSING")
                        + "; check its arguments, or remove the list with UNSET");
    }

    /**
     * Fails if a computed NULL or MISSING, which may be a member of the value, would remove a list, or something that the
     * statement cannot see.
     */
    void requireNoListRemoved(DocumentId id, Path path, Expression operand, Value value) {
        if (!isComputed(operand)) {
            return;
        }
        if (value instanceof Value.Struct object) {
            for (int i = 0; i < object.size(); i++) {
                String name = object.name(i);
                requireNoListRemoved(id, path.child(name), sourceOfMember(operand, name), object.value(i));
            }
        }
        Row stored = isAbsent(value) ? source.find(update.target().collection(), id, Typing.ofMapAt(path)) : null;
        if (stored == null) {
            return;
        }
        Path list = firstList(path, stored.field(path));
        if (list != null) {
            throw notAnArray(list, value);
        }
        requireNothingUnseen(stored, path, value);
    }

    private void requireNothingUnseen(Row document, Path path, Value absent) {
        if (update.typing().shapeAt(path) != null) {
            Value seen = document.withTyping(update.typing()).field(path);
            if (!seen.equals(absent)) {
                UnseenValues.requireNone(
                        path.toString(), document.withTyping(Typing.FLEXIBLE).field(path), seen);
            }
        }
    }

    /** Returns the expression of an object literal's member, or else the expression of the whole object. */
    private static Expression sourceOfMember(Expression object, String name) {
        if (object instanceof Expression.ObjectLiteral literal) {
            for (Expression.Pair pair : literal.pairs()) {
                if (pair.key() instanceof Expression.Literal key && key.value().equals(Value.of(name))) {
                    return pair.value();
                }
            }
        }
        return object;
    }

    /** Returns the path of the first list that a stored field is or contains, or null. */
    private static @Nullable Path firstList(Path path, Value field) {
        Path found = StoredList.resembles(field) ? path : null;
        if (field instanceof Value.Struct map) {
            for (int i = 0; found == null && i < map.size(); i++) {
                found = firstList(path.child(map.name(i)), map.value(i));
            }
        }
        return found;
    }

    private static boolean isAbsent(Value value) {
        return value instanceof Value.Missing || value instanceof Value.Null;
    }
}
