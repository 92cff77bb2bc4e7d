package io.ibid.cli.data;

import io.ibid.cli.client.StatementClient;
import io.ibid.cli.options.DatabaseChoice;
import io.ibid.cli.options.FormatOption;
import io.ibid.cli.options.SchemaOption;
import io.ibid.cli.results.ResultPrinter;
import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import io.ibid.transfer.client.StatementResult;
import io.ibid.transfer.message.CommandFailure;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ./ibid dql}: runs one statement. */
@Command(
        name = "dql",
        description = {
            "Run one DQL statement and print its result.",
            "A query prints its rows; a statement that writes prints the ids of the documents it wrote and its commit."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./ibid dql --data ./phone \"SELECT * FROM cars WHERE color = 'blue' LIMIT 10\"",
            "  ./ibid dql --url http://127.0.0.1:4080 --api-key KEY --format json \\",
            "      --args '{\"doc\":{\"_id\":\"c1\",\"color\":\"red\"}}' 'INSERT INTO cars DOCUMENTS (:doc)'"
        })
public final class DqlCommand implements Callable<Integer> {
    @Mixin
    private DatabaseChoice database = new DatabaseChoice();

    @Mixin
    private SchemaOption schema = new SchemaOption();

    @Option(
            names = "--args",
            paramLabel = "JSON",
            defaultValue = "{}",
            description = "Values of the statement's :parameters, as one JSON object.")
    private String arguments;

    @Mixin
    private FormatOption format = new FormatOption();

    @Parameters(paramLabel = "STATEMENT", description = "The statement, in quotes.")
    private String statement;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        Value.Struct parsed = parseArguments(arguments);
        ResultPrinter printer = format.printer(spec.commandLine());
        try (StatementClient client = schema.open(database);
                StatementResult result = client.execute(statement, parsed)) {
            printer.print(statement, result, () -> "");
        }
        return 0;
    }

    public static Value.Struct parseArguments(String json) {
        try {
            if (Json.parse(json) instanceof Value.Struct arguments) {
                return arguments;
            }
        } catch (MalformedException malformed) {
            throw CommandFailure.usage("--args: " + malformed.getMessage());
        }
        throw CommandFailure.usage("--args must be a JSON object, such as {\"color\":\"blue\"}");
    }
}
