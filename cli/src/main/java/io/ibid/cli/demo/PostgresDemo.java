package io.ibid.cli.demo;

import io.ibid.cli.client.ApiClient;
import io.ibid.cli.terminal.Installation;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.postgres.table.SetupSql;
import io.ibid.server.ServerOptions;
import io.ibid.server.feed.Connector;
import io.ibid.testbed.ClusterFailure;
import io.ibid.testbed.LocalPostgres;
import io.ibid.transfer.message.CommandFailure;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects a till to tables of PostgreSQL through a server, and shows both directions and a rejection. A step fails
 * with a message if its result is not the expected one.
 */
final class PostgresDemo implements AutoCloseable {
    private static final String DATABASE = "postgres";
    private static final String CONNECTOR = "shop";
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private static final String TABLES = """
        CREATE TABLE stock (item text PRIMARY KEY, shelf integer NOT NULL);
        CREATE TABLE orders (id text PRIMARY KEY, item text REFERENCES stock, price integer CHECK (price >= 0));
        INSERT INTO stock VALUES ('tea', 10);
        """;

    private final Path directory;
    private final PrintWriter out;
    private final String apiKey = DemoServer.newApiKey();

    /** Ends what has been started, the newest first. */
    private final Deque<Runnable> cleanups = new ArrayDeque<>();

    private boolean isClosed;

    /** The running parts. The till reaches the server through the cable. */
    private record Shop(LocalPostgres postgres, Member server, Cable cable, Member till) {}

    private PostgresDemo(Path directory, PrintWriter out) {
        this.directory = directory;
        this.out = out;
        cleanups.push(() -> FileTree.discard(directory));
    }

    /**
     * Runs the demo in a directory, which is deleted afterwards.
     *
     * @param stay called at the end while all processes still run; null to end them immediately
     */
    static void run(Path directory, ServerOptions http, PrintWriter out, @Nullable Runnable stay)
            throws InterruptedException {
        try (PostgresDemo demo = new PostgresDemo(directory, out)) {
            Runtime.getRuntime().addShutdownHook(new Thread(demo::close));
            Shop shop = demo.start(http);
            demo.connect(shop);
            demo.writeOnBothSides(shop);
            demo.countOffline(shop);
            demo.breakConstraint(shop);
            if (stay != null) {
                demo.invite(shop);
                stay.run();
            }
        } catch (ClusterFailure e) {
            throw CommandFailure.failure(String.valueOf(e.getMessage()));
        }
    }

    private Shop start(ServerOptions http) {
        LocalPostgres postgres = own(LocalPostgres::create, LocalPostgres::close);
        print("PostgreSQL runs in a temporary folder. Starting a server and a till …");
        Path data = directory.resolve(DemoServer.NAME);
        Member server = own(
                () -> new Member(
                        DemoServer.NAME,
                        DemoServer.start(data, http.operatorKey(apiKey).developmentToken(apiKey), "{}"),
                        apiKey),
                Member::close);
        Cable cable = own(() -> new Cable("till ── server", server.peerAddress()), Cable::close);
        return new Shop(postgres, server, cable, own(() -> startTill(cable), Member::close));
    }

    private Member startTill(Cable cable) {
        List<String> arguments = List.of(
                "peer",
                "--data=" + directory.resolve("till"),
                "--device-name=till",
                "--listen=127.0.0.1:0",
                "--connect=" + cable.address(),
                "--http=127.0.0.1:0",
                "--api-key=" + apiKey,
                "--dev-token=" + apiKey,
                "--subscribe=SELECT * FROM stock",
                "--subscribe=SELECT * FROM orders",
                "--subscribe=SELECT * FROM " + Connector.REJECTIONS);
        return new Member("till", PeerProcess.start("till", directory.resolve("till.log"), arguments), apiKey);
    }

    private void connect(Shop shop) throws InterruptedException {
        print("\nThe company has two tables. A connector makes them collections:");
        TABLES.lines().forEach(statement -> inPostgres(shop, statement));
        List<String> tables = List.of("stock", "orders");
        shop.postgres.sql(DATABASE, SetupSql.of(CONNECTOR, LocalPostgres.USER, tables, List.of()));
        show("server", "connectors create shop --table stock --table orders --counter stock.shelf …");
        Value.Struct request = Value.Struct.builder()
                .put("name", Value.of(CONNECTOR))
                .put("postgres", Value.of(shop.postgres.url(DATABASE)))
                .put("password", Value.of(shop.postgres.password()))
                .put(
                        "tables",
                        new Value.Array(tables.stream().<Value>map(Value::of).toList()))
                .put("counters", new Value.Array(List.of(Value.of("stock.shelf"))))
                .build();
        try (ApiClient api = new ApiClient(shop.server.url(), null, apiKey)) {
            api.call("POST", "connectors", request);
        }
        awaitAtTill(shop, "SELECT _id, shelf FROM stock", "{\"_id\":\"tea\",\"shelf\":10}");
    }

