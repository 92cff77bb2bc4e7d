package io.ibid.core.value;

/** The values in an input need more memory than their {@link ParseBudget} has. */
public final class ParseLimitException extends MalformedException {
    private static final long serialVersionUID = 1L;

    private final boolean isTemporary;

    ParseLimitException(String message, boolean isTemporary) {
        super(message);
        this.isTemporary = isTemporary;
    }

    /** Returns whether other work holds the memory, so that the same input may be accepted later. */
    public boolean isTemporary() {
        return isTemporary;
    }
}
