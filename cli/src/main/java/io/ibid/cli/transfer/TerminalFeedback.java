package io.ibid.cli.transfer;

import io.ibid.cli.client.Cancellation;
import io.ibid.cli.terminal.Console;
import io.ibid.cli.terminal.Progress;
import io.ibid.cli.terminal.ProgressBar;
import java.io.PrintWriter;

/** Prints warnings and a progress bar to stderr. */
public record TerminalFeedback(PrintWriter err, boolean showsProgress, Cancellation cancellation) implements Feedback {
    @Override
    public void warn(String sentence) {
        Console.warning(err, sentence);
    }

    @Override
    public Progress beginProgress(String verb) {
        return new ProgressBar(err, verb, showsProgress);
    }
}
