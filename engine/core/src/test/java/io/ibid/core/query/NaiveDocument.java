package io.ibid.core.query;

import static io.ibid.core.query.NaiveOperators.arithmetic;

import io.ibid.core.query.syntax.Command.FieldDefinition;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A document with one writer, as the reference describes it: each name has a value of each type, with the time of its
 * last write.
 */
final class NaiveDocument {
    private static final long NEVER = -1;
    /** The order of precedence among types that were written at the same time. */
    private static final List<FieldType> FIRST_SHOWN =
            List.of(FieldType.MAP, FieldType.COUNTER, FieldType.PN_COUNTER, FieldType.ATTACHMENT, FieldType.REGISTER);

    /** The values under one name. The fields of a MAP are its children. */
    static final class Field {
        private final Map<FieldType, Value> values = new LinkedHashMap<>();
        private final Map<FieldType, Long> times = new LinkedHashMap<>();
        private final TreeMap<String, Field> children = new TreeMap<>();
        private long marker = NEVER;
        /** The register's earlier values that a save has not read, the newest first. */
        private List<Value> siblings = List.of();

        private long time(FieldType type) {
            return type != FieldType.MAP
                    ? times.getOrDefault(type, NEVER)
                    : children.values().stream().mapToLong(Field::latest).reduce(marker, Math::max);
        }

        private long latest() {
            return FIRST_SHOWN.stream().mapToLong(this::time).max().orElse(NEVER);
        }

        /** The type that a statement sees, null when it sees none. */
        @Nullable
        FieldType shownType(@Nullable FieldDefinition definition, boolean strict) {
            if (definition != null || strict) {
                FieldType type = definition == null ? FieldType.REGISTER : definition.type();
                if (time(type) != NEVER) {
                    return type;
                }
                return shownType(null, false) == FieldType.REGISTER && numberFor(type) != null
                        ? FieldType.REGISTER
                        : null;
            }
            long latest = latest();
            return FIRST_SHOWN.stream()
                    .filter(it -> latest != NEVER && time(it) == latest)
                    .findFirst()
                    .orElse(null);
        }

        /** The register's value if a counter of this type can hold it. */
        private @Nullable Value numberFor(FieldType type) {
            return NaiveFields.count(type, values.getOrDefault(FieldType.REGISTER, Value.MISSING));
        }

        /** The type of the counter that was written last, whatever hides it. */
        @Nullable
        FieldType counter() {
            FieldType later =
                    time(FieldType.PN_COUNTER) > time(FieldType.COUNTER) ? FieldType.PN_COUNTER : FieldType.COUNTER;
            return time(later) == NEVER ? null : later;
        }

        boolean hasPnCount(Value count) {
            return ValueOrder.compare(values.get(FieldType.PN_COUNTER), count) == 0;
        }

        Value shown(@Nullable FieldDefinition definition, boolean strict) {
            FieldType type = shownType(definition, strict);
            if (type == null) {
                return Value.MISSING;
            }
            return type == FieldType.MAP
                    ? visible(definition == null ? List.of() : definition.children(), strict)
                    : values.get(type);
        }

        Value.Struct visible(List<FieldDefinition> definitions, boolean strict) {
            Map<String, Value> visible = new LinkedHashMap<>();
            children.forEach((name, field) -> visible.put(name, field.shown(definition(definitions, name), strict)));
            visible.values().removeIf(Value.MISSING::equals);
            return Value.Struct.of(visible);
        }

        @Nullable
        Field child(String name) {
            return children.get(name);
        }

        private Field copy() {
            Field copy = new Field();
            copy.values.putAll(values);
            copy.times.putAll(times);
            copy.marker = marker;
            copy.siblings = siblings;
            children.forEach((name, child) -> copy.children.put(name, child.copy()));
            return copy;
        }
    }

    static @Nullable FieldDefinition definition(List<FieldDefinition> definitions, String name) {
        return definitions.stream()
                .filter(it -> it.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    private final Value id;
    private final Field root;

    NaiveDocument(Value id) {
        this(id, new Field());
    }

    private NaiveDocument(Value id, Field root) {
        this.id = id;
        this.root = root;
    }

    NaiveDocument copy() {
        return new NaiveDocument(id, root.copy());
    }

    Field root() {
        return root;
    }

    Value.Struct visible(List<FieldDefinition> definitions, boolean strict) {
        Map<String, Value> visible = new LinkedHashMap<>();
        visible.put("_id", id);
        Value.Struct fields = root.visible(definitions, strict);
        for (int i = 0; i < fields.size(); i++) {
            visible.put(fields.name(i), fields.value(i));
        }
        return Value.Struct.of(visible);
    }

    Field at(List<String> path) {
        Field field = root;
        for (String name : path) {
            field = field.children.computeIfAbsent(name, unused -> new Field());
        }
        return field;
    }

    void set(List<String> path, FieldType type, Value value, long time) {
        Field field = at(path);
        field.values.put(type, value);
        field.times.put(type, time);
        field.siblings = type == FieldType.REGISTER ? List.of() : field.siblings;
    }

    /** Returns the register's value and its siblings. */
    List<Value> registers(List<String> path) {
        Field field = at(path);
        Value shown = field.values.get(FieldType.REGISTER);
        return shown == null
                ? List.of()
                : Stream.concat(Stream.of(shown), field.siblings.stream()).toList();
    }

    void setRegisters(List<String> path, List<Value> values, long time) {
        if (values.isEmpty()) {
            unset(path, FieldType.REGISTER);
        } else {
            set(path, FieldType.REGISTER, values.getFirst(), time);
            at(path).siblings = values.subList(1, values.size());
        }
    }

    /** Lets a counter continue the plain number that the statement sees. */
    void startFromNumber(List<String> path, FieldType type, boolean seesLatest) {
        Field field = at(path);
        Value number = field.numberFor(type);
        long written = field.time(FieldType.REGISTER);
        if (number != null && (field.time(type) == NEVER || (seesLatest && written > field.time(type)))) {
            set(path, type, number, written);
        }
        if (written == field.time(type)) {
            unsetNumber(path, type);
        }
    }

    void unsetNumber(List<String> path, FieldType counter) {
        if (at(path).numberFor(counter) != null) {
            unset(path, FieldType.REGISTER);
        }
    }

    void mark(List<String> path, long time) {
        at(path).marker = time;
    }

    void add(List<String> path, FieldType type, Value amount, long time) {
        Value before = at(path).values.getOrDefault(type, Value.of(0));
        if (type == FieldType.COUNTER && before instanceof Value.Int(long a) && amount instanceof Value.Int(long b)) {
            set(path, type, Value.of(a + b), time); // wraps around
        } else {
            set(path, type, arithmetic("+", before, amount, false), time);
        }
    }

    /** Adds the difference from the current value, so the result is a float if either is one. */
    void become(List<String> path, Value number, long time) {
        Value before = at(path).values.getOrDefault(FieldType.PN_COUNTER, Value.of(0));
        add(path, FieldType.PN_COUNTER, arithmetic("-", number, before, false), time);
    }

    /** Removes one type, or all of them for null. */
    void unset(List<String> path, @Nullable FieldType type) {
        Field field = at(path);
        if (type == null || type == FieldType.MAP) {
            field.children.clear();
            field.marker = NEVER;
        }
        if (type == null) {
            field.values.clear();
            field.times.clear();
        } else {
            field.values.remove(type);
            field.times.remove(type);
        }
    }
}
