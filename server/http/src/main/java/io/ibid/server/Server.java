package io.ibid.server;

import io.ibid.core.value.Value;
import io.ibid.peer.runtime.HttpServer;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.transport.stream.PeerAddress;
import io.ibid.server.admin.Drain;
import io.ibid.server.api.ServedDatabase;
import io.ibid.server.api.ServedOpenDatabase;
import io.ibid.server.auth.ApiKey;
import io.ibid.server.auth.ApiKeyFile;
import io.ibid.server.database.Archive;
import io.ibid.server.database.Databases;
import io.ibid.server.database.LocalDatabases;
import io.ibid.server.forward.Cluster;
import io.ibid.server.forward.ClusterFront;
import io.ibid.server.http.HttpEndpoint;
import io.ibid.server.routing.Dispatcher;
import io.ibid.server.routing.Route;
import io.ibid.server.routing.RouteTable;
import io.ibid.server.tls.ListenerAuthority;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves databases on one HTTP port, alone or as one server of a cluster. The caller owns the main database or the
 * cluster, and keeps it open while the server runs.
 */
public final class Server implements HttpServer {
    private static final Logger LOG = LoggerFactory.getLogger(Server.class);

    /** The resources that the features have opened, newest first. */
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    private final Databases databases;
    private final RouteTable routes;
    private final Drain drain;
    private final ListenerAuthority authority;
    private final HttpEndpoint endpoint;

    /** Null on a single server. */
    private final @Nullable ClusterFront cluster;

    private volatile @Nullable String generatedApiKey;

    /**
     * Starts a server, and returns once its port is open.
     *
     * @throws IbidException {@code transport/listen-failed} if the port cannot be bound, {@code validation/invalid} for
     *     a bad option
     */
    public static Server start(OpenDatabase main, ServerOptions options) {
        return start(main, options, ServedOpenDatabase::new);
    }

    /**
     * Starts a server with another view of its databases, for tests.
     *
     * @param served gives the data routes their view of a database
     */
    static Server start(OpenDatabase main, ServerOptions options, Function<OpenDatabase, ServedDatabase> served) {
        ApiKeyFile keyFile = new ApiKeyFile(main.directory(), main.cipher());
        String given = options.operatorKey();
        ApiKeyFile.Kept key = given != null
                ? new ApiKeyFile.Kept(ApiKey.of(given), null)
                : keyFile.readOrGenerate(new SecureRandom());
        LocalDatabases databases = new LocalDatabases(main);
        Server server =
                new Server(databases, null, main.options().in(main.directory()), options, key.key()::matches, served);
        server.generatedApiKey = key.text();
        // Save the key only once the port is open, because a start that fails never shows its key to the operator.
        try {
            if (key.text() != null) {
                keyFile.save(key.key());
            }
        } catch (RuntimeException e) {
            server.close();
            throw e;
        }
        return server;
    }

    /**
     * Starts one server of a cluster, and returns once its ports are open and it has joined. Requests then wait for a
     * leader.
     *
     * @throws IbidException as {@link #start(OpenDatabase, ServerOptions)}, and whatever the cluster throws
     */
    public static Server start(Cluster cluster, ServerOptions options) {
        String given = options.operatorKey();
        ApiKey givenKey = given == null ? null : ApiKey.of(given);
        ClusterFront front = new ClusterFront(cluster, options.host());

        Server server = new Server(
                front.databases(),
                front,
                cluster.mainOptions(),
                options,
                front::isOperatorKey,
                ServedOpenDatabase::new);
        try {
            server.generatedApiKey = front.settleOperatorKey(givenKey);
            front.join(server.scheme(), server.host(), server.port());
            return server;
        } catch (RuntimeException e) {
            server.close();
            throw e;
        }
    }

