package io.ibid.postgres.model;

import static io.ibid.postgres.model.ModelSchema.LASTING_LIST;

import io.ibid.postgres.model.WriteOracle.Row;
import java.sql.SQLException;
import java.util.List;
import java.util.Random;

/** The application of {@link ConnectorModelTest} that writes to PostgreSQL's shared rows, and migrates the tables. */
final class ModelBackend {
    private final ModelWorld world;
    private final Random random;
    private final ModelSchema schema;
    private final WriteOracle oracle;

    ModelBackend(ModelWorld world) {
        this.world = world;
        this.random = world.random();
        this.schema = world.schema();
        this.oracle = world.oracle();
    }

    void write() throws SQLException {
        int fresh = schema.fresh();
        switch (random.nextInt(8)) {
            case 0, 1 -> update(pick(List.of("items", "lists", "stock")), schema.note, "'b" + fresh + "'");
            case 2 -> update("items", schema.price, String.valueOf(fresh));
            case 3 -> update("items", schema.list, "(" + anyShared("lists") + ")");
            case 4 ->
                world.transact(
                        "INSERT INTO items (id, list) VALUES (%d, (%s))".formatted(fresh, anyShared("lists")),
                        ids -> {});
            case 5 -> {
                String table = pick(List.of("items", "lists", "holds"));
                world.transact("DELETE FROM %s WHERE id = (%s)".formatted(table, anyShared(table)), ids -> {});
            }
            default -> {
                Row row = new Row("stock", 1 + random.nextInt(2));
                int amount = random.nextInt(-4, 8);
                world.transact(
                        "UPDATE stock SET %1$s = %1$s + %2$d WHERE id = %3$d"
                                .formatted(schema.shelf.name(), amount, row.id()),
                        ids -> oracle.onIncrement(row, amount));
            }
        }
    }

    private void update(String table, ModelColumn column, String value) throws SQLException {
        world.transact(
                "UPDATE %s SET %s = %s WHERE id = (%s) RETURNING id"
                        .formatted(table, column.name(), value, anyShared(table)),
                ids -> rows(table, ids).forEach(row -> oracle.onBackendWrite(row, column)));
    }

    private String anyShared(String table) {
        return "SELECT id FROM %s WHERE id < %d ORDER BY md5(id || '%d') LIMIT 1"
                .formatted(table, LASTING_LIST, random.nextInt(100));
    }

    void migrate() throws SQLException {
        int fresh = schema.fresh();
        switch (random.nextInt(9)) {
            case 0 ->
                world.transact(
                        "ALTER TABLE items ALTER %s TYPE varchar(%d)".formatted(schema.note.name(), 12 + fresh / 2),
                        ids -> {});
            case 1 ->
                world.transact(
                        pick(List.of(
                                "ALTER TABLE items ALTER price TYPE bigint",
                                "ALTER TABLE stock ALTER " + schema.shelf.name() + " TYPE bigint")),
                        ids -> {});
            case 2 ->
                world.transact(
                        "ALTER TABLE items ALTER price TYPE bigint USING price + 1000; SELECT id FROM items",
                        ids -> rows("items", ids).forEach(row -> oracle.onRewrite(row, schema.price)));
            case 3 -> rename(schema.note, "note" + fresh, List.of("lists", "items", "holds", "stock"));
            case 4 -> rename(schema.shelf, "shelf" + fresh, List.of("stock"));
            case 5 ->
                world.transact(
                        "SELECT id FROM items WHERE mood = '%1$s'; ALTER TYPE mood RENAME VALUE '%1$s' TO 'sad%2$d'"
                                .formatted(schema.moods.getLast(), fresh),
                        ids -> {
                            schema.moods.set(schema.moods.size() - 1, "sad" + fresh);
                            rows("items", ids).forEach(row -> oracle.onRewrite(row, schema.mood));
                        });
            case 6 -> addColumn(new ModelColumn("added" + fresh));
            case 7 -> {
                if (schema.added.isEmpty()) {
                    addColumn(new ModelColumn("added" + fresh));
                } else {
                    world.transact(
                            "ALTER TABLE items DROP " + schema.added.getFirst(),
                            ids -> oracle.onDropped(schema.added.removeFirst()));
                }
            }
            default -> {
                if (random.nextBoolean()) {
                    world.transact("TRUNCATE holds", ids -> oracle.onTruncation("holds"));
                } else {
                    world.transact("SELECT id FROM items; TRUNCATE items CASCADE", ids -> {
                        rows("items", ids).forEach(oracle::onRemoved);
                        oracle.onTruncation("items");
                        oracle.onTruncation("holds");
                    });
                }
            }
        }
    }

    /** A default is the backend's write to each row. */
    private void addColumn(ModelColumn column) throws SQLException {
        String filling = random.nextBoolean()
                ? ""
                : " DEFAULT 'filled'; ALTER TABLE items ALTER " + column + " DROP DEFAULT; SELECT id FROM items";
        world.transact("ALTER TABLE items ADD " + column + " text" + filling, ids -> {
            schema.added.add(column);
            rows("items", ids).forEach(row -> oracle.onBackendWrite(row, column));
        });
    }

    private void rename(ModelColumn column, String name, List<String> tables) throws SQLException {
        List<String> statements = tables.stream()
                .map(table -> "ALTER TABLE " + table + " RENAME " + column.name() + " TO " + name)
                .toList();
        world.transact(String.join("; ", statements), ids -> column.rename(name));
    }

    private static List<Row> rows(String table, List<String> ids) {
        return ids.stream().map(id -> new Row(table, Integer.parseInt(id))).toList();
    }

    private <T> T pick(List<T> choices) {
        return ModelSchema.pick(random, choices);
    }
}
