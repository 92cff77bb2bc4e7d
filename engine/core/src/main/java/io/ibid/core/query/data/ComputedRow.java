package io.ibid.core.query.data;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/** A result row that was computed, as opposed to a stored document. */
public record ComputedRow(Value.Struct value) implements ResultRow {

    @Override
    public void appendJson(StringBuilder out) {
        Json.append(out, value);
    }

    @Override
    public @Nullable Row document() {
        return null;
    }
}
