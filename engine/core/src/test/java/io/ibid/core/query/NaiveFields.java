package io.ibid.core.query;

import io.ibid.core.query.syntax.Command.FieldDefinition;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides as which types a statement writes plain values into a {@link NaiveDocument}, and which writes it rejects. */
record NaiveFields(List<FieldDefinition> definitions, boolean strict, long time) {

    @Nullable
    FieldDefinition definition(List<String> path) {
        List<FieldDefinition> level = definitions;
        FieldDefinition found = null;
        for (String name : path) {
            found = NaiveDocument.definition(level, name);
            level = found == null ? List.of() : found.children();
        }
        return found;
    }

    private FieldType type(List<String> path, Value value) {
        FieldDefinition definition = definition(path);
        if (definition != null) {
            return definition.type();
        }
        return !(value instanceof Value.Struct)
                ? FieldType.REGISTER
                : strict ? FieldType.REGISTER : isToken(value) ? FieldType.ATTACHMENT : FieldType.MAP;
    }

    static boolean isToken(Value value) {
        return value instanceof Value.Struct token
                && token.size() == 3
                && token.get("id") instanceof Value.Text(String id)
                && id.matches("[A-Za-z0-9_-]{43}|[A-Za-z0-9_-]{46}")
                && token.get("len") instanceof Value.Int
                && token.get("metadata") instanceof Value.Struct;
    }

    static List<String> child(List<String> path, String name) {
        List<String> child = new ArrayList<>(path);
        child.add(name);
        return child;
    }

    /** Not-a-number and the infinities are rejected. */
    static Value storable(Value value) {
        return switch (value) {
            case Value.Float(double number) -> {
                require(Double.isFinite(number), "finite");
                yield value;
            }
            case Value.Array(List<Value> elements) ->
                new Value.Array(elements.stream().map(NaiveFields::storable).toList());
            case Value.Struct struct -> {
                Value.Struct.Builder fields = Value.Struct.builder();
                for (int i = 0; i < struct.size(); i++) {
                    fields.put(struct.name(i), storable(struct.value(i)));
                }
                yield fields.build();
            }
            default -> value;
        };
    }

    /** Assigns the value, but leaves each undeclared counter alone that shows its number. */
    void upsert(NaiveDocument document, List<String> path, Value value) {
        NaiveDocument.Field field = document.at(path);
        FieldType shown = field.shownType(null, false);
        boolean isUndeclaredCounter = shown != null && shown.isCounter() && !strict && definition(path) == null;
        if (shown == FieldType.MAP
                && type(path, value) == FieldType.MAP
                && value instanceof Value.Struct fields
                && !fields.isEmpty()) {
            for (int i = 0; i < fields.size(); i++) {
                upsert(document, child(path, fields.name(i)), fields.value(i));
            }
        } else if (!isUndeclaredCounter || ValueOrder.compare(field.shown(null, false), value) != 0) {
            assign(document, path, value);
        }
    }

    void assign(NaiveDocument document, List<String> path, Value value) {
        FieldType counter = definition(path) == null ? document.at(path).counter() : null;
        Value count = counter == null ? null : count(counter, value);
        if (counter != null && !strict && document.at(path).shownType(null, false) == counter) {
            require(count != null || !(value instanceof Value.Float || value instanceof Value.Text), "a count");
        }
        if (counter == FieldType.PN_COUNTER
                && count != null
                && !document.at(path).hasPnCount(count)) {
            document.unset(path, counter); // it cannot restart, so it becomes a plain number
        } else if (counter != null && count != null) {
            setCounter(document, path, counter, count);
            if (!strict) {
                return;
            }
        } else if (counter != null && value.equals(Value.NULL)) {
            document.unset(path, counter);
        }
        switch (type(path, value)) {
            case REGISTER -> document.set(path, FieldType.REGISTER, value, time);
            case ATTACHMENT -> {
                require(isToken(value), "a token");
                document.set(path, FieldType.ATTACHMENT, value, time);
            }
            case COUNTER -> setCounter(document, path, FieldType.COUNTER, integer(value));
            case PN_COUNTER -> {
                require(NaiveOperators.kind(value).equals("number"), "a number");
                setCounter(document, path, FieldType.PN_COUNTER, value);
            }
            case MAP -> {
                require(value instanceof Value.Struct, "an object");
                Value.Struct fields = (Value.Struct) value;
                if (fields.isEmpty()) {
                    document.mark(path, time);
                }
                for (int i = 0; i < fields.size(); i++) {
                    assign(document, child(path, fields.name(i)), fields.value(i));
                }
            }
        }
    }

