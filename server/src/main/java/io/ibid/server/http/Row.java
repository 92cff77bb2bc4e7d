package io.ibid.server.http;

import io.ibid.core.value.Value;

/** One row of a result. */
public interface Row {
    Value.Struct value();

    void appendJson(StringBuilder out);
}
