package io.ibid;

import org.jspecify.annotations.Nullable;

/** Describes a transaction. Immutable. */
public final class DittoTransactionInfo {
    private final String id;
    private final @Nullable String hint;
    private final boolean readOnly;

    DittoTransactionInfo(String id, @Nullable String hint, boolean readOnly) {
        this.id = id;
        this.hint = hint;
        this.readOnly = readOnly;
    }

    /** Returns the transaction's id, which is unique within the process. */
    public String getId() {
        return id;
    }

    /** Returns the hint that identifies the transaction in the log if it is slow. */
    public @Nullable String getHint() {
        return hint;
    }

    /** Returns whether the transaction rejects mutations. */
    public boolean isReadOnly() {
        return readOnly;
    }

    @Override
    public String toString() {
        return "DittoTransactionInfo[id=" + id + ", hint=" + hint + ", isReadOnly=" + readOnly + "]";
    }
}
