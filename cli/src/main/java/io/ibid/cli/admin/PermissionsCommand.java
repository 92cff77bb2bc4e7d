package io.ibid.cli.admin;

import io.ibid.cli.client.ApiClient;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.CommandFailure;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ./ibid permissions}: shows a user's sets and rules, and which of them cover a document. */
@Command(
        name = "permissions",
        description = {
            "Show a user's sets and rules on a running server, and whether the user may read or write a document.",
            "It needs a key of the role admin.",
            "Exit code: 0 for an answer, be it yes or no, and 1 if the server does not know the user's permissions."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./ibid permissions ann --url http://127.0.0.1:4080 --api-key KEY",
            "  ./ibid permissions ann --collection notes --id '{\"job\": \"j1\", \"n\": 1}' --url http://127.0.0.1:4080 --api-key KEY"
        })
public final class PermissionsCommand extends ResourceCommand {
    @Parameters(index = "0", paramLabel = "USER", description = "The user id, as the login provider gives it.")
    private String user;

    @Option(
            names = "--database",
            paramLabel = "ID",
            description = "The database of the user. Default: the one that --url addresses.")
    private @Nullable String database;

    @Option(names = "--collection", paramLabel = "NAME", description = "Show only the rules of this collection.")
    private @Nullable String collection;

    @Option(
            names = "--id",
            paramLabel = "ID",
            description = "With --collection: check the document with this _id, given as JSON or as a plain string.")
    private @Nullable String id;

    @Option(names = "--provider", paramLabel = "NAME", description = "Leave out the equal user ids of other providers.")
    private @Nullable String provider;

    @Option(names = "--peer-key", paramLabel = "KEY", description = "Show only the login of this device.")
    private @Nullable String peerKey;

    @Option(
            names = "--claims",
            paramLabel = "JSON",
            description = "Show what a new login by OpenID Connect would get, if its token had these claims.")
    private @Nullable String claims;

    @Override
    void checkOptions() {
        if (id != null && collection == null) {
            throw CommandFailure.usage("--id can only be used with --collection");
        }
        if (claims != null && peerKey != null) {
            throw CommandFailure.usage("--peer-key cannot be used with --claims, which describes a new login");
        }
    }

    @Override
    @Nullable
    String database() {
        return database;
    }

    @Override
    void run(ApiClient api) {
        String path = "auth/permissions?user=" + ApiClient.segment(user)
                + parameter("collection", collection)
                + parameter("id", id)
                + parameter("provider", provider)
                + parameter("peerKey", peerKey)
                + parameter("claims", claims);
        Value.Struct report = api.call("GET", path, null);
        boolean isKnown = !report.get("logins").equals(Value.Array.EMPTY);
        if (isKnown || isJson()) {
            print(report, PermissionsText.of(report));
        }
        printWarnings(report);
        if (!isKnown) {
            throw CommandFailure.failure("the server does not know the permissions of this user");
        }
    }

    private static String parameter(String name, @Nullable String value) {
        return value == null ? "" : "&" + name + "=" + ApiClient.segment(value);
    }
}
