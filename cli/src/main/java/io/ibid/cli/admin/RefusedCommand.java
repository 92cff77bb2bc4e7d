package io.ibid.cli.admin;

import io.ibid.cli.client.ApiClient;
import io.ibid.core.value.Value;
import io.ibid.server.http.Fields;
import io.ibid.transfer.message.CommandFailure;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ./ibid refused}: lists, accepts and dismisses the work that a server has refused. */
@Command(
        name = "refused",
        description = {
            "List the changes that a server has refused for lack of a permission, and accept or dismiss them.",
            "The table shows the fields that accepting would change, and JSON whole rows. It needs a key of the role admin."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./ibid refused list --url http://127.0.0.1:4080 --api-key KEY",
            "  ./ibid refused accept ID --url http://127.0.0.1:4080 --api-key KEY",
            "  ./ibid refused dismiss --user ann --url http://127.0.0.1:4080 --api-key KEY"
        })
public final class RefusedCommand extends ResourceCommand {
    private static final String PATH = "refused";
    private static final List<String> COLUMNS =
            List.of("_id", "user_id", "collection", "document_id", "stored", "accepted");

    /** The command's actions. */
    enum Action {
        LIST,
        ACCEPT,
        DISMISS
    }

    @Parameters(index = "0", paramLabel = "list|accept|dismiss", description = "What to do.")
    private Action action;

    @Parameters(index = "1..*", paramLabel = "ID", description = "The _id of each row to accept or dismiss.")
    private List<String> ids = new ArrayList<>();

    @Option(
            names = "--user",
            paramLabel = "ID",
            description = "List only this user's rows, or accept or dismiss all of them.")
    private @Nullable String user;

    @Option(
            names = "--database",
            paramLabel = "ID",
            description = "The database. Default: the one that --url addresses.")
    private @Nullable String database;

    @Override
    void checkOptions() {
        if (action == Action.LIST && !ids.isEmpty()) {
            throw CommandFailure.usage("refused list takes no id; narrow it with --user ID");
        }
        if (action != Action.LIST && ids.isEmpty() == (user == null)) {
            throw CommandFailure.usage("name either the ids of the rows, or --user ID for all rows of a user");
        }
    }

    @Override
    @Nullable
    String database() {
        return database;
    }

    @Override
    void run(ApiClient api) {
        if (action == Action.LIST) {
            list(api);
        } else if (user == null) {
            ids.forEach(id -> decide(api, id));
        } else {
            for (List<Value> rows = rowsOf(page(api)); !rows.isEmpty(); rows = rowsOf(page(api))) {
                // A decision may end other rows of the document, so the next one of it waits for the next page.
                Set<List<Value>> decided = new HashSet<>();
                rows.stream()
                        .map(Value.Struct.class::cast)
                        .filter(row -> decided.add(List.of(row.get("collection"), row.get("document_id"))))
                        .forEach(row -> decide(api, new Fields(row).text("_id")));
            }
        }
    }

    private void list(ApiClient api) {
        Value.Struct page = page(api);
        List<Value> rows = isJson()
                ? rowsOf(page)
                : rowsOf(page).stream().map(row -> brief((Value.Struct) row)).toList();
        printList(new Value.Array(rows), COLUMNS);
        if (page.get("total") instanceof Value.Int(long total)
                && total > rowsOf(page).size()) {
            err().println("These are the oldest of " + total + " rows. SELECT * FROM system:refused reads all.");
        }
    }

    /** Returns the columns of the table, with only those fields of the document that accepting would change. */
    private static Value brief(Value.Struct row) {
        Value.Struct.Builder brief = Value.Struct.builder();
        COLUMNS.forEach(column -> brief.put(column, row.get(column)));
        if (row.get("stored") instanceof Value.Struct stored && row.get("accepted") instanceof Value.Struct accepted) {
            return brief.build()
                    .with("stored", differing(stored, accepted))
                    .with("accepted", differing(accepted, stored));
        }
        return brief.build();
    }

    private static Value.Struct differing(Value.Struct document, Value.Struct other) {
        Value.Struct.Builder fields = Value.Struct.builder();
        for (int i = 0; i < document.size(); i++) {
            if (!document.value(i).equals(other.get(document.name(i)))) {
                fields.put(document.name(i), document.value(i));
            }
        }
        return fields.build();
    }

    private Value.Struct page(ApiClient api) {
        return api.call(
                "GET", PATH + (user == null ? "" : "?user=" + URLEncoder.encode(user, StandardCharsets.UTF_8)), null);
    }

    private static List<Value> rowsOf(Value.Struct page) {
        return page.get("refused") instanceof Value.Array(List<Value> rows) ? rows : List.of();
    }

    private void decide(ApiClient api, String id) {
        String path = PATH + "/" + URLEncoder.encode(id, StandardCharsets.UTF_8);
        if (action == Action.ACCEPT) {
            print(api.call("POST", path + "/accept", null), "Accepted " + id);
        } else {
            print(api.call("DELETE", path, null), "Dismissed " + id);
        }
    }
}
