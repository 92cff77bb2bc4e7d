package io.ibid.cli.admin;

import io.ibid.cli.client.ApiClient;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.CommandFailure;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ./ibid revocations}: revokes the logins of devices, and lists the revocations of a database. */
@Command(
        name = "revocations",
        description = {
            "Revoke the logins of devices on a running server, or list its revocations. It needs a key of the role admin.",
            "A revocation is permanent, and covers only earlier logins: first make your provider reject the user.",
            "A device that it names by its peer key can never log in again."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./ibid revocations create --user ann --reason 'has left' --url http://127.0.0.1:4080 --api-key KEY",
            "  ./ibid revocations create --peer-key PEER_KEY --reason 'lost tablet' --url http://127.0.0.1:4080 --api-key KEY",
            "  ./ibid revocations create --filter \"identityServiceMetadata.shop = 'north'\" --url http://127.0.0.1:4080 --api-key KEY",
            "  ./ibid revocations list --url http://127.0.0.1:4080 --api-key KEY"
        })
public final class RevocationsCommand extends ResourceCommand {
    private static final String PATH = "auth/revocations";
    private static final List<String> COLUMNS = List.of("createdAt", "filter", "args", "reason", "_id");

    /** The command's actions. */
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
            names = "--provider",
            paramLabel = "NAME",
            description = "With --user: spare the equal user ids of other providers.")
    private @Nullable String provider;

    @Option(
            names = "--peer-key",
            paramLabel = "KEY",
            description = "Revoke this device for good, and no other device of its user.")
    private @Nullable String peerKey;

    @Option(
            names = "--filter",
            paramLabel = "CONDITION",
            description =
                    "Revoke the logins that match this DQL condition on userID, identityServiceMetadata, provider and peerKey.")
    private @Nullable String filter;

    @Option(names = "--reason", paramLabel = "TEXT", description = "A note for the list. Every device can read it.")
    private @Nullable String reason;

    @Override
    void checkOptions() {
        long targets = Stream.of(user, peerKey, filter).filter(Objects::nonNull).count();
        if (action == Action.LIST && (targets > 0 || provider != null || reason != null)) {
            throw CommandFailure.usage(
                    "--user, --provider, --peer-key, --filter and --reason can only be used with revocations create");
        }
        if (action == Action.CREATE && targets != 1) {
            throw CommandFailure.usage(
                    "revocations create needs either --user ID or --filter CONDITION or --peer-key KEY");
        }
        if (provider != null && user == null) {
            throw CommandFailure.usage("--provider can only be used with --user");
        }
    }

    @Override
    @Nullable
    String database() {
        return database;
    }

    @Override
    void run(ApiClient api) {
        switch (action) {
            case CREATE ->
                printCreated(api.call(
                        "POST",
                        PATH,
                        request().put("reason", textOrNull(reason)).build()));
            case LIST -> printList(api.call("GET", PATH, null).get("revocations"), COLUMNS);
        }
    }

    private void printCreated(Value.Struct created) {
        Value.Struct.Builder columns = Value.Struct.builder();
        COLUMNS.forEach(column -> columns.put(column, created.get(column)));
        printList(new Value.Array(List.of(isJson() ? created : columns.build())), COLUMNS);
        if (created.get("matchedDevices") instanceof Value.Int(long count)) {
            err().println("The revocation matches " + count + (count == 1 ? " known device." : " known devices."));
        }
        printWarnings(created);
    }

    private Value.Struct.Builder request() {
        if (peerKey != null) {
            return condition(
                    "peerKey = :peerKey",
                    Map.of("peerKey", Value.of(parsePeerKey(peerKey).toString())));
        }
        if (user == null) {
            return condition(Objects.requireNonNull(filter), Map.of());
        }
        // A login that an earlier release has issued names no provider, and must be revoked too.
        return provider == null
                ? condition("userID = :user", Map.of("user", Value.of(user)))
                : condition(
                        "userID = :user AND provider IN (:provider, '')",
                        Map.of("user", Value.of(user), "provider", Value.of(provider)));
    }

    private static PeerKey parsePeerKey(String text) {
        try {
            return PeerKey.parse(text);
        } catch (IbidException e) {
            throw CommandFailure.usage("--peer-key: " + e.getMessage());
        }
    }

    private static Value.Struct.Builder condition(String filter, Map<String, Value> args) {
        return Value.Struct.builder().put("filter", Value.of(filter)).put("args", Value.Struct.of(args));
    }
}
