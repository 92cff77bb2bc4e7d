package io.ibid.cli.admin;

import io.ibid.cli.client.ApiClient;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.Printable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ./ibid logins}: shows and ends the hold that {@code restore --hold-logins} has begun. */
@Command(
        name = "logins",
        description = {
            "Show or release the logins that a running server holds after restore --hold-logins.",
            "Release them once you have repeated the removals of memberships that the restore has lost. It needs a key of the role admin."
        },
        footerHeading = "%nExample:%n",
        footer = "  ./ibid logins release --url http://127.0.0.1:4080 --api-key KEY")
public final class LoginsCommand extends ResourceCommand {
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
            description = "The database of the logins. Default: the one that --url addresses.")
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
        Value.Struct hold = api.call(action == Action.SHOW ? "GET" : "DELETE", PATH, null);
        print(hold, describe(hold));
    }

    static String describe(Value.Struct hold) {
        return hold.get("since") instanceof Value.Text(String since)
                ? "Logins with sets are held since the restore at " + Printable.line(since)
                        + ". Check the memberships, and then run ibid logins release"
                : "The database serves all logins";
    }
}
