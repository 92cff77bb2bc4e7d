package io.ibid.cli;

import io.ibid.cli.client.Cancellation;
import io.ibid.cli.terminal.CommandFailure;
import io.ibid.cli.terminal.Console;
import io.ibid.cli.transfer.Feedback;
import io.ibid.cli.transfer.ImportOptions;
import io.ibid.cli.transfer.Importer;
import io.ibid.cli.transfer.csv.CsvOptions;
import io.ibid.cli.transfer.csv.DecimalMark;
import io.ibid.cli.transfer.json.JsonOptions;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ./ibid import}: the documents of a file into a collection, in batches. */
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
            "  ./ibid import backup.ibid --data ./phone",
            "  ./ibid import cars.csv --types --collection cars --dry-run",
            "  ./ibid import cars.csv --types --collection cars --data ./phone",
            "  ./ibid import cars.jsonl --collection cars --on-conflict update --url http://127.0.0.1:4080 --api-key"
                    + " KEY"
        })
final class ImportCommand implements Callable<Integer> {
    @Mixin
    private DatabaseChoice database = new DatabaseChoice();

    @Option(
            names = "--collection",
            paramLabel = "C",
            description =
                    "The collection to insert into. An .ibid file needs none; there it selects one collection, or renames the only one.")
    private @Nullable String collection;

    @Option(
            names = "--on-conflict",
            paramLabel = "fail|nothing|update",
            defaultValue = "fail",
            description =
                    "What to do when a document of the same id exists: stop (the default), keep the old one, or update"
                            + " it.")
    private ImportOptions.Conflict conflict;

    @Option(
            names = "--dry-run",
            description =
                    "Validate the file, show what was detected and the first documents, and write nothing. Needs no database.")
    private boolean isDryRun;

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            description = "The file's encoding, such as windows-1251 or Shift_JIS. Default: detected.")
    private @Nullable Charset encoding;

    @Option(
            names = "--types",
            description = "CSV: read numbers, booleans and JSON in cells. Without it, every cell is a text.")
    private boolean types;

    @Option(
            names = "--separator",
            paramLabel = "CHAR",
            description = "CSV: the character between cells, or the word tab. Default: detected.")
    private @Nullable String separator;

    @Option(
            names = "--header-line",
            paramLabel = "N",
            description = "CSV: the line that names the fields; lines above it are skipped. Default: detected.")
    private @Nullable Integer headerLine;

    @Option(
            names = "--decimal",
            paramLabel = "point|comma",
            description = "CSV with --types: the decimal mark. Default: detected.")
    private @Nullable DecimalMark decimal;

    @Option(
            names = "--records",
            paramLabel = "PATH",
            description =
                    "JSON: where the records are, such as data.items. A * stands for every member of an object, and a lone . for the top level. Default: detected.")
    private @Nullable String records;

    @Option(
            names = "--keep-wrappers",
            description = "JSON: leave MongoDB's wrappers, such as $oid and $date, as objects.")
    private boolean keepsWrappers;

    @Parameters(paramLabel = "FILE", description = "The file to read; - for stdin.")
    private Path file;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        ImportOptions options = new ImportOptions(
                collection, conflict, encoding, csvOptions(), new JsonOptions(records, keepsWrappers));
        Feedback feedback = new Feedback(spec.commandLine().getErr(), Console.showsProgress(), new Cancellation());
        Importer importer = new Importer(file, options, feedback);
        if (isDryRun) {
            importer.dryRun().forEach(out::println);
        } else {
            try (DatabaseChoice.Deferred client = database.openLater()) {
                out.println(importer.run(client));
            }
        }
        return 0;
    }

    private CsvOptions csvOptions() {
        if (headerLine != null && headerLine < 1) {
            throw CommandFailure.usage("--header-line counts from 1");
        }
        if (decimal != null && !types) {
            throw CommandFailure.usage("--decimal needs --types");
        }
        return new CsvOptions(types, separator == null ? null : separatorCharacter(separator), headerLine, decimal);
    }

    private static Character separatorCharacter(String text) {
        if (text.equalsIgnoreCase("tab") || text.equals("\\t")) {
            return '\t';
        }
        if (text.length() != 1 || "\"\r\n".contains(text)) {
            throw CommandFailure.usage(
                    "--separator takes one character other than a quote or a line break, or the word tab");
        }
        return text.charAt(0);
    }
}
