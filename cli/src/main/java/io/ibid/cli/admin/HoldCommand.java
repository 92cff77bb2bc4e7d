package io.ibid.cli.admin;

import io.ibid.cli.client.ApiClient;
import io.ibid.cli.terminal.Console;
import io.ibid.core.value.Value;
import io.ibid.server.backup.RestoreHold;
import io.ibid.server.http.Fields;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ./ibid hold}: shows and ends the hold that a restore has begun. */
@Command(
        name = "hold",
        aliases = "logins",
        description = {
            "Show or release the feeds, connectors, API keys and logins that a restored server holds.",
            "Release them once the original server is gone, and you have repeated the revocations and the removals of"
                    + " memberships that the restore has lost. It needs the operator key, or an admin key that is not held."
        },
        footerHeading = "%nExample:%n",
        footer = "  ./ibid hold release --url http://127.0.0.1:4080 --api-key KEY")
public final class HoldCommand extends ResourceCommand {
    static final String PATH = "auth/hold";

    /** The command's actions. */
    enum Action {
        SHOW,
        RELEASE
    }

    @Parameters(index = "0", paramLabel = "show|release", description = "What to do.")
    private Action action;

    @Option(
            names = "--database",
            paramLabel = "ID",
            description =
                    "The only database to show or release. Default: all with the operator key, unless --url names one.")
    private @Nullable String database;

    @Option(
            names = "--only-destinations",
            description =
                    "Release only the feeds and connectors, so that a resync can remove members before they have access.")
    private boolean isOnlyDestinations;

    @Override
    void checkOptions() {
        if (isOnlyDestinations && action != Action.RELEASE) {
            throw CommandFailure.usage("--only-destinations needs the action release");
        }
    }

    @Override
    @Nullable
    String database() {
        return database;
    }

    @Override
    void run(ApiClient api) {
        Value.Struct listed = api.hasPath() ? null : api.getIfAvailable("databases");
        List<Value.Struct> databases = listed == null ? List.of() : objects(listed, "databases");
        if (databases.size() <= 1) {
            runIn(api);
            return;
        }
        for (Value.Struct row : databases) {
            String id = new Fields(row).text("id");
            if (row.get("error") instanceof Value.Text(String error)) {
                Console.warning(err(), Printable.line("skipped the database " + id + ", which is not open: " + error));
                continue;
            }
            try (ApiClient ofDatabase = connect(id)) {
                runIn(ofDatabase);
            }
        }
    }

    private void runIn(ApiClient api) {
        Value.Struct hold = api.call("GET", PATH, null);
        if (action == Action.SHOW || !isHeld(hold)) {
            print(hold, describe(hold));
            return;
        }
        Value.Struct rest = api.call("DELETE", PATH + (isOnlyDestinations ? "?only=destinations" : ""), null);
        List<String> released = new ArrayList<>(items(hold));
        released.removeAll(items(rest));
        print(rest, subject(hold) + " has released:" + list(released) + (isHeld(rest) ? "\n" + describe(rest) : ""));
    }

    static boolean isHeld(Value.Struct hold) {
        return hold.get("isHeld").equals(Value.TRUE);
    }

    static String describe(Value.Struct hold) {
        if (!(hold.get("since") instanceof Value.Text(String since))) {
            return subject(hold) + " is not held";
        }
        return subject(hold) + " is held since its restore at " + Printable.line(since) + ". " + RestoreHold.RELEASE
                + " brings back:" + list(items(hold));
    }

    private static String subject(Value.Struct hold) {
        return "The database" + (hold.get("database") instanceof Value.Text(String id) ? " " + Printable.line(id) : "");
    }

    private static String list(List<String> items) {
        return items.isEmpty()
                ? " nothing"
                : items.stream().map(item -> "\n  " + Printable.line(item)).collect(Collectors.joining());
    }

    private static List<String> items(Value.Struct hold) {
        List<String> items = new ArrayList<>();
        for (String kind : List.of("feed", "connector")) {
            for (Value.Struct each : objects(hold, kind + "s")) {
                items.add("the " + kind + " " + new Fields(each).text("name") + ", to "
                        + Printable.json(each.get("destination")));
            }
        }
        Fields fields = new Fields(hold);
        fields.texts("upstream").forEach(address -> items.add("the link to the upstream " + address));
        fields.texts("keys").forEach(name -> items.add("the API key " + name));
        if (hold.get("logins").equals(Value.of("all"))) {
            items.add("every login, also one whose revocation the restore has lost");
        } else if (isHeld(hold) && !hold.get("logins").equals(Value.of("none"))) {
            items.add("the logins with sets");
        }
        fields.texts("memberships").forEach(name -> items.add("the memberships in the collection " + name));
        return items;
    }

    private static List<Value.Struct> objects(Value.Struct response, String field) {
        return response.get(field) instanceof Value.Array(List<Value> elements)
                ? elements.stream().map(Value.Struct.class::cast).toList()
                : List.of();
    }
}
