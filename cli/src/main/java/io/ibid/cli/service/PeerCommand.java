package io.ibid.cli.service;

import io.ibid.cli.config.Secret;
import io.ibid.cli.options.Address;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.sync.SyncControl;
import io.ibid.peer.transport.login.DevelopmentTokenFile;
import io.ibid.server.ServerOptions;
import io.ibid.server.tls.TlsChoice;
import io.ibid.transfer.message.CommandFailure;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code ./ibid peer}: runs a small peer as a process of its own. */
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
            "      --http 127.0.0.1:0 --device-name phone",
            "  ./ibid peer --data ./till --shared-key shop.pem --lan --subscribe \"SELECT * FROM orders\""
        })
public final class PeerCommand implements Callable<Integer> {
    @Mixin
    private ServingOptions options = new ServingOptions();

    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            description = "Address to listen on for peers; port 0 picks a free port. Repeatable. Default: none.")
    private List<String> listen = List.of();

    @Mixin
    private ConnectOptions connect = new ConnectOptions();

    @Option(
            names = "--dev-token",
            paramLabel = "T",
            defaultValue = ConnectOptions.NO_TOKEN,
            description =
                    "Development token for the --connect servers, and for the peers that dial --http on loopback. Default: on this machine, the one in ~/.ibid/dev-token.")
    @Secret
    private String devToken = ConnectOptions.NO_TOKEN;

    @Mixin
    private DiscoveryOptions nearby = new DiscoveryOptions();

    @Option(
            names = "--fetch-attachments",
            description = "Fetch the data of every attachment that a document refers to, as a server does.")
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

    @Override
    public Integer call() {
        if (http == null) {
            options.requireNoHttpOptions();
        }
        Address httpAddress = http == null ? null : Address.of("--http", http);
        List<String> listeners = listen.stream()
                .map(text -> Address.of("--listen", text).toString())
                .toList();
        String givenToken = spec.commandLine().getParseResult().hasMatchedOption("--dev-token") ? devToken : null;
        if (connect.hasLogin() && givenToken != null) {
            throw CommandFailure.usage("--login cannot be combined with --dev-token");
        }
        DatabaseOptions database = options.secured(DatabaseOptions.peer(options.folder(), options.databaseId()));
        boolean hasSharedKey = database.sharedKey() != null;
        Consumer<OpenDatabase> connections = connect.forPeer(hasSharedKey, givenToken);
        Consumer<SyncControl> discovery = nearby.check(
                hasSharedKey || connect.hasUrl(), spec.commandLine().getErr());
        try (ServingProcess process = service.start(database, null, spec.commandLine())) {
            process.configure(connections.andThen(open -> discovery.accept(open.sync())));
            if (fetchAttachments) {
                process.fetchAttachments();
            }
            if (httpAddress != null) {
                ServerOptions listener = options.http(httpAddress);
                if (!TlsChoice.isExposed(httpAddress.host())) {
                    listener.developmentToken(
                            givenToken != null
                                    ? givenToken
                                    : DevelopmentTokenFile.ofThisProcess().provide());
                }
                process.http(listener);
            }
            process.sync(listeners, connect.addresses());
            if (nearby.isEnabled() || !connect.addresses().isEmpty()) {
                connect.noteIfUnsubscribed(spec.commandLine().getErr(), "peer", "no documents");
            }
            return process.serve();
        }
    }
}
