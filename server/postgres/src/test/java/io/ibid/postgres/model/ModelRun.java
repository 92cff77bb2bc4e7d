package io.ibid.postgres.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.postgres.model.WriteOracle.Row;
import io.ibid.postgres.session.ConnectorTask;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One seed of {@link ConnectorModelTest}. It chooses each step, and runs it on the calling thread. */
final class ModelRun implements AutoCloseable {
    private static final int STEPS = 200;

    /** Exceeds the longest pause between two attempts of a waiting write. */
    private static final long RETRY_PAUSE_MS = 200_000;

    private static final int RETRY_ROUNDS_MAX = 20;

    private final ModelWorld world;
    private final WriteOracle oracle;
    private final List<ModelEvent> events;
    private final ModelStore server;
    private final RejectionOracle rejections;
    private final ModelConnector connector;
    private final ModelOperator operator;
    private final ModelBackend backend;
    private final ModelWorkload products;
    private final ModelWorkload invoices;
    private final List<ModelWorkload> workloads;
    private final List<ModelDevice> devices = new ArrayList<>();

    ModelRun(ModelWorld world, List<ModelEvent> events, Path folder) throws Exception {
        this.world = world;
        this.oracle = world.oracle();
        this.events = events;
        world.postgres().sql(ModelSchema.script());
        oracle.onIncrement(new Row("stock", ModelSchema.AMPLE), 100_000);
        oracle.onIncrement(new Row("stock", 2), 10);
        server = new ModelStore(world, DatabaseOptions.server(folder.resolve("server"), "demo"));
        rejections = new RejectionOracle(world, server);
        connector = new ModelConnector(world, server, rejections);
        operator = new ModelOperator(world, server, connector, rejections);
        backend = new ModelBackend(world);
        products = new ProductWorkload(world);
        invoices = new InvoiceWorkload(world, events.contains(ModelEvent.COLLISION));
        workloads = List.of(products, new SalesWorkload(world), invoices, new OfficeWorkload(world));
        for (int number = 2 + world.random().nextInt(2); number > 0; number--) {
            ModelStore store = new ModelStore(world, DatabaseOptions.peer(folder.resolve("device" + number), "demo"));
            devices.add(new ModelDevice(number, world, store, server));
        }
    }

    /** Returns the trace: the steps with their results, and in the end the rows and the version of each document. */
    String run() throws SQLException, InterruptedException {
        catchUp();
        devices.forEach(device -> device.sync(false));
        operator.backUp();
        for (int step = 0; step < STEPS; step++) {
            if (world.random().nextInt(STEPS) < 2 * events.size()) {
                cause(world.pick(events));
            }
            work(world.oneIn(5) ? products : world.pick(workloads));
        }
        finish();
        if (events.contains(ModelEvent.RETRY)) {
            operator.retryAll();
            finish();
        }
        return String.join(
                "\n", oracle.steps(), world.postgres().rows().toString(), String.join("\n", server.versions()));
    }

    /** Takes one step of the daily work. */
    private void work(ModelWorkload workload) throws SQLException, InterruptedException {
        world.clock().advance(world.random().nextInt(200));
        oracle.onHistory(world.postgres().historyPosition());
        ModelDevice device = world.pick(devices);
        int kind = world.random().nextInt(100);
        if (kind < 29) {
            device.write();
        } else if (kind < 52) {
            workload.writeOn(device);
        } else if (kind < 61) {
            device.sync(world.oneIn(4));
        } else if (kind < 66) {
            backend.write();
        } else if (kind < 74) {
            workload.writeInBackend();
        } else if (kind < 96) {
            stepConnector();
        } else if (kind < 98) {
            catchUp();
        } else if (world.oneIn(4)) {
            device.restart();
        } else {
            operator.restart();
        }
        devices.forEach(ModelDevice::exchangeIfOnline);
    }