    private Server(
            Databases databases,
            @Nullable ClusterFront cluster,
            DatabaseOptions main,
            ServerOptions options,
            Predicate<String> isOperatorKey,
            Function<OpenDatabase, ServedDatabase> served) {
        this.databases = databases;
        this.cluster = cluster;
        try {
            databases.routeByHostBelow(options.databaseDomains());
            Features features = new Features(options, databases, cluster, main, isOperatorKey, served, resources::push);
            databases.start();
            Archive archive = options.archive();
            if (archive != null) {
                archive.start();
            }
            this.routes = features.routes;
            this.drain = features.drain;
            this.authority = features.listenerAuthority;
            Dispatcher dispatcher =
                    new Dispatcher(routes, features.filters, databases, options.limits(), features.admission);
            if (cluster != null) {
                String address = options.clusterAddress();
                cluster.open(
                        address == null ? new PeerAddress(options.host(), 0) : PeerAddress.parse(address),
                        options.limits(),
                        dispatcher.withFilters(features.internalFilters),
                        features.internalSockets);
            }
            this.endpoint = HttpEndpoint.open(
                    options.host(),
                    options.port(),
                    options.tls().certificates(options.host(), authority::current, options.clock()),
                    options.limits(),
                    dispatcher,
                    features.sockets,
                    features.traffic.upgrades(),
                    this::longestBacklog);
        } catch (RuntimeException e) {
            closeFeatures();
            databases.close();
            if (cluster != null) {
                cluster.close();
            }
            throw e;
        }
    }

    private int longestBacklog() {
        return databases.all().stream()
                .mapToInt(database -> database.open().loopBacklog())
                .max()
                .orElse(0);
    }

    /**
     * Opens the peer port of a server in a cluster. Devices that connect to it are forwarded to the leader of the main
     * database.
     *
     * @return {@code HOST:PORT}, with the port that was chosen if the address has port 0
     */
    public String listenForPeers(String address) {
        return requireCluster().listenForPeers(PeerAddress.parse(address));
    }

    /** Waits until the main database of a cluster has a leader. Returns false after the timeout. */
    public boolean awaitLeader(Duration timeout) throws InterruptedException {
        return requireCluster().awaitLeader(timeout);
    }

    private ClusterFront requireCluster() {
        return Objects.requireNonNull(cluster, "this server is not in a cluster");
    }

    /**
     * See {@link ListenerAuthority#follow}. A server of a cluster first waits until it has seen all key rotations that
     * the leader knows of.
     */
    public void followAuthority(Consumer<X509Certificate> listener) {
        if (cluster != null) {
            for (Value state : cluster.getFromOthers("/" + databases.mainId() + "/api/v5/auth/authority")
                    .values()) {
                if (state instanceof Value.Struct fields
                        && fields.get("generation") instanceof Value.Int(long generation)) {
                    authority.awaitGeneration(generation);
                }
            }
        }
        authority.follow(listener);
    }

    public Databases databases() {
        return databases;
    }

    /** Returns every route that this server serves, except the WebSocket. */
    public List<Route> routes() {
        return routes.routes();
    }

    @Override
    public String host() {
        return endpoint.host();
    }

    @Override
    public int port() {
        return endpoint.port();
    }

    /** Returns {@code https} or {@code http}. */
    public String scheme() {
        return endpoint.hasTls() ? "https" : "http";
    }

    @Override
    public @Nullable String generatedApiKey() {
        return generatedApiKey;
    }

    /** Prepares {@link #close} so that no running request loses its response; see {@link Drain#run}. */
    public void drain(Duration delay, Duration timeout) {
        drain.run(delay, timeout, cluster == null ? () -> {} : cluster.cluster()::handOver);
    }

    /** Waits for running statements, closes the port, and then closes all databases except the main one. */
    @Override
    public synchronized void close() {
        try {
            if (cluster != null) {
                cluster.endStreams();
                cluster.cluster().leave();
            }
        } finally {
            closeFeatures();
            endpoint.close();
            databases.close();
            if (cluster != null) {
                cluster.close();
            }
        }
    }

    private void closeFeatures() {
        while (!resources.isEmpty()) {
            try {
                resources.pop().close();
            } catch (Exception e) {
                LOG.error("Cannot close a feature of the server", e);
            }
        }
    }
}
