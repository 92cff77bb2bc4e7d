package io.ibid.postgres.table;

import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/**
 * Converts the values of one PostgreSQL type, other than NULL, to and from its text format. That format depends on the
 * session's settings, which {@link Address} fixes. Immutable.
 */
sealed interface ColumnType permits ScalarType, CharacterType, NumericType, TimeType, JsonType, ArrayType {

    /** Converts PostgreSQL's output. This never fails: what has no exact counterpart stays a string. */
    Value fromSql(String text);

    /**
     * Returns PostgreSQL's input for a value.
     *
     * @throws UnfitValue if PostgreSQL would store another value. What PostgreSQL rejects by itself may pass
     */
    String toSql(Value value) throws UnfitValue;

    /** Checks an update of a field, whose new value {@link #toSql} converts. */
    default void requireIntended(Value before, Value after) throws UnfitValue {}

    /** Returns this conversion with the user's choice, which only decimals and their arrays follow. */
    default ColumnType with(Decimals chosen) {
        return this;
    }

    /** Whether only PostgreSQL knows the syntax of the values, so that a malformed one may cause any SQLSTATE. */
    default boolean isOpaque() {
        return false;
    }

    /**
     * Returns the conversion for a key column, or null if the type cannot be one. Keys that PostgreSQL regards as equal
     * must have the same id, so {@code fromSql(toSql(id))} must be the id with which the row comes back.
     */
    default @Nullable ColumnType asKey() {
        return null;
    }
}
