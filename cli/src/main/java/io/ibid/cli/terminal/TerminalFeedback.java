package io.ibid.cli.terminal;

import io.ibid.transfer.Feedback;
import io.ibid.transfer.client.Cancellation;
import io.ibid.transfer.message.Progress;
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
