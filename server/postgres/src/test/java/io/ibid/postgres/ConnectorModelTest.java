package io.ibid.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.postgres.WriteOracle.Row;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.store.ConnectorThreshold;
import io.ibid.server.feed.Connector;
import io.ibid.server.feed.Connectors;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Mixes random writes of devices that are mostly offline with a backend's writes, migrations and restarts. In the end
 * each row must equal its document, and {@link WriteOracle} must explain each write. A seed fixes the random numbers but
 * not the threads, so repeat a failed one several times: {@code -Dibid.seeds=7..7}. Every third seed has no migrations.
 */
class ConnectorModelTest extends ConnectorFixture {
    private static final int STEPS = 90;

    private final ModelSchema schema = new ModelSchema();
    private final WriteOracle oracle = new WriteOracle();
    private final List<ModelDevice> devices = new ArrayList<>();
    private boolean isConnectorRunning = true;

    static LongStream seeds() {
        String[] range = System.getProperty("ibid.seeds", Boolean.getBoolean("ibid.long") ? "1..60" : "1..3")
                .split("\\.\\.", -1);
        return LongStream.rangeClosed(Long.parseLong(range[0]), Long.parseLong(range[1]));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void every_write_arrives_or_loses_to_a_later_one_or_is_listed(long seed) throws Exception {
        Tuning tuning = Tuning.production().with(ConnectorThreshold.CONNECTOR_HEARTBEAT_MS, 300);
        try (Tuning.Scope scope = tuning.install()) {
            // The first numbers of a Random hardly depend on a small seed.
            run(new Random(seed * 0x9E3779B97F4A7C15L), seed % 3 != 0);
            finish();
        } catch (Exception | AssertionError e) {
            throw new AssertionError(
                    "Seed " + seed + " fails: " + e.getMessage() + "\nIts steps:\n" + oracle.steps() + "\nWaiting: "
                            + rejections("waiting"),
                    e);
        } finally {
            devices.forEach(ModelDevice::close);
            startConnector();
        }
    }

    private void run(Random random, boolean migrates) throws Exception {
        sql(ModelSchema.SQL);
        oracle.onIncrement(new Row("stock", ModelSchema.AMPLE), 100_000);
        oracle.onIncrement(new Row("stock", 2), 10);
        connect(ModelSchema.TABLES.toArray(String[]::new));
        database.sync().start(List.of("127.0.0.1:0"), List.of());
        for (int number = 2 + random.nextInt(2); number > 0; number--) {
            devices.add(new ModelDevice(number, random, schema, oracle, database));
            devices.getLast().sync(false);
        }
        ModelBackend backend = new ModelBackend(this, random, schema, oracle);
        for (int step = 0; step < STEPS; step++) {
            ModelDevice device = ModelSchema.pick(random, devices);
            int kind = random.nextInt(100);
            if (kind < 66) {
                oracle.onHistory(Integer.parseInt(
                        sql("SELECT max(position) FROM history").getFirst()));
                device.write();
            } else if (kind < 78) {
                device.sync(random.nextInt(4) == 0);
            } else if (kind < 88 || (kind < 93 && !migrates)) {
                backend.write();
            } else if (kind < 93) {
                backend.migrate();
                oracle.onMigration();
            } else if (kind < 96) {
                catchUp();
            } else if (isConnectorRunning) {
                oracle.onStep("the connector stops");
                connectors.close();
                isConnectorRunning = false;
            } else {
                startConnector();
            }
        }
    }

    private void startConnector() {
        if (!isConnectorRunning) {
            oracle.onStep("the connector starts");
            connectors = new Connectors(database, () -> allowed);
            isConnectorRunning = true;
        }
    }

    /** Waits until the connector has done what it can. Only a document with a waiting write may then differ from its row. */
    private void catchUp() throws SQLException {
        startConnector();
        int mark = schema.fresh();
        sql("UPDATE marks SET n = " + mark);
        awaitDocuments("SELECT n FROM marks", "{'n':" + mark + "}");
        awaitConfirmation();
        waiting().untilValue(this::differences, List::isEmpty);
        awaitState(Connector.State.STREAMING);
        oracle.onStep("the connector has caught up");
        oracle.onCaughtUp();
    }

    private void finish() throws Exception {
        devices.forEach(device -> device.sync(true));
        catchUp();
        waiting().untilValue(() -> oracle.missingItems(rows().keySet()), List::isEmpty);
        oracle.onStep("the operator gives up the waiting writes");
        waiting().untilTrue(() -> {
            connectors.unapplied("shop").giveUp(null);
            return connectors.show("shop").waiting().writes() == 0;
        });
        catchUp();

        assertThat(rejections("waiting")).isEmpty();
        assertThat(oracle.violations(new WriteOracle.Outcome(rows(), history(), rejections("rejected")), schema.shelf))
                .isEmpty();
        for (ModelDevice device : devices) {
            for (String table : ModelSchema.TABLES) {
                waiting()
                        .untilValue(
                                () -> device.documents(table), dql("SELECT * FROM " + table + " ORDER BY _id")::equals);
            }
        }
    }

    private List<String> differences() throws SQLException {
        Map<Row, Value.Struct> rows = rows();
        Set<Row> waiting = rejections("waiting").keySet();
        List<String> found = new ArrayList<>();
        for (String table : ModelSchema.TABLES) {
            for (Value.Struct document : ModelDevice.query(database, "SELECT * FROM " + table)) {
                Row key = new Row(table, integer(document.get("_id")));
                Value.Struct row = rows.remove(key);
                if (!waiting.contains(key) && (row == null || !hasFields(document, row))) {
                    found.add(key + " has the row " + row + " and the document " + document);
                }
            }
        }
        rows.keySet().removeAll(waiting);
        rows.forEach((key, row) -> found.add(key + " has the row " + row + " and no document"));
        return found;
    }

    private static boolean hasFields(Value.Struct document, Value.Struct row) {
        return ColumnValues.names(row).stream()
                .allMatch(name -> name.equals("id") || row.get(name).equals(ColumnValues.orNull(document.get(name))));
    }

    private Map<Row, Value.Struct> rows() throws SQLException {
        Map<Row, Value.Struct> rows = new HashMap<>();
        for (String table : ModelSchema.TABLES) {
            for (Value.Struct row : select(table + " t")) {
                rows.put(new Row(table, integer(row.get("id"))), row);
            }
        }
        return rows;
    }

    private Map<Row, List<WriteOracle.Version>> history() throws SQLException {
        return select("history t ORDER BY position").stream()
                .collect(Collectors.groupingBy(
                        ConnectorModelTest::rowOf,
                        Collectors.mapping(
                                entry -> new WriteOracle.Version(
                                        integer(entry.get("position")), (Value.Struct) entry.get("fields")),
                                Collectors.toList())));
    }

    private Map<Row, List<Value.Struct>> rejections(String state) {
        return ModelDevice.query(database, "SELECT * FROM connector_rejections WHERE state = '" + state + "'").stream()
                .collect(Collectors.groupingBy(rejection -> rowOf((Value.Struct) rejection.get("_id"))));
    }

    private List<Value.Struct> select(String from) throws SQLException {
        return sql("SELECT to_jsonb(t) FROM " + from).stream()
                .map(json -> (Value.Struct) Json.parse(json))
                .toList();
    }

    private static Row rowOf(Value.Struct fields) {
        return new Row(((Value.Text) fields.get("collection")).value(), integer(fields.get("id")));
    }

    private static int integer(Value value) {
        return (int) ((Value.Int) value).value();
    }
}
