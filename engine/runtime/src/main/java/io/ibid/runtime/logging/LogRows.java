package io.ibid.runtime.logging;

import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;

/** Turns the lines of a log into the rows of {@code system:logs}. */
public final class LogRows {
    private LogRows() {}

    /** Returns the rows for these lines of JSON. */
    public static List<Value.Struct> of(Iterable<String> lines) {
        List<Value.Struct> rows = new ArrayList<>();
        for (String line : lines) {
            rows.add(row(rows.size(), line));
        }
        return rows;
    }

    private static Value.Struct row(int position, String line) {
        String digits = String.valueOf(position);
        String id = "0".repeat(Math.max(0, 6 - digits.length())) + digits;
        Value.Struct.Builder row = Value.Struct.builder().put("_id", Value.of(id));
        Value.Struct fields = parse(line);
        for (int i = 0; i < fields.size(); i++) {
            row.put(fields.name(i), fields.value(i));
        }
        return row.build();
    }

    private static Value.Struct parse(String line) {
        try {
            if (Json.parse(line) instanceof Value.Struct fields) {
                return fields;
            }
        } catch (MalformedException tornByACrash) {
            // The line is returned unparsed below.
        }
        return Value.Struct.builder().put("message", Value.of(line)).build();
    }
}
