package io.ibid.core.query;

import io.ibid.core.query.data.Row;

/** A condition on one row with its arguments bound. Immutable. */
public interface RowFilter {

    /** Returns whether the condition is exactly TRUE. */
    boolean matches(Row row);
}
