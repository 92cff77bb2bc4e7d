package io.ibid.cli.admin;

import io.ibid.cli.client.ApiClient;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.CommandFailure;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ./ibid revocations}: revokes the logins of devices, and lists the revocations of a database. */
@Command(
        name = "revocations",
        description = {
            "Revoke the logins of devices on a running server, or list its revocations. It needs a key of the role admin.",
            "A revocation is permanent, and covers only earlier logins: first make your provider reject the user."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./ibid revocations create --user ann --reason 'lost tablet' --url http://127.0.0.1:4080 --api-key KEY",
            "  ./ibid revocations create --filter \"identityServiceMetadata.shop = 'north'\" --url http://127.0.0.1:4080 --api-key KEY",
            "  ./ibid revocations list --url http://127.0.0.1:4080 --api-key KEY"
        })
public final class RevocationsCommand extends ResourceCommand {
    private static final String PATH = "auth/revocations";

    /** What to do. */
    enum Action {
        CREATE,
        LIST
    }

    @Parameters(index = "0", paramLabel = "create|list", description = "What to do.")
    private Action action;

    @Option(
            names = "--database",
            paramLabel = "ID",
            description = "The database of the logins. Default: the one that --url addresses.")
    private @Nullable String database;

    @Option(names = "--user", paramLabel = "ID", description = "Revoke the logins of this user.")
    private @Nullable String user;

    @Option(
            names = "--filter",
            paramLabel = "CONDITION",
            description = "Revoke the logins that match this DQL condition on userID and identityServiceMetadata.")
    private @Nullable String filter;

    @Option(names = "--reason", paramLabel = "TEXT", description = "A note for the list. Every device can read it.")
    private @Nullable String reason;

    @Override
    void checkOptions() {
        if (action == Action.LIST && (user != null || filter != null || reason != null)) {
            throw CommandFailure.usage("--user, --filter and --reason can only be used with revocations create");
        }
    }

    @Override
    @Nullable
    String database() {
        return database;
    }

    @Override
    void run(ApiClient api) {
        Value rows = switch (action) {
            case CREATE -> new Value.Array(List.of(api.call("POST", PATH, request())));
            case LIST -> api.call("GET", PATH, null).get("revocations");
        };
        printList(rows, List.of("createdAt", "filter", "args", "reason", "_id"));
    }

    private Value.Struct request() {
        Value.Struct.Builder request = Value.Struct.builder().put("reason", textOrNull(reason));
        if (user != null && filter == null) {
            return request.put("filter", Value.of("userID = :user"))
                    .put(
                            "args",
                            Value.Struct.builder().put("user", Value.of(user)).build())
                    .build();
        }
        if (user == null && filter != null) {
            return request.put("filter", Value.of(filter)).build();
        }
        throw CommandFailure.usage("revocations create needs either --user ID or --filter CONDITION");
    }
}
