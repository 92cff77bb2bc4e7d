package io.ibid.peer.logging;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import io.ibid.runtime.logging.LogLine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * {@code system:logs}: the latest lines of this process's log, the oldest first. It is empty if no log files are kept.
 * Any thread.
 */
public final class LogCollection implements SystemCollection {
    public static final String NAME = LogLine.COLLECTION;

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public List<Value.Struct> rows() {
        try {
            return rowsOf(LogRouter.INSTANCE.latestLines());
        } catch (IOException e) {
            throw new IbidException(ErrorCode.QUERY_EXECUTION, "cannot read the log for system:logs: " + e, e);
        }
    }

    /** Converts JSON lines to rows. */
    public static List<Value.Struct> rowsOf(Iterable<String> lines) {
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
