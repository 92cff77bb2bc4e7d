package io.ibid.cli.terminal;

import io.ibid.transfer.message.CommandFailure;
import java.io.PrintWriter;

/** Writing to standard output has failed, which ends any command. */
public final class OutputFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The exit code that a shell reports for a program that SIGPIPE has ended. */
    private static final int UNREAD = 128 + 13;

    private final boolean isUnread;

    /**
     * Creates a failure.
     *
     * @param isUnread whether the reader has closed the pipe, which is not an error: {@code head} does so after ten
     *     lines
     */
    OutputFailure(String reason, boolean isUnread) {
        super("cannot write the output: " + reason, null, false, false);
        this.isUnread = isUnread;
    }

    /** Prints the error unless the reader closed the pipe, and returns the exit code. */
    public int report(PrintWriter err) {
        if (isUnread) {
            return UNREAD;
        }
        Console.error(err, String.valueOf(getMessage()));
        return CommandFailure.FAILURE;
    }
}
