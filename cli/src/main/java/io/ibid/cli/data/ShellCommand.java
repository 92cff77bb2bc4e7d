package io.ibid.cli.data;

import io.ibid.cli.client.StatementClient;
import io.ibid.cli.options.DatabaseChoice;
import io.ibid.cli.options.FormatOption;
import io.ibid.cli.options.SchemaOption;
import io.ibid.cli.shell.Shell;
import io.ibid.cli.terminal.Console;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code ./ibid shell}: runs statements interactively, or from stdin. */
@Command(
        name = "shell",
        description = {
            "Work with a database interactively: statements, and dot commands such as .collections, .watch and .help.",
            "Without a terminal, it runs the statements on stdin, separated by semicolons, and stops with exit code 1 at"
                    + " the first failure.",
            "The history is saved in ~/.ibid_history, or in the file named by the environment variable IBID_HISTORY."
                    + " With --encryption-key, none is saved."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./ibid shell --data ./phone",
            "  ./ibid shell --url http://127.0.0.1:4080 --api-key KEY",
            "  echo \"SELECT COUNT(*) FROM cars\" | ./ibid shell --data ./phone --format json"
        })
public final class ShellCommand implements Callable<Integer> {
    @Mixin
    private DatabaseChoice database = new DatabaseChoice();

    @Mixin
    private SchemaOption schema = new SchemaOption();

    @Mixin
    private FormatOption format = new FormatOption();

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        try (StatementClient client = schema.open(database)) {
            if (Console.isInteractive()) {
                Shell.atTerminal(client, format.value());
                return 0;
            }
            return Shell.script(
                    System.in, spec.commandLine().getOut(), spec.commandLine().getErr(), client, format.value());
        }
    }
}
