package io.ibid.core.query.plan;

import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Sizes;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/** A row of a join as observers receive it. The ids of its documents identify it, whichever fields it shows. */
record IdentifiedRow(ResultRow row, Value.Struct identity) implements ResultRow {

    /** Returns the row with its composite {@code _id}, unless the row has an {@code _id} of its own. */
    @Override
    public Value.Struct value() {
        Value.Struct value = row.value();
        if (!(value.get("_id") instanceof Value.Missing)) {
            return value;
        }
        Value.Struct.Builder identified = Value.Struct.builder();
        identified.put("_id", identity);
        for (int i = 0; i < value.size(); i++) {
            identified.put(value.name(i), value.value(i));
        }
        return identified.build();
    }

    @Override
    public void appendJson(StringBuilder out) {
        Json.append(out, value());
    }

    @Override
    public long memoryBytes() {
        return row.memoryBytes() + Sizes.of(identity);
    }

    @Override
    public long sharedBytes(ResultRow previous) {
        return previous instanceof IdentifiedRow other ? row.sharedBytes(other.row) : 0;
    }

    @Override
    public @Nullable Row document() {
        return null;
    }
}
