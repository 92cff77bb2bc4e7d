package io.ibid.cli.data;

import io.ibid.cli.options.DatabaseChoice;
import io.ibid.cli.options.SchemaOption;
import io.ibid.cli.terminal.Console;
import io.ibid.cli.terminal.TerminalFeedback;
import io.ibid.transfer.Feedback;
import io.ibid.transfer.ImportChoice;
import io.ibid.transfer.ImportOptions;
import io.ibid.transfer.Importer;
import io.ibid.transfer.client.Cancellation;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ./ibid import}: inserts the documents of a file into a collection, in batches. */
@Command(
        name = "import",
        description = {
            "Insert the documents of a JSON, JSON lines, CSV or TSV file into a collection, or restore an .ibid export.",
            "The format, encoding, gzip, separator, header line and the place of wrapped JSON records are detected.",
            "The whole file is validated first: if it is broken, nothing is written.",
            "It is then written in batches. If one fails, such as at an existing id, the earlier batches stay."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./ibid import cars.json --collection cars --data ./phone",
            "  ./ibid import cars.json --collection cars --declare \"views COUNTER\" --data ./phone",
            "  ./ibid import backup.ibid --data ./phone",
            "  ./ibid import cars.csv --types --collection cars --dry-run",
            "  ./ibid import cars.csv --types --id vin --collection cars --data ./phone",
            "  ./ibid import cars.jsonl --collection cars --on-conflict update --url http://127.0.0.1:4080 --api-key"
                    + " KEY"
        })
public final class ImportCommand implements Callable<Integer> {
    @Mixin
    private DatabaseChoice database = new DatabaseChoice();

    @Mixin
    private SchemaOption schema = new SchemaOption();

    @Mixin
    private ImportChoice choice = new ImportChoice();

    @Option(
            names = "--attachments",
            paramLabel = "FOLDER",
            description =
                    "The folder with the contents of the attachments, each in a file named by the id in its token.")
    private @Nullable Path attachments;

    @Parameters(paramLabel = "FILE", description = "The file to read; - for stdin.")
    private Path file;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        ImportOptions options = choice.options(attachments);
        Feedback feedback =
                new TerminalFeedback(spec.commandLine().getErr(), Console.showsProgress(), new Cancellation());
        Importer importer = new Importer(file, options, feedback, database.isEncrypted());
        if (choice.isDryRun()) {
            importer.dryRun().forEach(out::println);
        } else {
            try (DatabaseChoice.Deferred client = schema.openLater(database)) {
                out.println(importer.run(client));
            }
        }
        return 0;
    }
}
