package io.ibid.cli.shell;

import io.ibid.cli.client.StatementClient;
import io.ibid.cli.results.OutputFormat;
import io.ibid.cli.terminal.Console;
import io.ibid.cli.terminal.FullScreen;
import io.ibid.transfer.file.DamageCheck;
import io.ibid.transfer.message.CommandFailure;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.Reader;
import org.jline.terminal.Terminal;

/** Starts the shell, at a terminal or on streams. */
public final class Shell {
    private Shell() {}

    /** Runs the shell at this process's terminal until the user exits. */
    public static void atTerminal(StatementClient client, OutputFormat format) {
        try (Terminal terminal = FullScreen.systemTerminal()) {
            at(terminal, client, format, client.isEncrypted() ? new HistoryFile(null) : HistoryFile.ofUser());
        } catch (IOException broken) {
            throw CommandFailure.failure("the terminal cannot be used: " + broken.getMessage());
        }
    }

    static void at(Terminal terminal, StatementClient client, OutputFormat format, HistoryFile history)
            throws IOException {
        TerminalScreen screen = new TerminalScreen(terminal);
        screen.out().println("Ibid shell on " + client.place() + ". Type .help for help, Ctrl-D to exit.");
        new Prompt(terminal, new Session(client, screen, format), screen, history).run();
    }

    /**
     * Runs the statements of a stream, up to the first error.
     *
     * @return the exit code
     */
    public static int script(
            InputStream in, PrintWriter out, PrintWriter err, StatementClient client, OutputFormat format) {
        StreamScreen screen = new StreamScreen(out, err, Console.columns());
        Reader text =
                DamageCheck.ofStream(in, "the input", guess -> Console.warning(err, guess + "; save it as UTF-8"));
        return new Script(text, new Session(client, screen, format)).run();
    }
}
