package io.ibid.bench.server;

import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import io.ibid.server.auth.IdentityProvider;
import io.ibid.server.tls.TlsChoice;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** An Ibid server on a free loopback port, with its database on disk. */
public final class BenchServer implements AutoCloseable {
    public static final String HOST = "127.0.0.1";
    public static final String DATABASE = "bench";
    static final String EXECUTE_PATH = "/api/v5/store/execute";

    /** Both the API key and the development token. */
    public static final String SECRET = "a-secret-of-the-benchmark";

    private final OpenDatabase database;
    private final Server server;

    BenchServer(Path folder, TlsChoice tls, IdentityProvider... providers) {
        this(
                DatabaseOptions.server(folder, DATABASE),
                options -> options.providers(List.of(providers)).tls(tls));
    }

    BenchServer(DatabaseOptions main, Consumer<ServerOptions> configure) {
        ServerOptions options = new ServerOptions(HOST, 0)
                .operatorKey(SECRET)
                .developmentToken(SECRET)
                .tls(new TlsChoice.LoopbackOnly());
        configure.accept(options);
        database = OpenDatabase.open(main);
        try {
            server = Server.start(database, options);
        } catch (RuntimeException e) {
            database.close();
            throw e;
        }
    }

    /** Starts a server without TLS, and starts its sync. */
    public static BenchServer forBrowsers(Path folder) {
        BenchServer started = new BenchServer(folder, new TlsChoice.LoopbackOnly());
        started.database.sync().start(List.of(), List.of());
        return started;
    }

    /** As {@link #forBrowsers}, with logins through this provider. */
    public static BenchServer forDevices(Path folder, IdentityProvider provider) {
        BenchServer started = new BenchServer(folder, new TlsChoice.LoopbackOnly(), provider);
        started.setSyncing(true);
        return started;
    }

    public void setSyncing(boolean isSyncing) {
        if (isSyncing) {
            database.sync().start(List.of(), List.of());
        } else {
            database.sync().stop();
        }
    }

    OpenDatabase database() {
        return database;
    }

    public int port() {
        return server.port();
    }

    public void insertOrders(List<? extends Value> orders) {
        Value.Struct arguments = Value.Struct.builder()
                .put("orders", new Value.Array(List.<Value>copyOf(orders)))
                .build();
        database.execute("INSERT INTO orders DOCUMENTS (:orders)", arguments, ExecuteOptions.FLEXIBLE)
                .close();
    }

    /** Runs a {@code SELECT COUNT(*)} with this FROM clause. */
    public long count(String from) {
        return count(database, from);
    }

    static long count(OpenDatabase database, String from) {
        try (var rows =
                database.execute("SELECT COUNT(*) AS n FROM " + from, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            var row = rows.next();
            return row != null && row.value().get("n") instanceof Value.Int count ? count.value() : 0;
        }
    }

    @Override
    public void close() {
        server.close();
        database.close();
    }
}
