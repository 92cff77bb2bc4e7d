package io.ibid.cli.schema;

import io.ibid.cli.client.StatementClient;
import io.ibid.cli.config.SchemaFile;
import io.ibid.cli.options.DatabaseChoice;
import io.ibid.cli.options.FormatOption;
import io.ibid.cli.terminal.Console;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.value.Value;
import io.ibid.transfer.client.Cancellation;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Count;
import io.ibid.transfer.message.Printable;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ./ibid schema}: proposes, checks, sets, shows and resets a schema. */
@Command(
        name = "schema",
        description = {
            "Propose a schema from existing documents, check documents against one, or set a server's.",
            "propose and check read every document, and change nothing. check exits with 1 if a document does not fit."
                    + " set, show and reset need --url."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./ibid schema propose --data ./phone > schema.dql",
            "  ./ibid schema check schema.dql --url http://127.0.0.1:4080 --api-key KEY",
            "  ./ibid schema set schema.dql --url http://127.0.0.1:4080 --api-key KEY"
        })
public final class SchemaCommand implements Callable<Integer> {
    private enum Action {
        PROPOSE,
        CHECK,
        SET,
        SHOW,
        RESET
    }

    @Parameters(index = "0", paramLabel = "ACTION", description = "propose, check, set, show or reset.")
    private Action action;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "SCHEMA",
            description = "For set and check: the file with the schema. Default for check: the server's schema.")
    private @Nullable Path file;

    @Mixin
    private DatabaseChoice database = new DatabaseChoice();

    @Option(
            names = "--collection",
            paramLabel = "NAME",
            description = "For propose and check: only this collection. Repeatable.")
    private List<String> collections = new ArrayList<>();

    @Option(names = "--required", description = "For propose: make the fields that are never absent or NULL REQUIRED.")
    private boolean marksRequired;

    @Option(names = "--ignore-undeclared", description = "For check: accept fields that the schema does not declare.")
    private boolean ignoresUndeclared;

    @Mixin
    private FormatOption format = new FormatOption();

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        checkOptions();
        DeclaredSchema given = file == null ? null : SchemaFile.read(file);
        String warning = given == null ? null : given.warning();
        if (warning != null) {
            warn(warning);
        }
        boolean readsDocuments = action == Action.PROPOSE || action == Action.CHECK;
        try (StatementClient client = readsDocuments ? database.openExisting() : database.openServed()) {
            switch (action) {
                case PROPOSE -> propose(new StoredDocuments(client));
                case CHECK -> {
                    return check(new StoredDocuments(client), given == null ? schemaOf(client) : given);
                }
                case SET -> set(client, Objects.requireNonNull(given));
                case SHOW ->
                    out().println(Printable.lines(schemaOf(client).text()).stripTrailing());
                case RESET -> {
                    client.rows("ALTER SYSTEM RESET schema");
                    out().println("reset the schema of " + client.place());
                }
            }
        }
        return 0;
    }

    private void checkOptions() {
        allowOnly(file != null, "a file", Action.CHECK, Action.SET);
        allowOnly(!collections.isEmpty(), "--collection", Action.PROPOSE, Action.CHECK);
        allowOnly(marksRequired, "--required", Action.PROPOSE);
        allowOnly(ignoresUndeclared, "--ignore-undeclared", Action.CHECK);
        allowOnly(format.isJson(), "--format json", Action.CHECK);
        if (action == Action.SET && file == null) {
            throw CommandFailure.usage("name the file with the schema, as in: schema set schema.dql");
        }
    }

    private void allowOnly(boolean isGiven, String option, Action... actions) {
        if (isGiven && !List.of(actions).contains(action)) {
            String names = Stream.of(actions).map(Action::name).collect(Collectors.joining(" and "));
            throw CommandFailure.usage(option + " can only be used with " + names.toLowerCase(Locale.ROOT));
        }
    }

    private static DeclaredSchema schemaOf(StatementClient client) {
        DeclaredSchema schema = client.schema(new Cancellation());
        if (schema.collections().isEmpty()) {
            throw CommandFailure.failure(client.place() + " has no schema; check and set take one from a file");
        }
        return schema;
    }

    private void propose(StoredDocuments stored) {
        List<String> existing = stored.collections();
        for (String name : collections) {
            if (!existing.contains(name)) {
                throw CommandFailure.failure("there is no collection " + name + " in "
                        + stored.client().place());
            }
        }
        Proposal schema = new Proposal(marksRequired, this::warn);
        existing.stream()
                .filter(name -> collections.isEmpty() || collections.contains(name))
                .forEach(name -> schema.add(name, stored));
        if (schema.text().isEmpty()) {
            throw CommandFailure.failure(stored.client().place() + " has no documents to propose a schema from");
        }
        out().print(schema.text());
    }

    private int check(StoredDocuments stored, DeclaredSchema schema) {
        CheckReport report = new CheckReport(out(), format.isJson());
        SchemaFile.select(schema, collections).forEach((name, shape) -> {
            DocumentCheck check = new DocumentCheck(name, shape, ignoresUndeclared);
            stored.forEach(
                    name, document -> report.add(name, document.fields().get(FieldShape.ID), check.misfits(document)));
        });
        out().flush();
        if (collections.isEmpty()) {
            stored.collections().stream()
                    .filter(name -> !schema.collections().containsKey(name))
                    .forEach(name -> warn("the collection " + name + " is not declared, and was not checked"));
        }
        (format.isJson() ? spec.commandLine().getErr() : out()).println(report.summary());
        return report.allFit() ? 0 : CommandFailure.FAILURE;
    }

    private void set(StatementClient client, DeclaredSchema schema) {
        client.execute("ALTER SYSTEM SET schema = :text", Value.Struct.of(Map.of("text", Value.of(schema.text()))))
                .close();
        out().println("set the schema of " + client.place() + ": "
                + Count.of(schema.collections().size(), "collection"));
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }

    private void warn(String warning) {
        Console.warning(spec.commandLine().getErr(), warning);
    }
}
