package io.ibid.postgres.table;

/** How the values of a {@code numeric} column appear in documents. */
public enum Decimals {
    /** The user has chosen numbers. */
    NUMBER,

    /** The user has chosen strings. */
    STRING,

    /** The user has not chosen, so the column's type decides. */
    DEFAULT,

    /** The user has not chosen, and the connector keeps the mapping of release 0.4.0, which has created it. */
    LEGACY
}
