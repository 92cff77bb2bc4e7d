package io.ibid.cli.service;

import io.ibid.cli.admin.SubscriptionsCommand;
import io.ibid.cli.config.Configuration;
import io.ibid.cli.config.Secret;
import io.ibid.cli.config.SubscriptionQuery;
import io.ibid.cli.options.Address;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.transport.login.BlockingLogins;
import io.ibid.peer.transport.login.DevelopmentTokenFile;
import io.ibid.peer.transport.stream.Loopback;
import io.ibid.peer.transport.stream.PeerAddress;
import io.ibid.peer.transport.tls.TrustedCertificates;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.Logins;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.transfer.message.CommandFailure;
import java.io.PrintWriter;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The options for the remote peers that a peer or a regional server dials: their addresses, its login there, and its
 * subscriptions.
 */
final class ConnectOptions {
    /** What a peer without a token presents, so that the server's rejection names the cause. */
    static final String NO_TOKEN = "development";

    @Option(
            names = "--connect",
            paramLabel = "HOST:PORT|URL",
            description =
                    "A peer's address, or the URL of a server or peer (http, https, ws, wss), to connect to, retrying until it responds."
                            + " It makes a server a regional server of that upstream. Repeatable.")
    private List<String> connect = List.of();

    @Option(
            names = "--subscribe",
            paramLabel = "QUERY",
            converter = SubscriptionQuery.Converter.class,
            description =
                    "A query that selects the documents to receive from remote peers, or {\"query\": QUERY, \"args\": {...}} for one with"
                            + " arguments. Repeatable. Default: none.")
    private List<SubscriptionQuery> subscribe = List.of();

    @Option(
            names = "--login",
            paramLabel = "PROVIDER:TOKEN",
            description =
                    "Log in to the --connect servers with a token for one of their providers. The neighbours of a small peer"
                            + " then need a login too, and may be on other machines. Each login reads --login-file again.")
    @Secret
    private @Nullable String login;

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description =
                    "PEM file of the CA to trust for https and wss servers, such as the server's DIR/ca.pem. Default: the"
                            + " system's CAs.")
    private @Nullable Path ca;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    List<String> addresses() {
        return connect;
    }

    boolean hasLogin() {
        return login != null;
    }

    boolean hasUrl() {
        return connect.stream().anyMatch(ServerAddress::isUrl);
    }

    /**
     * Checks the options of a small peer before anything is opened, and returns a function that applies them to the
     * open database.
     *
     * @param givenToken null for the user's default token
     */
    Consumer<OpenDatabase> forPeer(boolean hasSharedKey, @Nullable String givenToken) {
        List<ServerAddress> servers = servers();
        connect.forEach(address -> requireAllowed(address, hasSharedKey, servers.size()));
        return logins(servers, givenToken).andThen(database -> subscribe.forEach(query -> subscribe(database, query)));
    }

    /**
     * Works like {@link #forPeer}, for a server. The result must be applied before the database runs a statement.
     *
     * @param devToken the token that this server demands, which it also presents upstream; null for the default
     */
    Consumer<OpenDatabase> forServer(boolean hasSharedKey, @Nullable String devToken) {
        if (connect.isEmpty() && !subscribe.isEmpty()) {
            throw CommandFailure.usage(
                    "--subscribe can only be used with --connect: a server receives all documents of its devices anyway");
        }
        Consumer<OpenDatabase> asDevice = forPeer(hasSharedKey, devToken);
        return database -> {
            if (!connect.isEmpty()) {
                database.sync().actAsRegionalServer();
                asDevice.accept(database);
            }
        };
    }

    /**
     * Prints a note if there is no subscription.
     *
     * @param consequence completes the sentence "it will receive ..."
     */
    void noteIfUnsubscribed(PrintWriter err, String subject, String consequence) {
        if (subscribe.isEmpty()) {
            err.println("note: this " + subject + " has no --subscribe, so it will receive " + consequence);
            err.flush();
        }
    }

    private List<ServerAddress> servers() {
        List<ServerAddress> servers = new ArrayList<>();
        for (String address : connect) {
            if (!ServerAddress.isUrl(address)) {
                Address.of("--connect", address);
                continue;
            }
            try {
                servers.add(ServerAddress.parse(address));
            } catch (IbidException e) {
                throw CommandFailure.usage("--connect: " + e.getMessage());
            }
        }
        return servers;
    }

    /** Rejects at the start an address that this peer would never be allowed to dial. */
    private static void requireAllowed(String address, boolean hasSharedKey, int urls) {
        try {
            if (ServerAddress.isUrl(address)) {
                // A small peer needs no wss, because peers with a credential use TLS inside the WebSocket.
                if (!address.startsWith("ws://") || (!hasSharedKey && urls == 1)) {
                    Loopback.requireUnlessSecure(ServerAddress.parse(address));
                }
            } else if (!hasSharedKey && urls == 0) {
                PeerAddress.parse(address).resolveLoopback();
            }
        } catch (UnknownHostException notYet) {
            // The name may resolve later. The dialer reports it and retries.
        }
    }

    private Consumer<OpenDatabase> logins(List<ServerAddress> servers, @Nullable String givenToken) {
        if (servers.isEmpty() && (login != null || ca != null)) {
            throw CommandFailure.usage((login != null ? "--login" : "--ca") + " can only be used with --connect URL");
        }
        Supplier<Optional<String>> localToken =
                givenToken == null ? DevelopmentTokenFile.ofThisProcess()::find : () -> Optional.of(givenToken);
        Supplier<Logins.Secret> byProvider =
                login == null ? null : Configuration.renewed(command, "--login", login, ConnectOptions::parseLogin);
        TrustedCertificates trust = trust();
        return database -> {
            if (trust != null) {
                database.sync().trustServers(trust);
            }
            database.sync().presentToken(localToken);
            BlockingLogins logins = database.sync().logins();
            for (ServerAddress server : servers) {
                Supplier<Optional<String>> token = givenToken == null
                        ? () -> DevelopmentTokenFile.ofThisProcess().findFor(server)
                        : localToken;
                Supplier<Logins.Secret> byToken =
                        () -> new Logins.Secret(Logins.DEVELOPMENT, token.get().orElse(NO_TOKEN));
                logins.use(server, byProvider == null ? byToken : byProvider);
            }
        };
    }

    private static Logins.Secret parseLogin(String text) {
        int colon = text.indexOf(':');
        if (colon <= 0) {
            throw CommandFailure.usage("--login needs a provider's name, a colon and a token: PROVIDER:TOKEN");
        }
        return new Logins.Secret(text.substring(0, colon), text.substring(colon + 1));
    }

    private @Nullable TrustedCertificates trust() {
        try {
            return ca == null ? null : TrustedCertificates.read(ca);
        } catch (IbidException e) {
            throw CommandFailure.usage("--ca: " + e.getMessage());
        }
    }

    private static void subscribe(OpenDatabase database, SubscriptionQuery subscription) {
        Value.Struct arguments =
                SubscriptionsCommand.argumentsOfAdd(subscription.query(), subscription.arguments(), null);
        try {
            database.execute(SubscriptionsCommand.ADD, arguments, ExecuteOptions.STANDARD)
                    .close();
        } catch (IbidException rejected) {
            throw CommandFailure.failure("--subscribe " + subscription.query() + ": " + rejected.getMessage());
        }
    }
}