    void setCounter(NaiveDocument document, List<String> path, FieldType type, Value count) {
        document.startFromNumber(path, type, false);
        document.unsetNumber(path, type);
        if (type == FieldType.COUNTER) {
            document.set(path, type, count, time);
        } else {
            document.become(path, count, time);
        }
    }

    /** Adds to a counter. An undeclared one has the type of the number that is stored. */
    void increment(NaiveDocument document, List<String> path, FieldType named, Value amount) {
        boolean isDeclared = definition(path) != null;
        FieldType shown = document.at(path).shownType(null, false);
        Value stored = document.at(path).shown(null, false);
        FieldType type = named;
        if (!isDeclared && shown == FieldType.COUNTER) {
            type = shown;
        } else if (!isDeclared
                && (shown == FieldType.PN_COUNTER
                        || (stored instanceof Value.Float && count(FieldType.COUNTER, stored) == null))) {
            type = FieldType.PN_COUNTER;
        }
        document.startFromNumber(path, type, !isDeclared);
        document.add(path, type, type == FieldType.COUNTER ? integer(amount) : amount, time);
    }

    /** Returns a value as a counter of this type holds it, or null. */
    static @Nullable Value count(FieldType type, Value value) {
        if (!(value instanceof Value.Int || value instanceof Value.Float)) {
            return null;
        }
        if (type == FieldType.COUNTER && NaiveFunctions.whole(value) instanceof Value.Int whole) {
            return whole;
        }
        return type == FieldType.PN_COUNTER ? value : null;
    }

    static Value integer(Value value) {
        Value whole = NaiveFunctions.whole(value);
        require(whole instanceof Value.Int, "an integer");
        return whole;
    }

    static void require(boolean holds, String what) {
        if (!holds) {
            throw new NaiveFunctions.Refusal("not " + what);
        }
    }

    /** Writes the values that differ from the visible ones. Returns false if none differs. */
    boolean assignDifferences(
            NaiveDocument document, List<String> path, Value value, NaiveDocument.@Nullable Field seen) {
        FieldDefinition definition = definition(path);
        FieldType type = type(path, value);
        FieldType shown = seen == null ? null : seen.shownType(definition, strict);
        if (type == FieldType.MAP && value instanceof Value.Struct fields && !fields.isEmpty()) {
            boolean any = false;
            for (int i = 0; i < fields.size(); i++) {
                NaiveDocument.Field inner = shown == FieldType.MAP ? seen.child(fields.name(i)) : null;
                any |= assignDifferences(document, child(path, fields.name(i)), fields.value(i), inner);
            }
            return any;
        }
        boolean same = shown != null
                && (shown == type || shown.isCounter() || type.isCounter())
                && (type == FieldType.MAP || ValueOrder.canonicallyEqual(seen.shown(definition, strict), value));
        if (!same) {
            assign(document, path, value);
        }
        return !same;
    }

    /** Requires that every object on the path to a field is a MAP for this statement. */
    void requireMaps(List<String> path) {
        for (int depth = 1; depth < path.size(); depth++) {
            FieldDefinition definition = definition(path.subList(0, depth));
            require(definition == null ? !strict : definition.type() == FieldType.MAP, "a MAP");
        }
    }

    void requireApplicable(List<String> path, FieldType type) {
        FieldDefinition definition = definition(path);
        require(definition == null ? !strict : definition.type() == type, "a counter");
    }
}
