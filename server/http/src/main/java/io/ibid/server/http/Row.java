package io.ibid.server.http;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;

/** One row of a result. */
public interface Row {
    Value.Struct value();

    void appendJson(StringBuilder out);

    static Row of(Value.Struct value) {
        return new Row() {
            @Override
            public Value.Struct value() {
                return value;
            }

            @Override
            public void appendJson(StringBuilder out) {
                Json.append(out, value);
            }
        };
    }
}