    private void stepConnector() throws SQLException, InterruptedException {
        ConnectorTask.Kind kind = world.pick(
                world.oneIn(3)
                        ? List.of(ConnectorTask.Kind.values())
                        : List.of(ConnectorTask.Kind.PULL, ConnectorTask.Kind.PUSH));
        operator.resyncIfHalted();
        oracle.onStep("connector: " + kind);
        connector.step(kind);
    }

    private void cause(ModelEvent event) throws SQLException, InterruptedException {
        switch (event) {
            case COLLISION -> {
                invoices.writeOn(world.pick(devices));
                invoices.writeInBackend();
            }
            case MIGRATION -> migrate();
            case RETRY -> {
                if (world.oneIn(2)) {
                    operator.retryAll();
                } else {
                    devices.forEach(ModelDevice::requestRetry);
                }
            }
            case UNDO -> makeMistakeAndUndo();
            case COMPOSITE_KEY -> episodes().insertWithCompositeKeys();
            case UPSERT_BESIDE_DELETION -> episodes().upsertBesideDeletion();
            case TABLE_RESTORE -> {
                operator.dropSnapshot();
                episodes().restoreOneTable();
            }
            case EVICTION -> {
                operator.evict(world.oneIn(2) ? "products" : world.pick(ModelSchema.TABLES));
                world.pick(devices).evict(world.pick(List.of("products", "sales", "lines")));
            }
            case RESYNC -> {
                if (world.oneIn(2)) {
                    operator.loseSlot();
                } else {
                    operator.resync(false);
                }
            }
            case RESYNC_KEEPING_IBID -> operator.resync(true);
            case RESTORE -> {
                if (world.oneIn(2)) {
                    operator.backUp();
                    workBriefly();
                }
                operator.restore();
            }
            case ROLLBACK -> {
                operator.snapshotOrRollBack();
                if (world.oneIn(2)) {
                    products.writeInBackend();
                    oracle.onStep("connector: PULL");
                    connector.step(ConnectorTask.Kind.PULL);
                    operator.snapshotOrRollBack();
                }
            }
        }
    }

    private ModelEpisodes episodes() {
        return new ModelEpisodes(world, server, devices, writers -> {
            for (int steps = world.random().nextInt(4); steps > 0; steps--) {
                work(products);
            }
            writers.forEach(device -> device.sync(false));
            catchUp();
        });
    }

    private void migrate() throws SQLException, InterruptedException {
        for (int count = 1 + world.random().nextInt(3); count > 0; count--) {
            backend.migrate();
            operator.allowAddedColumns();
            oracle.onMigration();
            operator.dropSnapshot();
            work(products);
        }
    }

    private void makeMistakeAndUndo() throws SQLException, InterruptedException {
        catchUp();
        ModelMistake mistake = new ModelMistake(world, server, connector);
        workBriefly();
        if (world.oneIn(2)) {
            ModelDevice device = world.pick(devices);
            products.writeOn(device);
            device.sync(false);
            catchUp();
        }
        mistake.undo();
        workBriefly();
        catchUp();
        requireNone(mistake.violations(rejections.outcome()));
    }

    private void workBriefly() throws SQLException, InterruptedException {
        for (int steps = world.random().nextInt(20); steps > 0; steps--) {
            work(products);
        }
    }

    private void catchUp() throws SQLException, InterruptedException {
        operator.catchUp();
        // A write behind another one is not listed, and waits for its next attempt.
        for (int round = 0;
                round < RETRY_ROUNDS_MAX
                        && waitingWrites() > 0
                        && !differences(world.postgres().rows()).isEmpty();
                round++) {
            world.clock().advance(RETRY_PAUSE_MS);
            operator.catchUp();
        }
        ModelOutcome outcome = rejections.outcome();
        requireNone(differences(outcome.rows()));
        workloads.forEach(workload -> requireNone(workload.harm(outcome)));
    }

