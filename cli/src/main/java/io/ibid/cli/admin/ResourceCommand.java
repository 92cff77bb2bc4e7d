package io.ibid.cli.admin;

import io.ibid.cli.client.ApiClient;
import io.ibid.cli.options.FormatOption;
import io.ibid.cli.options.ServerChoice;
import io.ibid.cli.terminal.Console;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Printable;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A command that creates, lists and removes one kind of resource of a running server, such as keys. */
abstract class ResourceCommand implements Callable<Integer> {
    @Mixin
    private ServerChoice server = new ServerChoice();

    @Mixin
    private FormatOption format = new FormatOption();

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        checkOptions();
        try (ApiClient api = server.connect(database())) {
            run(api);
        }
        return 0;
    }

    /** Returns a client of another database of the server, which the caller closes. */
    final ApiClient connect(String database) {
        return server.connect(database);
    }

    /** Rejects the options that do not fit the action. */
    abstract void checkOptions();

    /** Returns the database of the resources, or null for the one that the URL addresses. */
    abstract @Nullable String database();

    abstract void run(ApiClient api);

    /** Returns the name of a resource, which the user gives either with {@code --name} or after the action. */
    static String oneName(String noun, @Nullable String option, @Nullable String positional) {
        String name = option == null ? positional : option;
        if (name == null || (option != null && positional != null)) {
            throw CommandFailure.usage("name one " + noun + ", with --name NAME");
        }
        return name;
    }

    static Value textOrNull(@Nullable String text) {
        return text == null ? Value.NULL : Value.of(text);
    }

    final boolean isJson() {
        return format.isJson();
    }

    /** Prints the resource with {@code --format json}, and otherwise the text. */
    final void print(Value.Struct resource, String text) {
        spec.commandLine().getOut().println(isJson() ? Printable.json(resource) : text);
    }

    final void printList(Value resources, List<String> columns) {
        format.printer(spec.commandLine()).printList(resources, columns);
    }

    /** Prints the {@code warnings} of a response, if it has any. */
    final void printWarnings(Value.Struct response) {
        if (response.get("warnings") instanceof Value.Array(List<Value> warnings)) {
            for (Value warning : warnings) {
                if (warning instanceof Value.Text(String text)) {
                    Console.warning(err(), text);
                }
            }
        }
    }

    final PrintWriter err() {
        return spec.commandLine().getErr();
    }
}
