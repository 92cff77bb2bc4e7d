package io.ibid.cli.transfer;

import io.ibid.cli.client.Cancellation;
import io.ibid.cli.terminal.ProgressBar;
import java.io.PrintWriter;

/**
 * The connection of an import or export to its user.
 *
 * @param err takes warnings and the progress bar
 * @param cancellation ends the work
 */
public record Feedback(PrintWriter err, boolean showsProgress, Cancellation cancellation) {

    ProgressBar progressBar(String verb) {
        return new ProgressBar(err, verb, showsProgress);
    }
}
