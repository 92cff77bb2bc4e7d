package io.ibid.cli.shell;

import io.ibid.cli.client.StatementClient;
import io.ibid.cli.results.OutputFormat;
import io.ibid.cli.results.ResultPrinter;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.transfer.client.Cancellation;
import io.ibid.transfer.client.StatementResult;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Count;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Runs the user's entries one after another, and keeps the output format and the parameters between them. Confined to
 * one thread, except for {@link #interrupt()}.
 */
final class Session {
    private final StatementClient client;
    private final Screen screen;
    private final DotCommands commands = new DotCommands();
    private final SortedMap<String, Value> parameters = new TreeMap<>();
    private OutputFormat format;
    private boolean isOver;
    private volatile Cancellation running = new Cancellation();

    Session(StatementClient client, Screen screen, OutputFormat format) {
        this.client = client;
        this.screen = screen;
        this.format = format;
    }

    /**
     * Runs one entry: a dot command, a statement with or without a semicolon, or blank text.
     *
     * @return false if the entry has failed, in which case its error was shown
     */
    boolean run(String entry) {
        running = new Cancellation();
        try {
            if (entry.stripLeading().startsWith(".")) {
                commands.run(this, entry.strip());
            } else if (!StatementText.isBlank(entry)) {
                execute(entry);
            }
            return true;
        } catch (IbidException | CommandFailure failure) {
            screen.error(String.valueOf(failure.getMessage()));
            return false;
        }
    }

    /** Runs one statement and prints its result. */
    void execute(String statement) {
        long startedNs = System.nanoTime();
        try (StatementResult result = client.execute(statement, arguments(), running)) {
            printer().print(statement, result, () -> screen.isInteractive() ? ", " + elapsed(startedNs) : "");
        }
    }

    private static String elapsed(long startedNs) {
        long ms = (System.nanoTime() - startedNs) / 1_000_000;
        return ms < 1_000 ? ms + " ms" : Count.duration(ms);
    }

    ResultPrinter printer() {
        return new ResultPrinter(screen.out(), screen.err(), format, screen.columns());
    }

    /** Cancels the running entry. Any thread may call this. */
    void interrupt() {
        running.request();
    }

    StatementClient client() {
        return client;
    }

    Screen screen() {
        return screen;
    }

    /** Returns the cancellation of the running entry. */
    Cancellation cancellation() {
        return running;
    }

    OutputFormat format() {
        return format;
    }

    void format(OutputFormat wanted) {
        format = wanted;
    }

    /** Returns the values of the statements' {@code :name} parameters. */
    SortedMap<String, Value> parameters() {
        return parameters;
    }

    Value.Struct arguments() {
        return Value.Struct.of(parameters);
    }

    DotCommands commands() {
        return commands;
    }

    void end() {
        isOver = true;
    }

    /** Returns whether the user has asked to exit. */
    boolean isOver() {
        return isOver;
    }
}
