package io.ibid.cli.admin;

import io.ibid.cli.client.ApiClient;
import io.ibid.cli.options.FormatOption;
import io.ibid.cli.options.PermissionsFile;
import io.ibid.cli.options.ServerChoice;
import io.ibid.cli.terminal.Console;
import io.ibid.core.auth.Permissions;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Printable;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ./ibid keys}: creates, lists and revokes the API keys of a database. */
@Command(
        name = "keys",
        description = {
            "Create, list or revoke the API keys of a database on a running server or peer. It needs a key of the role admin.",
            "A new key is printed on stdout, once: the server stores only its hash."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./ibid keys create --name reports --role read --expires 90d --url http://127.0.0.1:4080 --api-key KEY",
            "  ./ibid keys list --url http://127.0.0.1:4080 --api-key KEY",
            "  ./ibid keys revoke --name reports --url http://127.0.0.1:4080 --api-key KEY"
        })
public final class KeysCommand implements Callable<Integer> {
    /** What to do. */
    enum Action {
        CREATE,
        LIST,
        REVOKE
    }

    @Parameters(index = "0", paramLabel = "create|list|revoke", description = "What to do.")
    private Action action;

    @Parameters(index = "1", arity = "0..1", paramLabel = "NAME", description = "The same as --name.")
    private @Nullable String positionalName;

    @Mixin
    private ServerChoice server = new ServerChoice();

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

    @Mixin
    private FormatOption format = new FormatOption();

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        if (action != Action.CREATE && (role != null || permissions != null || expires != null)) {
            throw CommandFailure.usage("--role, --permissions and --expires can only be used with keys create");
        }
        try (ApiClient api = server.connect(database)) {
            switch (action) {
                case CREATE -> printCreated(api.call("POST", "keys", request()));
                case LIST -> list(api);
                case REVOKE -> {
                    Value.Struct key = api.call("DELETE", "keys/" + ApiClient.segment(name()), null);
                    out().println(
                                    format.isJson()
                                            ? Printable.json(key)
                                            : "revoked the key " + Printable.json(key.get("name")));
                }
            }
        }
        return 0;
    }

    private void list(ApiClient api) {
        if (name != null || positionalName != null) {
            throw CommandFailure.usage("keys list takes no name");
        }
        format.printer(spec.commandLine())
                .printList(
                        api.call("GET", "keys", null).get("keys"), List.of("name", "role", "createdAt", "expiresAt"));
    }

    private String name() {
        if (name != null && positionalName == null) {
            return name;
        }
        if (name == null && positionalName != null) {
            return positionalName;
        }
        throw CommandFailure.usage("name one key, with --name NAME");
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
                .put("expires", expires == null ? Value.NULL : Value.of(expires))
                .build();
    }

    private static Permissions read(Path file) {
        try {
            return Permissions.parse(PermissionsFile.read("--permissions", file));
        } catch (IbidException e) {
            throw CommandFailure.failure("--permissions " + file + ": " + e.getMessage());
        }
    }

    /** Only the key goes to stdout, so that a script can capture it. */
    private void printCreated(Value.Struct created) {
        if (!(created.get("key") instanceof Value.Text(String key))) {
            throw CommandFailure.failure("the server's response has no key");
        }
        PrintWriter err = spec.commandLine().getErr();
        if (permissions != null && "admin".equals(role)) {
            Console.warning(err, "a key with --permissions cannot administer the database, so it has the role write");
        }
        out().println(format.isJson() ? Printable.json(created) : key);
        String expiry =
                created.get("expiresAt") instanceof Value.Text(String time) ? "expires at " + time : "never expires";
        err.println("The key is shown only this once. It " + expiry + ".");
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }
}
