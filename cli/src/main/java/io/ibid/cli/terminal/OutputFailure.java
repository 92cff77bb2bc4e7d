package io.ibid.cli.terminal;

import io.ibid.transfer.message.CommandFailure;
import java.io.PrintWriter;

/** Standard output takes no more, which ends a command whatever else it could do. */
public final class OutputFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** What a shell reports of a program that SIGPIPE has ended. */
    private static final int UNREAD = 128 + 13;

    private final boolean isUnread;

    /** @param isUnread whether its reader went away, which is no error: {@code head} has enough after ten lines */
    OutputFailure(String reason, boolean isUnread) {
        super("cannot write the output: " + reason, null, false, false);
        this.isUnread = isUnread;
    }

    /** Says it on stderr unless the user wanted it so; gives the exit code. */
    public int report(PrintWriter err) {
        if (isUnread) {
            return UNREAD;
        }
        Console.error(err, String.valueOf(getMessage()));
        return CommandFailure.FAILURE;
    }
}