    /** Lets everything arrive that can, ends the other waits, and requires an explanation for each write. */
    private void finish() throws SQLException, InterruptedException {
        devices.forEach(device -> device.sync(true));
        settle();
        assertThat(oracle.missingItems(world.postgres().rows().keySet()))
                .as("valid items without a row")
                .isEmpty();
        for (int round = 0; waitingWrites() > 0 && round < RETRY_ROUNDS_MAX; round++) {
            operator.giveUp();
            settle();
        }
        assertThat(waitingWrites()).as("waiting writes").isZero();
        assertThat(waitingRows()).as("rows that are listed as waiting").isEmpty();

        ModelOutcome outcome = rejections.outcome();
        requireNone(oracle.violations(outcome, world.schema().shelf));
        workloads.forEach(workload -> requireNone(workload.losses(outcome)));
        Map<Row, Value.Struct> documents = documentsOf(server);
        for (ModelDevice device : devices) {
            Map<Row, Value.Struct> own = documentsOf(device.store());
            own.keySet().removeIf(row -> oracle.wasEvicted(row) && !documents.containsKey(row));
            assertThat(own)
                    .as("the documents of device %d", device.number())
                    .containsExactlyInAnyOrderEntriesOf(documents);
        }
    }

    /** Lets time pass until a further attempt of the waiting writes changes nothing. */
    private void settle() throws SQLException, InterruptedException {
        List<Object> last = List.of();
        for (int round = 0; ; round++) {
            assertThat(round).as("the rounds until the connector is quiet").isLessThan(RETRY_ROUNDS_MAX);
            catchUp();
            devices.forEach(ModelDevice::exchangeIfOnline);
            List<Object> state = List.of(waitingWrites(), documentsOf(server), rejections.rejections());
            if (state.equals(last)) {
                return;
            }
            last = state;
            world.clock().advance(RETRY_PAUSE_MS);
        }
    }

    private long waitingWrites() {
        return connector.status().waiting().writes();
    }

    private List<Row> waitingRows() {
        return server
                .query("SELECT _id FROM connector_rejections WHERE state = 'waiting' AND " + ModelEpisodes.ELSEWHERE)
                .stream()
                .map(listing -> Row.of(listing.get("_id")))
                .toList();
    }

    /** Only a document with a waiting write may differ from its row, and only an evicted one may be absent. */
    private List<String> differences(Map<Row, Value.Struct> rows) {
        Map<Row, Value.Struct> documents = documentsOf(server);
        Set<Row> keys = new TreeSet<>(rows.keySet());
        keys.removeIf(oracle::wasEvicted);
        keys.addAll(documents.keySet());
        waitingRows().forEach(keys::remove);
        return keys.stream()
                .filter(key -> !isEqual(documents.get(key), rows.get(key)))
                .map(key -> key + " has the row " + describe(rows.get(key)) + " and the document "
                        + describe(documents.get(key)))
                .toList();
    }

    private static boolean isEqual(Value.@Nullable Struct document, Value.@Nullable Struct row) {
        return document != null
                && row != null
                && IntStream.range(0, row.size()).allMatch(i -> {
                    Value field = document.get(row.name(i));
                    return switch (row.name(i)) {
                        case "id", "iban" -> field instanceof Value.Missing;
                        default -> row.value(i).equals(field instanceof Value.Missing ? Value.NULL : field);
                    };
                });
    }

    private static String describe(Value.@Nullable Struct fields) {
        return fields == null ? "none" : Json.write(fields);
    }

    private static Map<Row, Value.Struct> documentsOf(ModelStore store) {
        Map<Row, Value.Struct> documents = new TreeMap<>();
        for (String table : ModelSchema.TABLES) {
            store.documents(table).forEach(document -> documents.put(Row.of(table, document), document));
        }
        return documents;
    }

    static void requireNone(List<String> violations) {
        if (!violations.isEmpty()) {
            throw new AssertionError(String.join("\n", violations));
        }
    }

    @Override
    public void close() {
        connector.close();
        devices.forEach(ModelDevice::close);
        server.close();
    }
}
