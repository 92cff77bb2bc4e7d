package io.ibid.cli.service;

import io.ibid.cli.options.Address;
import io.ibid.cluster.archive.ArchiveSettings;
import io.ibid.cluster.feed.KafkaSinkType;
import io.ibid.cluster.node.ClusterNode;
import io.ibid.cluster.node.NodeOptions;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.transport.login.DevelopmentTokenFile;
import io.ibid.peer.transport.stream.PeerAddress;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code ./ibid serve}: runs a server. */
@Command(
        name = "serve",
        description = {
            "Serve a database: statements over HTTP, and sync with any number of peers.",
            "Once started, it prints one line: ready http=URL peer=HOST:PORT database=ID. SIGTERM and Ctrl-C stop it cleanly.",
            "Logs go to stderr. The HTTP port uses TLS unless its address is loopback.",
            "With --kafka, --cluster-key and --object-store, several servers replicate their databases and survive the loss of one."
        },
        footerHeading = "%nExample:%n",
        footer = "  ./ibid serve --data /var/lib/ibid --http 127.0.0.1:4080 --peer 127.0.0.1:4040")
public final class ServeCommand implements Callable<Integer> {
    @Mixin
    private ServingOptions options = new ServingOptions();

    @Option(
            names = "--http",
            paramLabel = "HOST:PORT",
            defaultValue = "127.0.0.1:4080",
            description = "Address to listen on for HTTP; port 0 picks a free port. Default: 127.0.0.1:4080.")
    private String http;

    @Option(
            names = "--peer",
            paramLabel = "HOST:PORT",
            defaultValue = "127.0.0.1:4040",
            description = "Address to listen on for peers; port 0 picks a free port. Default: 127.0.0.1:4040.")
    private String peer;

    @Option(
            names = "--database-domain",
            paramLabel = "DOMAIN",
            description = "The host name ID.DOMAIN names the database ID, or gets 404. DOMAIN itself reaches the main"
                    + " database. Repeatable. Default: host names select no database.")
    private List<String> databaseDomains = new ArrayList<>();

    @Mixin
    private LoginOptions logins = new LoginOptions();

    @Mixin
    private ConnectOptions upstream = new ConnectOptions();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private ArchiveOptions archive = new ArchiveOptions();

    @Mixin
    private ProcessOptions service = new ProcessOptions();

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        ServerOptions server = options.http(Address.of("--http", http)).databaseDomains(databaseDomains);
        logins.configure(server, options.databaseId());
        Address peerAddress = Address.of("--peer", peer);
        DatabaseOptions database = options.secured(DatabaseOptions.server(options.folder(), options.databaseId()));
        if (!namesLogins(server) && database.sharedKey() == null) {
            requireLoopback(peerAddress);
        }
        Consumer<OpenDatabase> region = upstream.forServer(database.sharedKey() != null, server.developmentToken());
        if (!upstream.addresses().isEmpty()) {
            upstream.noteIfUnsubscribed(spec.commandLine().getErr(), "server", "no documents from its upstream");
        }
        ArchiveSettings archiving = archive.settings(cluster.isEnabled(), cluster.s3());
        if (cluster.isEnabled()) {
            cluster.configure(server);
            try (ServiceLifecycle lifecycle = service.lifecycle(database, spec.commandLine())) {
                NodeOptions node = cluster.node(
                        lifecycle.main(),
                        service.deviceName(),
                        new NodeOptions.Upstream(upstream.addresses(), region),
                        archiving);
                return ClusterProcess.serve(lifecycle, node, withDefaultToken(server), peerAddress);
            }
        }
        try (ServingProcess process = service.start(database, archiving, spec.commandLine())) {
            process.configure(region);
            process.http(withDefaultToken(server));
            process.sync(List.of(peerAddress.toString()), upstream.addresses());
            return process.serve();
        }
    }

    private static boolean namesLogins(ServerOptions server) {
        return server.developmentToken() != null || !server.providers().isEmpty();
    }

    private ServerOptions withDefaultToken(ServerOptions server) {
        return namesLogins(server)
                ? server
                : server.defaultToken(DevelopmentTokenFile.ofThisProcess().provide());
    }

    /** Keeps the peer port of a server without any option for logins on this machine. */
    private static void requireLoopback(Address address) {
        try {
            PeerAddress.parse(address.toString()).resolveLoopback();
        } catch (UnknownHostException reportedWhenListening) {
            // Opening the port fails next, and names the host.
        }
    }

    /** {@code serve --kafka}: runs one server of a cluster, until the process is stopped. */
    private static final class ClusterProcess {
        private ClusterProcess() {}

        static int serve(ServiceLifecycle lifecycle, NodeOptions cluster, ServerOptions http, Address peerPort)
                throws InterruptedException {
            ClusterNode node = lifecycle.own(ClusterNode.open(cluster));
            http.sinkTypes(List.of(new KafkaSinkType(cluster.kafka())));
            Server server = Server.start(node, http.extraMeters(node.meters()).archive(node.archive()));
            lifecycle.announce(server, http);
            lifecycle.announcePeerPort(server.listenForPeers(peerPort.toString()));
            node.awaitReady(server);
            return lifecycle.serve();
        }
    }
}
