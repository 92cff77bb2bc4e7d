package io.ibid.cli.admin;

import io.ibid.cli.client.ApiClient;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.Printable;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ./ibid authority}: shows, rotates and retires the CA and the signing key of a database. */
@Command(
        name = "authority",
        description = {
            "Rotate the CA and the token-signing key of a database on a running server, or show their state.",
            "rotate creates new keys and keeps trusting the previous ones, and retire makes those worthless. Both need the"
                    + " operator key. certificate prints the current CA as PEM."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./ibid authority rotate --url http://127.0.0.1:4080 --api-key KEY",
            "  ./ibid authority retire --url http://127.0.0.1:4080 --api-key KEY"
        })
public final class AuthorityCommand extends ResourceCommand {
    private static final String PATH = "auth/authority";
    private static final List<String> FIELDS =
            List.of("state", "generation", "rotatedAt", "fingerprint", "previousFingerprint");

    /** The command's actions. */
    enum Action {
        SHOW,
        ROTATE,
        RETIRE,
        CERTIFICATE
    }

    @Parameters(index = "0", paramLabel = "show|rotate|retire|certificate", description = "What to do.")
    private Action action;

    @Option(
            names = "--database",
            paramLabel = "ID",
            description = "The database of the keys. Default: the one that --url addresses.")
    private @Nullable String database;

    @Override
    void checkOptions() {}

    @Override
    @Nullable
    String database() {
        return database;
    }

    @Override
    void run(ApiClient api) {
        Value.Struct state = switch (action) {
            case SHOW, CERTIFICATE -> api.call("GET", PATH, null);
            case ROTATE -> api.call("POST", PATH + "/rotate", Value.Struct.EMPTY);
            case RETIRE -> api.call("POST", PATH + "/retire", Value.Struct.EMPTY);
        };
        if (action == Action.CERTIFICATE && state.get("certificate") instanceof Value.Text(String pem)) {
            print(state, pem.strip());
            return;
        }
        print(
                state,
                FIELDS.stream()
                        .filter(name -> state.get(name) != Value.NULL)
                        .map(name -> name + ": "
                                + (state.get(name) instanceof Value.Text(String text)
                                        ? Printable.line(text)
                                        : Printable.json(state.get(name))))
                        .collect(Collectors.joining(System.lineSeparator())));
        if (state.get("state").equals(Value.of("overlap"))) {
            err().println("The previous keys still work. Run authority retire once the devices have logged in again.");
        } else if (action == Action.RETIRE) {
            err().println("Make a new backup: restoring an earlier one brings the retired keys back.");
        }
    }
}
