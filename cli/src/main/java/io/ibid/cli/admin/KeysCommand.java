package io.ibid.cli.admin;

import io.ibid.cli.client.ApiClient;
import io.ibid.cli.options.PermissionsFile;
import io.ibid.cli.terminal.Console;
import io.ibid.core.auth.Permissions;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.server.auth.KeyRequest;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Printable;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ./ibid keys}: creates, lists and revokes the API keys of a database. */
@Command(
        name = "keys",
        description = {
            "Create, list or revoke the API keys of a database on a running server or peer. It needs a key of the role admin.",
            "A new key is printed on stdout, once: the server stores only its hash.",
            "It expires no later than the key that created it, and is revoked with that key."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./ibid keys create --name reports --role read --expires 90d --url http://127.0.0.1:4080 --api-key KEY",
            "  ./ibid keys list --url http://127.0.0.1:4080 --api-key KEY",
            "  ./ibid keys revoke --name reports --url http://127.0.0.1:4080 --api-key KEY"
        })
public final class KeysCommand extends ResourceCommand {
    private static final List<String> COLUMNS =
            List.of("name", "role", "createdAt", "createdBy", "expiresAt", "lastUsedAt");

    /** The command's actions. */
    enum Action {
        CREATE,
        LIST,
        REVOKE
    }

    @Parameters(index = "0", paramLabel = "create|list|revoke", description = "What to do.")
    private Action action;

    @Parameters(index = "1", arity = "0..1", paramLabel = "NAME", description = "The same as --name.")
    private @Nullable String positionalName;

    @Option(
            names = "--database",
            paramLabel = "ID",
            description = "The database of the keys. Default: the one that --url addresses.")
    private @Nullable String database;

    @Option(names = "--name", paramLabel = "NAME", description = "The name of the key to create or revoke.")
    private @Nullable String name;

    @Option(
            names = "--role",
            paramLabel = "admin|write|read",
            description = "What a new key may do: read documents, also write them, or also administer the database.")
    private @Nullable String role;

    @Option(
            names = "--permissions",
            paramLabel = "FILE",
            description =
                    "A JSON file of permissions that restrict a new key to some documents. Default: all documents.")
    private @Nullable Path permissions;

    @Option(
            names = "--expires",
            paramLabel = "WHEN",
            description =
                    "When a new key expires: a duration (90d, 12h, 30m, 45s), a date or time in ISO 8601, or never. Default: in one year.")
    private @Nullable String expires;

    @Override
    void checkOptions() {
        if (action != Action.CREATE && (role != null || permissions != null || expires != null)) {
            throw CommandFailure.usage("--role, --permissions and --expires can only be used with keys create");
        }
        if (action == Action.LIST && (name != null || positionalName != null)) {
            throw CommandFailure.usage("keys list takes no name");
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
            case CREATE -> printCreated(api.call("POST", "keys", request()));
            case LIST -> printList(api.call("GET", "keys", null).get("keys"), COLUMNS);
            case REVOKE -> {
                Value.Struct key = api.call("DELETE", "keys/" + ApiClient.segment(name()), null);
                String descendants = key.get("alsoRevoked") instanceof Value.Array names
                                && !names.elements().isEmpty()
                        ? ", and the keys that were created with it: " + Printable.json(names)
                        : "";
                print(key, "revoked the key " + Printable.json(key.get("name")) + descendants);
            }
        }
    }

    private String name() {
        return oneName("key", name, positionalName);
    }

    private Value.Struct request() {
        if (role == null || !List.of("admin", "write", "read").contains(role)) {
            throw CommandFailure.usage("keys create needs --role admin, --role write or --role read");
        }
        return Value.Struct.builder()
                .put("name", Value.of(name()))
                .put("role", Value.of(role))
                .put(
                        "permissions",
                        permissions == null ? Value.NULL : read(permissions).toValue())
                .put("expires", textOrNull(expires))
                .build();
    }

    private static Permissions read(Path file) {
        try {
            return KeyRequest.parsePermissions(PermissionsFile.read("--permissions", file));
        } catch (IbidException e) {
            throw CommandFailure.failure("--permissions " + file + ": " + e.getMessage());
        }
    }

    /** Prints a new key. It is the only output on stdout, so that a script can capture it. */
    private void printCreated(Value.Struct created) {
        if (!(created.get("key") instanceof Value.Text(String key))) {
            throw CommandFailure.failure("the server's response has no key");
        }
        if (permissions != null && "admin".equals(role)) {
            Console.warning(err(), "a key with --permissions cannot administer the database, so it has the role write");
        }
        printWarnings(created);
        print(created, key);
        String expiry =
                created.get("expiresAt") instanceof Value.Text(String time) ? "expires at " + time : "never expires";
        err().println("The key is shown only this once. It " + expiry + ".");
    }
}
