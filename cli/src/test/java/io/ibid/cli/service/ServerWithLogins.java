package io.ibid.cli.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoAuthenticator.LoginResult;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResult;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import picocli.CommandLine;

/**
 * A server in this process with the login options of {@code serve}. It holds a product, and an order of the north and
 * of the south.
 */
final class ServerWithLogins implements AutoCloseable {
    final OpenDatabase database;
    final Server server;
    private final Path folder;

    ServerWithLogins(Path folder, ServerOptions options, List<String> loginOptions) {
        this.folder = folder;
        CommandLine.populateCommand(new LoginOptions(), loginOptions.toArray(String[]::new))
                .configure(options, "demo");
        database = OpenDatabase.open(DatabaseOptions.server(folder.resolve("server/demo"), "demo"));
        server = Server.start(database, options.operatorKey("the key of the operator"));
        database.sync().start(List.of(), List.of());
        execute("INSERT INTO products DOCUMENTS ({'_id': 'tea', 'name': 'tea'})");
        execute("INSERT INTO orders DOCUMENTS ({'_id': {'shop': 'north', 'author': 'ann'}, 'name': 'north'}),"
                + " ({'_id': {'shop': 'south', 'author': 'sam'}, 'name': 'south'})");
    }

    ServerWithLogins(Path folder, List<String> loginOptions) {
        this(folder, new ServerOptions("127.0.0.1", 0), loginOptions);
    }

    String url() {
        return "http://127.0.0.1:" + server.port();
    }

    void execute(String statement) {
        database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE).close();
    }

    boolean hasDevice() {
        try (Execution peers =
                database.execute("SELECT * FROM system:data_sync_info", Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            return !peers.rest().isEmpty();
        }
    }

    /** A device that subscribes to all orders and products, and logs in only when it is told to. */
    Ditto device(String name) {
        Ditto device = DittoFactory.create(new DittoConfig.Builder("demo")
                .serverConnect(url())
                .persistenceDirectory(folder.resolve(name))
                .build());
        device.updateTransportConfig(config -> config.setAllPeerToPeerEnabled(false));
        device.getAuth().setExpirationHandler((unused, left) -> CompletableFuture.completedStage(null));
        device.sync.registerSubscription("SELECT * FROM orders");
        device.sync.registerSubscription("SELECT * FROM products");
        return device;
    }

    static LoginResult tryToLogIn(Ditto device, String token) {
        return device.getAuth().login(token, "sso").toCompletableFuture().join();
    }

    static void logIn(Ditto device, String token) {
        assertThat(tryToLogIn(device, token).exception()).isNull();
        device.sync.start();
    }

    /** The names of a device's products and orders. */
    static List<String> documents(Ditto device) {
        try (DittoQueryResult products = device.store.execute("SELECT name FROM products");
                DittoQueryResult orders = device.store.execute("SELECT name FROM orders ORDER BY name")) {
            return Stream.concat(products.getItems().stream(), orders.getItems().stream())
                    .map(item -> item.getJsonString().replaceAll("\\{\"name\":\"|\"}", ""))
                    .toList();
        }
    }

    @Override
    public void close() {
        server.close();
        database.close();
    }
}
