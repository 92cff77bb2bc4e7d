package io.ibid.postgres.table;

import io.ibid.core.value.Value;

/** A column cannot hold a value, or PostgreSQL would round or cut it. The write becomes a rejection. */
public final class UnfitValue extends Exception {
    private static final long serialVersionUID = 1L;

    static final String TOO_LONG = "22001";
    static final String OUT_OF_RANGE = "22003";
    static final String NULL_NOT_ALLOWED = "22004";
    static final String INVALID_TIME = "22007";
    static final String INVALID_CHARACTER = "22021";
    static final String INVALID_VALUE = "22P02";

    private final String sqlState;

    UnfitValue(String sqlState, String message) {
        super(message, null, false, false);
        this.sqlState = sqlState;
    }

    static UnfitValue expected(String expected, Value found) {
        String kind = switch (found) {
            case Value.Missing ignored -> "null";
            case Value.Null ignored -> "null";
            case Value.Bool ignored -> "a boolean";
            case Value.Int ignored -> "an integer";
            case Value.Float ignored -> "a float";
            case Value.Text ignored -> "a string";
            case Value.Binary ignored -> "bytes";
            case Value.Array ignored -> "an array";
            case Value.Struct ignored -> "an object";
        };
        return new UnfitValue(INVALID_VALUE, "expected " + expected + ", found " + kind);
    }

    /** Returns the failure of a write that may not happen, whatever its values are. */
    public static UnfitValue forbidden(String sqlState, String message) {
        return new UnfitValue(sqlState, message);
    }

    /** Returns an SQLSTATE of class 22, unless the write is {@link #forbidden}. */
    public String sqlState() {
        return sqlState;
    }
}
