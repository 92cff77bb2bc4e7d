package io.ibid.cli.admin;

import io.ibid.cli.client.ApiClient;
import io.ibid.cli.options.TrafficOptions;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.CommandFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ./ibid limits}: shows and sets the disk quota and the other limits of a database. */
@Command(
        name = "limits",
        description = {
            "Show or set the disk quota and the other limits of one database. Setting them needs the operator key.",
            "The value default removes a limit. The limits that are not named stay as they are."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./ibid limits set --database shop --disk 10GiB --key-rate 100/s --url http://127.0.0.1:4080 --api-key KEY",
            "  ./ibid limits show --database shop --url http://127.0.0.1:4080 --api-key KEY",
            "  ./ibid limits set --database shop --disk default --url http://127.0.0.1:4080 --api-key KEY"
        })
public final class LimitsCommand extends ResourceCommand {
    /** The command's actions. */
    enum Action {
        SHOW,
        SET
    }

    @Parameters(index = "0", paramLabel = "show|set", description = "What to do.")
    private Action action;

    @Option(
            names = "--database",
            paramLabel = "ID",
            description = "The database. Default: the one that the URL addresses.")
    private @Nullable String database;

    @Option(
            names = "--disk",
            paramLabel = "SIZE",
            description = "The quota for documents, indexes and attachments, such as 10GiB.")
    private @Nullable String disk;

    @Option(names = "--statement-memory", paramLabel = "SIZE", description = "Memory for all running statements.")
    private @Nullable String statementMemory;

    @Option(
            names = "--running-statements",
            paramLabel = "N",
            description = "Statements that run at once. Further ones wait.")
    private @Nullable String runningStatements;

    @Option(names = "--live-queries", paramLabel = "N", description = "Open live queries over HTTP.")
    private @Nullable String liveQueries;

    @Option(
            names = "--write-lock-ms",
            paramLabel = "N",
            description = "How long a restricted credential may keep other writes waiting. Default: 1000.")
    private @Nullable String writeLockMs;

    @Option(
            names = "--request-rate",
            paramLabel = "RATE",
            description = "Requests of all keys together, such as 1000/s.")
    private @Nullable String requestRate;

    @Option(
            names = "--key-rate",
            paramLabel = "RATE",
            description = "Requests of each key. Default: serve's --rate-limit-key.")
    private @Nullable String keyRate;

    @Override
    void checkOptions() {
        if (action == Action.SHOW && !changes().isEmpty()) {
            throw CommandFailure.usage("limits show takes no limit; use limits set");
        }
        if (action == Action.SET && changes().isEmpty()) {
            throw CommandFailure.usage("name a limit to set, as in: limits set --disk 10GiB");
        }
    }

    @Override
    @Nullable
    String database() {
        return database;
    }

    @Override
    void run(ApiClient api) {
        Value.Struct report =
                action == Action.SET ? api.call("POST", "limits", changes()) : api.call("GET", "limits", null);
        if (isJson()) {
            print(report, "");
        } else if (report.get("limits") instanceof Value.Struct limits
                && report.get("used") instanceof Value.Struct used) {
            printList(rows(limits, used), List.of("limit", "value", "used"));
        }
    }

    private static Value rows(Value.Struct limits, Value.Struct used) {
        List<Value> rows = new ArrayList<>();
        for (int i = 0; i < limits.size(); i++) {
            String name = limits.name(i);
            rows.add(Value.Struct.builder()
                    .put("limit", Value.of(name))
                    .put("value", limits.value(i).equals(Value.NULL) ? Value.of("default") : limits.value(i))
                    .put("used", used.indexOf(name) < 0 ? Value.NULL : used.get(name))
                    .build());
        }
        return new Value.Array(rows);
    }

    private Value.Struct changes() {
        Value.Struct.Builder changes = Value.Struct.builder();
        put(changes, "diskBytes", disk, text -> size("--disk", text));
        put(changes, "statementMemoryBytes", statementMemory, text -> size("--statement-memory", text));
        put(changes, "runningStatements", runningStatements, text -> count("--running-statements", text));
        put(changes, "liveQueries", liveQueries, text -> count("--live-queries", text));
        put(changes, "writeLockMs", writeLockMs, text -> count("--write-lock-ms", text));
        put(changes, "requestRate", requestRate, Value::of);
        put(changes, "keyRate", keyRate, Value::of);
        return changes.build();
    }

    private static void put(
            Value.Struct.Builder changes, String name, @Nullable String text, Function<String, Value> parse) {
        if (text != null) {
            changes.put(name, text.equals("default") ? Value.NULL : parse.apply(text));
        }
    }

    private static Value size(String option, String text) {
        return Value.of(Objects.requireNonNull(TrafficOptions.bytes(option, text, 1L << 53)));
    }

    private static Value count(String option, String text) {
        if (!text.matches("[1-9][0-9]{0,8}")) {
            throw CommandFailure.usage(option + " " + text + " is neither a number above 0 nor default");
        }
        return Value.of(Long.parseLong(text));
    }
}
