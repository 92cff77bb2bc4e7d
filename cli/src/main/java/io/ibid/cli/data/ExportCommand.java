package io.ibid.cli.data;

import io.ibid.cli.client.StatementClient;
import io.ibid.cli.options.DatabaseChoice;
import io.ibid.cli.terminal.Console;
import io.ibid.cli.terminal.TerminalFeedback;
import io.ibid.transfer.ExportChoice;
import io.ibid.transfer.ExportFormat;
import io.ibid.transfer.Exporter;
import io.ibid.transfer.Feedback;
import io.ibid.transfer.client.Cancellation;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ./ibid export}: writes a collection or a whole database to a file. */
@Command(
        name = "export",
        description = {
            "Write a collection or a whole database to a file.",
            "The file's name selects the format: .ibid, .json, .jsonl, .csv or .tsv; a final .gz compresses it.",
            "Only .ibid is lossless: it keeps counters, registers, binary values, attachments and indexes. The other formats warn of what they drop.",
            "Each collection is a snapshot. With --url, one above 64 MiB is read in parts, each from its own snapshot."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./ibid export backup.ibid --data ./phone",
            "  ./ibid export cars.json --collection cars --data ./phone",
            "  ./ibid export cars.csv --collection cars --data ./phone",
            "  ./ibid export - --collection cars --where \"color = 'blue'\" --url http://127.0.0.1:4080 --api-key KEY"
        })
public final class ExportCommand implements Callable<Integer> {
    @Mixin
    private DatabaseChoice database = new DatabaseChoice();

    @Mixin
    private ExportChoice choice = new ExportChoice();

    @Option(
            names = "--force",
            description = "Replace the file when it exists, or write to the pipe or device that it is.")
    private boolean replaces;

    @Parameters(paramLabel = "FILE", description = "The file to write; - for stdout.")
    private String file;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        boolean isStdout = file.equals("-");
        ExportFormat chosen = choice.formatFor(Path.of(file));
        Feedback feedback = new TerminalFeedback(
                spec.commandLine().getErr(), Console.showsProgress() && !isStdout, new Cancellation());
        try (StatementClient client = database.openExisting()) {
            Exporter exporter = choice.exporter(client, feedback);
            if (isStdout) {
                exporter.write(out, Console.printsToTerminal(), chosen);
            } else {
                out.println(exporter.write(Path.of(file), chosen, replaces));
            }
        }
        return 0;
    }
}
