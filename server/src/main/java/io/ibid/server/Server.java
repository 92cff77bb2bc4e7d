package io.ibid.server;

import io.ibid.peer.runtime.HttpServer;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.server.admin.Drain;
import io.ibid.server.api.ServedDatabase;
import io.ibid.server.api.ServedOpenDatabase;
import io.ibid.server.auth.ApiKey;
import io.ibid.server.auth.ApiKeyFile;
import io.ibid.server.database.Databases;
import io.ibid.server.http.HttpEndpoint;
import io.ibid.server.routing.Dispatcher;
import io.ibid.server.routing.Route;
import io.ibid.server.routing.RouteTable;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves databases on one HTTP port. The caller owns the main database, and keeps it open while the server runs. */
public final class Server implements HttpServer {
    private static final Logger LOG = LoggerFactory.getLogger(Server.class);

    /** What the features opened, the newest first. */
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    private final Databases databases;
    private final RouteTable routes;
    private final Drain drain;
    private final HttpEndpoint endpoint;
    private final @Nullable String generatedApiKey;

    /**
     * Starts a server, and returns once its port is open.
     *
     * @throws IbidException {@code transport/listen-failed} when the port cannot be had, {@code validation/invalid} for a bad option
     */
    public static Server start(OpenDatabase main, ServerOptions options) {
        return start(main, options, ServedOpenDatabase::new);
    }

    /** @param served gives the data routes their view of a database */
    static Server start(OpenDatabase main, ServerOptions options, Function<OpenDatabase, ServedDatabase> served) {
        ApiKeyFile keyFile = new ApiKeyFile(main.directory());
        String given = options.operatorKey();
        ApiKeyFile.Kept key = given != null
                ? new ApiKeyFile.Kept(ApiKey.of(given), null)
                : keyFile.readOrGenerate(new SecureRandom());
        Server server = new Server(main, options, key, served);
        // Saved only once the port is open: a start that fails never shows its key.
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

    private Server(
            OpenDatabase main,
            ServerOptions options,
            ApiKeyFile.Kept key,
            Function<OpenDatabase, ServedDatabase> served) {
        this.generatedApiKey = key.text();
        this.databases = new Databases(main);
        try {
            Features features = new Features(options, databases, key.key(), served, resources::push);
            databases.openListed();
            this.routes = features.routes;
            this.drain = features.drain;
            Dispatcher dispatcher = new Dispatcher(routes, features.filters, databases, options.limits());
            this.endpoint = HttpEndpoint.open(
                    options.host(),
                    options.port(),
                    options.tls().certificates(options.host(), main, options.clock()),
                    options.limits(),
                    dispatcher,
                    features.sockets,
                    features.traffic.upgrades());
        } catch (RuntimeException e) {
            closeFeatures();
            databases.close();
            throw e;
        }
    }

    public Databases databases() {
        return databases;
    }

    /** Every route that this server serves, except the WebSocket. */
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

    /** {@code https} or {@code http}. */
    public String scheme() {
        return endpoint.hasTls() ? "https" : "http";
    }

    @Override
    public @Nullable String generatedApiKey() {
        return generatedApiKey;
    }

    /** Prepares {@link #close} so that no running request loses its response; see {@link Drain#run}. */
    public void drain(Duration delay, Duration timeout) {
        drain.run(delay, timeout);
    }

    /** Lets running statements end, closes the port, and then closes all databases but the main one. */
    @Override
    public synchronized void close() {
        closeFeatures();
        endpoint.close();
        databases.close();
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
