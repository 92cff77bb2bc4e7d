package io.ibid.cli.admin;

import io.ibid.cli.client.StatementClient;
import io.ibid.cli.data.DqlCommand;
import io.ibid.cli.options.DatabaseChoice;
import io.ibid.cli.options.FormatOption;
import io.ibid.cli.results.ResultPrinter;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.sync.subscription.Priority;
import io.ibid.core.value.Value;
import io.ibid.transfer.client.StatementResult;
import io.ibid.transfer.message.CommandFailure;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ./ibid subscriptions}: lists, adds and removes the subscriptions of a running peer. */
@Command(
        name = "subscriptions",
        description = {
            "List, add or remove the subscriptions of a running peer or server.",
            "Changes take effect at once and last until the process ends. Removing a subscription keeps the documents already received."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./ibid subscriptions list --url http://127.0.0.1:4080 --api-key KEY",
            "  ./ibid subscriptions add --url http://127.0.0.1:4080 --api-key KEY \\",
            "      --args '{\"day\":\"2026-11-21\"}' 'SELECT * FROM orders WHERE day = :day'",
            "  ./ibid subscriptions remove --url http://127.0.0.1:4080 --api-key KEY 'SELECT * FROM orders'"
        })
public final class SubscriptionsCommand implements Callable<Integer> {
    /** Adds the subscription {@code :row}, unless it exists. */
    public static final String ADD = "INSERT INTO system:sync_subscriptions VALUES (:row) ON ID CONFLICT DO NOTHING";

    private static final String LIST = "SELECT * FROM system:sync_subscriptions";
    private static final String REMOVE = "DELETE FROM system:sync_subscriptions WHERE _id IN :ids";

    /** The command's actions. */
    enum Action {
        LIST,
        ADD,
        REMOVE
    }

    @Mixin
    private DatabaseChoice database = new DatabaseChoice();

    @Option(
            names = "--args",
            paramLabel = "JSON",
            defaultValue = "{}",
            description = "Values of the query's :parameters, as one JSON object.")
    private String arguments;

    @Option(
            names = "--priority",
            paramLabel = "high|normal|low|bulk",
            description = "With add: how urgent the first backfill is. Default: normal.")
    private @Nullable Priority priority;

    @Mixin
    private FormatOption format = new FormatOption();

    @Parameters(index = "0", paramLabel = "list|add|remove", description = "What to do.")
    private Action action;

    @Parameters(index = "1", arity = "0..1", paramLabel = "QUERY", description = "SELECT * FROM ..., to add or remove.")
    private @Nullable String query;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        Value.Struct given = DqlCommand.parseArguments(arguments);
        if (priority != null && action != Action.ADD) {
            throw CommandFailure.usage("--priority goes only with add");
        }
        try (StatementClient client = database.openServed()) {
            switch (action) {
                case LIST -> list(client);
                case ADD -> out.println(add(client, given) ? "subscribed" : "already subscribed");
                case REMOVE -> {
                    if (changed(client, REMOVE, ids(query(), given)).isEmpty()) {
                        throw CommandFailure.failure(
                                "there is no such subscription to remove; subscriptions that the application registered cannot be removed here");
                    }
                    out.println("unsubscribed");
                }
            }
        }
        return 0;
    }

    /** Returns the arguments of {@link #ADD}. A null priority stands for the default. */
    public static Value.Struct argumentsOfAdd(String query, Value.Struct arguments, @Nullable Priority priority) {
        Value.Struct.Builder row =
                Value.Struct.builder().put("query", Value.of(query)).put("args", arguments);
        if (priority != null) {
            row.put("priority", Value.of(priority.text()));
        }
        return Value.Struct.builder().put("row", row.build()).build();
    }

    /** Returns whether the subscription is new. */
    private boolean add(StatementClient client, Value.Struct given) {
        boolean isNew =
                !changed(client, ADD, argumentsOfAdd(query(), given, priority)).isEmpty();
        if (!isNew && priority != null) {
            throw CommandFailure.failure(
                    "the subscription exists, and keeps its priority; remove it first to give it another one");
        }
        return isNew;
    }

    private String query() {
        if (query == null) {
            throw CommandFailure.usage("name the query to add or remove, such as 'SELECT * FROM cars'");
        }
        return query;
    }

    private void list(StatementClient client) {
        ResultPrinter printer = format.printer(spec.commandLine());
        try (StatementResult result = client.execute(LIST, Value.Struct.EMPTY)) {
            printer.print(LIST, result, () -> "");
        }
    }

    /**
     * Returns the subscription's ids with and without strict mode, because the id depends on the mode, and the peer may
     * use either.
     */
    private static Value.Struct ids(String query, Value.Struct arguments) {
        List<Value> ids = List.of(
                Value.of(SubscriptionQuery.prepare(query, StatementOptions.FLEXIBLE, arguments)
                        .name()),
                Value.of(SubscriptionQuery.prepare(query, StatementOptions.STRICT, arguments)
                        .name()));
        return Value.Struct.builder().put("ids", new Value.Array(ids)).build();
    }

    private static List<Value> changed(StatementClient client, String statement, Value.Struct arguments) {
        try (StatementResult result = client.execute(statement, arguments)) {
            while (result.next() != null) {
                // A mutation without RETURNING has no rows.
            }
            return result.mutatedIds();
        }
    }
}