    private void writeOnBothSides(Shop shop) throws InterruptedException {
        print("\nFrom the till to PostgreSQL:");
        atTill(shop, "INSERT INTO orders DOCUMENTS ({'_id': 'o1', 'item': 'tea', 'price': 4})");
        awaitInPostgres(shop, "SELECT * FROM orders", "o1|tea|4");
        print("\nFrom PostgreSQL to the till:");
        inPostgres(shop, "UPDATE orders SET price = 5");
        awaitAtTill(shop, "SELECT _id, price FROM orders", "{\"_id\":\"o1\",\"price\":5}");
    }

    private void countOffline(Shop shop) throws InterruptedException {
        print("\nThe till is offline, and both sides sell from the same 10:");
        shop.cable.cut();
        atTill(shop, "UPDATE stock APPLY shelf INCREMENT BY -1");
        inPostgres(shop, "UPDATE stock SET shelf = shelf - 2");
        print("The link is back, and both sales count:");
        shop.cable.reconnect();
        awaitInPostgres(shop, "SELECT shelf FROM stock", "7");
        awaitAtTill(shop, "SELECT shelf FROM stock", "{\"shelf\":7}");
    }

    private void breakConstraint(Shop shop) throws InterruptedException {
        print("\nPostgreSQL rejects a change. It is undone on the till, whose app can show why:");
        atTill(shop, "UPDATE orders SET price = -1");
        awaitAtTill(shop, "SELECT price FROM orders", "{\"price\":5}");
        awaitAtTill(
                shop,
                "SELECT `values`.price, `constraint` FROM " + Connector.REJECTIONS,
                "{\"constraint\":\"orders_price_check\",\"price\":-1}");
        awaitInPostgres(shop, "SELECT * FROM orders", "o1|tea|5");
        print("\nPostgreSQL and the till agree.");
    }

    private void invite(Shop shop) {
        String program = "  " + Installation.CURRENT.program();
        String access = " --api-key " + apiKey;
        print("\nready http=" + shop.server.url() + " peer=" + shop.server.peerAddress() + " database="
                + DemoServer.DATABASE);
        print("Try (Ctrl-C ends the demo):");
        print("  PGPASSWORD=" + shop.postgres.password() + " psql " + shop.postgres.url(DATABASE)
                + " -c \"UPDATE orders SET price = 6\"");
        print(program + " dql --url " + shop.till.url() + access + " \"SELECT * FROM orders\"");
        print(program + " dql --url " + shop.till.url() + access + " \"UPDATE orders SET item = 'coffee'\"");
        print(program + " connectors show " + CONNECTOR + " --url " + shop.server.url() + access);
        print("\nOpen the console, with the connector's state, lag and rejections:");
        print("  " + shop.server.url() + "/#key=" + apiKey + "&view=/admin/connectors");
    }

    private void inPostgres(Shop shop, String statement) {
        show("postgres", statement);
        shop.postgres.sql(DATABASE, statement);
    }

    private void atTill(Shop shop, String statement) {
        show("till", statement);
        shop.till.execute(statement);
    }

    private void awaitInPostgres(Shop shop, String query, String expected) throws InterruptedException {
        await("postgres", query, expected, () -> String.join("\n", shop.postgres.sql(DATABASE, query)));
    }

    private void awaitAtTill(Shop shop, String query, String expected) throws InterruptedException {
        await("till", query, expected, () -> {
            Value.Struct row = shop.till.row(query, Value.Struct.EMPTY);
            return row == null ? "no row" : Json.write(row);
        });
    }

    private void await(String side, String query, String expected, Supplier<String> reader)
            throws InterruptedException {
        show(side, query);
        long deadlineNs = System.nanoTime() + PATIENCE.toNanos();
        String found = reader.get();
        while (!found.equals(expected)) {
            if (System.nanoTime() - deadlineNs > 0) {
                throw CommandFailure.failure(
                        side + " has " + found + " after " + PATIENCE.toSeconds() + " s, but should have " + expected);
            }
            Thread.sleep(POLL_INTERVAL);
            found = reader.get();
        }
        show("", "→ " + found);
    }

    private void show(String side, String text) {
        print("  %-9s %s".formatted(side, text));
    }

    private void print(String text) {
        text.lines().forEach(out::println);
        out.flush();
    }

    /** Starts a part, which {@link #close} will end. Nothing starts after Ctrl-C, since it would outlive the demo. */
    private synchronized <T> T own(Supplier<T> start, Consumer<T> end) {
        if (isClosed) {
            throw CommandFailure.failure("the demo was stopped");
        }
        T part = start.get();
        cleanups.push(() -> end.accept(part));
        return part;
    }

    /** Ends all processes and deletes their files. Idempotent, and any thread may call it. */
    @Override
    public synchronized void close() {
        isClosed = true;
        while (!cleanups.isEmpty()) {
            cleanups.pop().run();
        }
    }
}
