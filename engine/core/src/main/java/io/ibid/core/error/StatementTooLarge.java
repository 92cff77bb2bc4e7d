package io.ibid.core.error;

/** A statement or its result exceeds a limit of memory or size. A statement that selects fewer rows may succeed. */
public final class StatementTooLarge extends IbidException {
    private static final long serialVersionUID = 1L;

    public StatementTooLarge(ErrorCode code, String message) {
        super(code, message);
    }

    /** Returns whether a statement failed for this reason, also if the error was wrapped to add a position. */
    public static boolean caused(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof StatementTooLarge || (cause != null && caused(cause));
    }
}
