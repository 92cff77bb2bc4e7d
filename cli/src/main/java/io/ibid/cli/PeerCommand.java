package io.ibid.cli;

import io.ibid.cli.config.SubscriptionQuery;
import io.ibid.cli.terminal.CommandFailure;
import io.ibid.core.error.IbidException;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.sync.SyncControl;
import io.ibid.peer.transport.PeerAddress;
import io.ibid.peer.transport.ServerAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code ./ibid peer}: a small peer as a process of its own. */
@Command(
        name = "peer",
        description = {
            "Run a small peer, which stores the documents that it subscribes to and syncs them with remote peers.",
            "Once started, it prints one line: ready http=URL peer=HOST:PORT database=ID, omitting ports that are not open.",
            "SIGTERM and Ctrl-C stop it cleanly. Logs go to stderr."
        },
        footerHeading = "%nExample:%n",
        footer = {
            "  ./ibid peer --data ./phone --connect 127.0.0.1:4040 --subscribe \"SELECT * FROM cars\" \\",
            "      --http 127.0.0.1:0 --api-key my-key-for-this-phone",
            "  ./ibid peer --data ./till --shared-key shop.pem --lan --subscribe \"SELECT * FROM orders\""
        })
final class PeerCommand implements Callable<Integer> {
    @Mixin
    private ServingOptions options = new ServingOptions();

    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            description = "Address to listen on for peers; port 0 picks a free port. Repeatable. Default: none.")
    private List<String> listen = List.of();

    @Option(
            names = "--connect",
            paramLabel = "HOST:PORT|URL",
            description =
                    "A peer's address, or the URL of a server or peer (http, https, ws, wss), to connect to, retrying until it responds. Repeatable.")
    private List<String> connect = List.of();

    @Mixin
    private LanOptions lan = new LanOptions();

    @Mixin
    private DeviceLoginOptions logins = new DeviceLoginOptions();

    @Option(
            names = "--subscribe",
            paramLabel = "QUERY",
            converter = SubscriptionQuery.Converter.class,
            description =
                    "A query that selects the documents to receive from remote peers, or {\"query\": QUERY, \"args\": {...}} for one with"
                            + " arguments. Repeatable. Default: none.")
    private List<SubscriptionQuery> subscribe = List.of();

    @Option(
            names = "--fetch-attachments",
            description = "Fetch the content of every attachment that a document refers to, as a server does.")
    private boolean fetchAttachments;

    @Option(
            names = "--http",
            paramLabel = "HOST:PORT",
            description = "Address to serve the HTTP API on; port 0 picks a free port. Default: no HTTP.")
    private @Nullable String http;

    @Mixin
    private ProcessOptions service = new ProcessOptions();

    @Spec
    private CommandSpec spec;

    private static ServerAddress server(String url) {
        try {
            return ServerAddress.parse(url);
        } catch (IbidException e) {
            throw CommandFailure.usage("--connect: " + e.getMessage());
        }
    }

    /** Refuses at the start an address that this peer would never be allowed to dial. */
    private static void requireAllowed(String address, boolean hasSharedKey, int urls) {
        try {
            if (ServerAddress.isUrl(address)) {
                // A small peer needs no wss, because peers with a credential use TLS inside the WebSocket.
                if (!address.startsWith("ws://") || (!hasSharedKey && urls == 1)) {
                    ServerAddress.parse(address).requireSafe();
                }
            } else if (!hasSharedKey && urls == 0) {
                PeerAddress.parse(address).resolveLoopback();
            }
        } catch (UnknownHostException notYet) {
            // The name may resolve later. The dialer reports it and retries.
        }
    }

    @Override
    public Integer call() {
        if (http == null) {
            options.requireNoHttpOptions();
        }
        Address httpAddress = http == null ? null : Address.of("--http", http);
        List<String> listeners = listen.stream()
                .map(text -> Address.of("--listen", text).toString())
                .toList();
        List<ServerAddress> servers = new ArrayList<>();
        for (String partner : connect) {
            if (ServerAddress.isUrl(partner)) {
                servers.add(server(partner));
            } else {
                Address.of("--connect", partner);
            }
        }
        DatabaseOptions database = options.secured(DatabaseOptions.peer(options.folder(), options.databaseId()));
        boolean canAuthenticate = database.sharedKey() != null || !servers.isEmpty();
        connect.forEach(address -> requireAllowed(address, database.sharedKey() != null, servers.size()));
        Consumer<SyncControl> login = logins.forServers(servers);
        Consumer<SyncControl> discovery =
                lan.check(canAuthenticate, spec.commandLine().getErr());
        try (ServingProcess process = service.start(database, spec.commandLine())) {
            process.configureSync(login.andThen(discovery));
            subscribe.forEach(process::subscribe);
            if (fetchAttachments) {
                process.fetchAttachments();
            }
            if (httpAddress != null) {
                process.http(options.http(httpAddress));
            }
            process.sync(listeners, connect);
            if ((lan.isEnabled() || !connect.isEmpty()) && subscribe.isEmpty()) {
                spec.commandLine()
                        .getErr()
                        .println("note: this peer has no --subscribe, so it will receive no documents");
                spec.commandLine().getErr().flush();
            }
            return process.serve();
        }
    }
}
