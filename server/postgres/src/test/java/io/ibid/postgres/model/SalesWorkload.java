package io.ibid.postgres.model;

import io.ibid.core.value.Value;
import io.ibid.postgres.model.WriteOracle.Row;
import io.ibid.postgres.model.WriteOracle.Validity;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The manual's log, whose trigger sells from a read-only table. Each entry sells once, and in the order of its device. */
final class SalesWorkload implements ModelWorkload {
    static final String SQL = """
            CREATE TABLE shelves (id int PRIMARY KEY, units int NOT NULL CHECK (units >= 0));
            CREATE TABLE sales (id int PRIMARY KEY, source int NOT NULL REFERENCES shelves, label text);
            CREATE FUNCTION sell() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                UPDATE public.shelves SET units = units - 1 WHERE id = NEW.source;
                RETURN NEW;
            END $$;
            CREATE TRIGGER sell AFTER INSERT ON sales FOR EACH ROW EXECUTE FUNCTION sell();
            """;

    static final String ROWS =
            "INSERT INTO shelves VALUES (1, 1000), (2, 1); INSERT INTO sales VALUES (1, 1, 'first');";

    private static final int SCARCE = 2;

    private final ModelWorld world;

    /** By the number of a device, its entries in their order. */
    private final Map<Integer, List<Row>> entries = new TreeMap<>();

    SalesWorkload(ModelWorld world) {
        this.world = world;
    }

    @Override
    public void writeOn(ModelDevice device) {
        ModelSchema schema = world.schema();
        // The ids fall, so that their order is not the log's.
        Row sale = new Row("sales", (device.number() + 1) * ModelSchema.IDS_PER_OWNER - schema.fresh());
        int source = world.oneIn(3) ? SCARCE : ModelSchema.AMPLE;
        device.insert(
                sale,
                source == SCARCE ? Validity.DEPENDS : Validity.VALID,
                Map.of(schema.source, Value.of(source), schema.label, schema.freshText()));
        entries.computeIfAbsent(device.number(), number -> new ArrayList<>()).add(sale);
    }

    @Override
    public void writeInBackend() throws SQLException {
        world.transact("UPDATE shelves SET units = units + 1 WHERE id = " + SCARCE, ids -> {});
    }

    @Override
    public List<String> harm(ModelOutcome outcome) {
        List<String> found = new ArrayList<>();
        outcome.history().forEach((row, versions) -> {
            if (row.table().equals("sales") && versions.size() > 1) {
                found.add(row + " has sold " + versions.size() + " times");
            }
        });
        for (List<Row> ofDevice : entries.values()) {
            List<Row> applied = ofDevice.stream()
                    .filter(row -> !outcome.versionsOf(row).isEmpty()
                            && !world.oracle().isRetried(row))
                    .toList();
            List<Row> byArrival = applied.stream()
                    .sorted(Comparator.comparingLong(
                            row -> outcome.versionsOf(row).getFirst().position()))
                    .toList();
            if (!applied.equals(byArrival)) {
                found.add("the log's entries " + applied + " have arrived as " + byArrival);
            }
        }
        return found;
    }
}
