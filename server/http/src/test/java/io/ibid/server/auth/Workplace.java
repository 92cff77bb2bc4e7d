package io.ibid.server.auth;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoQueryResult;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.server.RealServer;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** A real server that gives all users the same permissions, and devices with the settings that the guide asks for. */
final class Workplace implements AutoCloseable {
    static final String REFUSED =
            "SELECT collection FROM system:undelivered WHERE reason = 'permissionDenied' ORDER BY collection";

    final RealServer server;
    private final FakeProvider provider = new FakeProvider();
    private final List<UserApp> apps = new ArrayList<>();
    private final List<String> collections;
    private final Path folder;

    Workplace(Path folder, String permissions) throws IOException {
        this.folder = folder;
        var readRules = (Value.Struct) field(field(Json.parse(permissions), "read"), "queriesByCollection");
        collections =
                IntStream.range(0, readRules.size()).mapToObj(readRules::name).toList();
        provider.script = request -> new FakeProvider.Reply(
                200,
                "{\"authenticated\": true, \"userID\": %s, \"expirationSeconds\": 86400, \"permissions\": %s}"
                        .formatted(Json.write(field(Json.parse(request.body()), "token")), permissions));
        server = ShopFixture.server(folder, provider);
    }

    private static Value field(Value object, String name) {
        return ((Value.Struct) object).get(name);
    }

    private static List<String> statements(String script) {
        return List.of(script.strip().split(";\n", -1));
    }

    /** Returns the only column of a row as text. */
    private static String column(String row) {
        Value.Struct columns = (Value.Struct) Json.parse(row);
        return columns.size() == 0 ? "" : Json.write(columns.value(0)).replace("\"", "");
    }

    /** Runs statements on the server, and returns their rows. */
    List<String> run(String script) {
        return statements(script).stream()
                .flatMap(statement -> ShopFixture.rows(server, statement).stream())
                .map(Workplace::column)
                .toList();
    }

    /** Returns a new device that has logged in, and subscribes to every collection that has a read rule. */
    UserApp appOf(String user) {
        return appOf(user, ShopFixture.url(server));
    }

    UserApp appOf(String user, String serverUrl) {
        UserApp app = new UserApp(ShopFixture.till(folder.resolve("app" + apps.size()), serverUrl));
        apps.add(app);
        collections.forEach(name -> app.ditto.sync.registerSubscription("SELECT * FROM " + name));
        var auth = app.ditto.getAuth();
        var login = auth.login(user, "shops").toCompletableFuture().join();
        if (login.exception() != null) {
            throw new AssertionError(login.exception());
        }
        auth.setExpirationHandler((unused, left) -> auth.login(user, "shops").thenRun(() -> {}));
        app.goOnline();
        return app;
    }

    @Override
    public void close() {
        apps.forEach(app -> app.ditto.close());
        server.close();
        provider.close();
    }

    /** One user's device. A script runs as one transaction, and a query selects one column. */
    record UserApp(Ditto ditto) {
        void goOffline() {
            ditto.sync.stop();
        }

        void goOnline() {
            ditto.sync.start();
        }

        void write(String script) {
            write(script, Map.of());
        }

        void write(String script, Map<String, ?> arguments) {
            ditto.store.transaction(transaction -> {
                statements(script)
                        .forEach(statement ->
                                transaction.execute(statement, arguments).close());
            });
        }

        void deliver(String script) {
            deliver(script, Map.of());
        }

        /** Writes, and waits until the server has all of this device's work. */
        void deliver(String script, Map<String, ?> arguments) {
            write(script, arguments);
            awaitDelivery();
        }

        void awaitDelivery() {
            await("SELECT [collection, reason] AS work FROM system:undelivered");
        }

        void assertForbidden(String script, Map<String, ?> arguments) {
            assertThatThrownBy(() -> write(script, arguments))
                    .hasMessageContaining("write permissions do not cover it");
        }

        void await(String query, String... expected) {
            Wait.until(() -> rows(query), List.of(expected)::equals);
        }

        List<String> rows(String query) {
            return rows(query, Map.of());
        }

        List<String> rows(String query, Map<String, ?> arguments) {
            try (DittoQueryResult result = ditto.store.execute(query, arguments)) {
                return result.getItems().stream()
                        .map(item -> column(item.getJsonString()))
                        .toList();
            }
        }
    }
}
