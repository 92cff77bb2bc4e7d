package io.ibid.cli.admin;

import io.ibid.cli.client.ApiClient;
import io.ibid.cli.terminal.Console;
import io.ibid.core.value.Value;
import io.ibid.runtime.login.Logins;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Printable;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ./ibid providers}: manages the login providers of a database. */
@Command(
        name = "providers",
        description = {
            "Give a database its own login providers, and list those that are in effect.",
            "It needs a running server. list takes a key of the role admin, and a change the operator key. set replaces the whole"
                    + " provider. A database other than the main one uses the server's providers only while it has none of its own."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./ibid providers set staff --database shop --auth-webhook https://auth.example.com/ibid --webhook-secret-file FILE --url URL",
            "  ./ibid providers set sso --database shop --oidc-issuer https://id.example.com --oidc-audience ibid \\",
            "      --oidc-permissions FILE --url URL",
            "  ./ibid providers list --database shop --url URL"
        })
public final class ProvidersCommand extends ResourceCommand {
    private static final String PATH = "auth/providers";
    private static final List<String> COLUMNS = List.of("name", "type", "source", "origin", "issuer", "audience");

    /** The command's actions. */
    enum Action {
        SET,
        LIST,
        DELETE
    }

    @Parameters(index = "0", paramLabel = "set|list|delete", description = "What to do.")
    private Action action;

    @Parameters(index = "1", arity = "0..1", paramLabel = "NAME", description = "The same as --name.")
    private @Nullable String positionalName;

    @Option(
            names = "--database",
            paramLabel = "ID",
            description = "The database of the providers. Default: the one that --url addresses.")
    private @Nullable String database;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "The name by which devices choose the provider. That of development logins is "
                    + Logins.DEVELOPMENT + ".")
    private @Nullable String name;

    @Mixin
    private ProviderOptions provider = new ProviderOptions();

    @Override
    void checkOptions() {
        if (action == Action.SET && provider.typeCount() != 1) {
            throw CommandFailure.usage(
                    "providers set takes one of --auth-webhook, --oidc-issuer and --dev-token, with its options");
        }
        if (action != Action.SET && provider.typeCount() > 0) {
            throw CommandFailure.usage("the options of a provider can only be used with providers set");
        }
        if ((action == Action.LIST || provider.isDevelopment()) && (name != null || positionalName != null)) {
            throw CommandFailure.usage((action == Action.LIST ? "providers list" : "--dev-token") + " takes no name");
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
            case SET -> {
                Value.Struct definition = provider.definition();
                report(
                        "set",
                        api.call(
                                "POST",
                                PATH,
                                provider.isDevelopment() ? definition : definition.with("name", Value.of(name()))));
            }
            case LIST -> printList(api.call("GET", PATH, null).get("providers"), COLUMNS);
            case DELETE -> report("deleted", api.call("DELETE", PATH + "/" + ApiClient.segment(name()), null));
        }
    }

    private String name() {
        return provider.isDevelopment() ? Logins.DEVELOPMENT : oneName("provider", name, positionalName);
    }

    private void report(String verb, Value.Struct response) {
        print(response, verb + " the provider " + Printable.json(Value.of(name())));
        if (response.get("warnings") instanceof Value.Array(List<Value> warnings)) {
            for (Value warning : warnings) {
                Console.warning(err(), warning instanceof Value.Text(String text) ? text : Printable.json(warning));
            }
        }
    }
}
