package io.ibid.bench.links;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.StoreVariant;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The transfer of a backlog between a device and its server, over a WebSocket through a {@link ShapingRelay}. The two
 * have synced before, so this is not a first backfill. Logins cross the relay too.
 */
record Transfer(Backlog backlog, Direction direction, Shape link, Duration loginLifetime) {
    private static final String DATABASE = "links";
    private static final Shape FAST = Shape.steady(10_000_000);
    private static final long POLL_MS = 50;

    enum Direction {
        UP,
        DOWN
    }

    /**
     * The cost from the start of sync until the receiver shows all documents. Both values are infinite if it never
     * does.
     */
    record Cost(double bytes, double seconds) {}

    Cost measure(Path folder, Duration limit) throws IOException, InterruptedException {
        try (LoginWebhook webhook = new LoginWebhook(loginLifetime);
                OpenDatabase server = OpenDatabase.open(DatabaseOptions.server(folder.resolve("server"), DATABASE));
                Server http =
                        Server.start(server, new ServerOptions("127.0.0.1", 0).providers(List.of(webhook.provider())));
                ShapingRelay relay = new ShapingRelay(http.port(), FAST);
                OpenDatabase device = OpenDatabase.open(
                        StoreVariant.ROCKSDB.chosenIn(DatabaseOptions.peer(folder.resolve("device"), DATABASE)))) {
            String url = "http://127.0.0.1:" + relay.port();
            server.sync().start(List.of(), List.of());
            device.sync().logins().use(ServerAddress.parse(url), LoginWebhook.PROVIDER, "token");
            device.subscribe("SELECT * FROM c", Value.Struct.EMPTY, StatementOptions.FLEXIBLE);
            syncOnce(device, server, url, limit);

            OpenDatabase sender = direction == Direction.UP ? device : server;
            OpenDatabase receiver = direction == Direction.UP ? server : device;
            for (int commit = 0; commit < backlog.commits(); commit++) {
                insert(sender, backlog.commit(commit));
            }
            long bytesBefore = relay.bytes();
            long startNs = System.nanoTime();
            relay.reshape(link);
            device.sync().start(List.of(), List.of(url));
            if (!await(() -> count(receiver) == count(sender), limit)) {
                return new Cost(Double.POSITIVE_INFINITY, Double.POSITIVE_INFINITY);
            }
            Cost cost = new Cost((double) (relay.bytes() - bytesBefore), (System.nanoTime() - startNs) / 1e9);
            if (!documents(receiver).equals(documents(sender))) {
                throw new BenchmarkFailure("the documents have arrived changed: " + this);
            }
            return cost;
        }
    }

    private static void syncOnce(OpenDatabase device, OpenDatabase server, String url, Duration limit)
            throws InterruptedException {
        insert(
                device,
                List.of(Value.Struct.builder().put("_id", Value.of("device")).build()));
        insert(
                server,
                List.of(Value.Struct.builder().put("_id", Value.of("server")).build()));
        device.sync().start(List.of(), List.of(url));
        if (!await(() -> count(device) == 2 && count(server) == 2, limit)) {
            throw new BenchmarkFailure("the device has not synced with its server over a fast link");
        }
        device.sync().stop();
    }

    private static void insert(OpenDatabase database, List<Value> documents) {
        Value.Struct arguments = Value.Struct.builder()
                .put("documents", new Value.Array(documents))
                .build();
        database.execute("INSERT INTO c DOCUMENTS (:documents)", arguments, ExecuteOptions.FLEXIBLE)
                .close();
    }

    private static long count(OpenDatabase database) {
        return ((Value.Int)
                        rows(database, "SELECT COUNT(*) AS n FROM c").getFirst().get("n"))
                .value();
    }

    private static List<Value.Struct> documents(OpenDatabase database) {
        return rows(database, "SELECT * FROM c ORDER BY _id");
    }

    private static List<Value.Struct> rows(OpenDatabase database, String query) {
        try (Execution execution = database.execute(query, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            return execution.rest().stream().map(row -> row.value()).toList();
        }
    }

    private static boolean await(BooleanSupplier condition, Duration limit) throws InterruptedException {
        long endNs = System.nanoTime() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - endNs > 0) {
                return false;
            }
            Thread.sleep(POLL_MS);
        }
        return true;
    }
}
