package io.ibid.postgres.table;

import io.ibid.core.value.Value;

/** A field of a feed's events that the option {@code authorColumns} can put into a column. */
public enum AuthorField {
    USER("user"),
    CREDENTIAL("credential"),
    AUTHORSHIP("authorship"),
    RECEIVED_AT("receivedAt"),
    WRITTEN_AT("writtenAt");

    private final String text;

    AuthorField(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }

    /** Whether a column's type suits the field. */
    boolean fits(Column column) {
        boolean isTime = this == RECEIVED_AT || this == WRITTEN_AT;
        try {
            column.toSql(Value.of(isTime ? "2000-01-01T00:00:00.001Z" : "claimed"));
            return true;
        } catch (UnfitValue wrongType) {
            return false;
        }
    }
}
