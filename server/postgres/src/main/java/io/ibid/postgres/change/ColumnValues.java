package io.ibid.postgres.change;

import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Compares the values of fields with those of columns. Stateless. */
public final class ColumnValues {
    /** Differs from every value of a column, since PostgreSQL's text has no NUL. */
    public static final Value UNKNOWN = Value.of("\0");

    public static final String ID = "_id";

    private ColumnValues() {}

    /**
     * Whether a field equals a column: a missing field equals NULL, and 4 equals 4.0. Rewriting such a field would
     * override a concurrent write of a device for no reason.
     */
    public static boolean areSame(Value one, Value other) {
        return ValueOrder.compare(orNull(one), orNull(other)) == 0;
    }

    public static boolean isNull(Value value) {
        return value instanceof Value.Null || value instanceof Value.Missing;
    }

    static Value text(@Nullable String text) {
        return text == null ? Value.NULL : Value.of(text);
    }

    public static Value orNull(Value value) {
        return value instanceof Value.Missing ? Value.NULL : value;
    }

    /** Returns {@code to - from}, or null unless both and their difference are 64-bit integers. */
    public static @Nullable Long difference(Value from, Value to) {
        Long start = integer(from);
        Long end = integer(to);
        if (start == null || end == null) {
            return null;
        }
        long difference = end - start;
        return (difference < 0) == (end < start) ? difference : null;
    }

    private static @Nullable Long integer(Value value) {
        if (value instanceof Value.Float(double real) && real == Math.rint(real) && Math.abs(real) < 0x1p53) {
            return (long) real;
        }
        return value instanceof Value.Int(long whole) ? whole : null;
    }

    public static Value.Struct withAll(Value.Struct fields, Value.Struct added) {
        Value.Struct all = fields;
        for (int i = 0; i < added.size(); i++) {
            all = all.with(added.name(i), added.value(i));
        }
        return all;
    }

    public static boolean isMap(Value value) {
        return value instanceof Value.Struct fields && !AttachmentToken.is(fields);
    }

    public static List<String> names(Value.Struct fields) {
        List<String> names = new ArrayList<>(fields.size());
        for (int i = 0; i < fields.size(); i++) {
            names.add(fields.name(i));
        }
        return names;
    }

    public static Value minus(Value counter, long increment) {
        return Value.of(Objects.requireNonNullElse(difference(Value.of(0), counter), 0L) - increment);
    }

    /** Returns the values of the columns that form an id. */
    public static List<Value> partsOf(Value id) {
        return id instanceof Value.Struct members
                ? names(members).stream().map(members::get).toList()
                : List.of(id);
    }
}
