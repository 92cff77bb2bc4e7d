package io.ibid.postgres.model;

import io.ibid.core.value.Json;
import io.ibid.postgres.model.WriteOracle.Row;
import io.ibid.postgres.model.WriteOracle.Validity;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/**
 * Tables whose rows only the backend can insert in full: read-only memberships, accounts with an omitted column, and
 * clients whose {@code _id} stands beside a serial key.
 */
final class OfficeWorkload implements ModelWorkload {
    static final String SQL = """
            CREATE TABLE members (id int PRIMARY KEY, label text);
            CREATE TABLE accounts (id int PRIMARY KEY, label text, iban text);
            CREATE TABLE clients (number serial PRIMARY KEY, id int NOT NULL UNIQUE, label text);
            """;

    static final String ROWS = """
            INSERT INTO members VALUES (1, 'first'), (2, 'first');
            INSERT INTO accounts VALUES (1, 'first', 'hidden'), (2, 'first', 'hidden');
            INSERT INTO clients (id, label) VALUES (1, 'first'), (2, 'first');
            """;

    private final ModelWorld world;
    private final ModelSchema schema;

    OfficeWorkload(ModelWorld world) {
        this.world = world;
        this.schema = world.schema();
    }

    @Override
    public void writeOn(ModelDevice device) {
        if (world.oneIn(3)) {
            device.insert(
                    new Row("members", schema.fresh()), Validity.INVALID, Map.of(schema.label, schema.freshText()));
        } else {
            device.assign(anyWritable(), schema.label, schema.freshText(), Validity.VALID);
        }
    }

    @Override
    public void writeInBackend() throws SQLException {
        int fresh = schema.fresh();
        switch (world.random().nextInt(3)) {
            case 0 -> world.transact("INSERT INTO members VALUES (%1$d, 'b%1$d')".formatted(fresh), ids -> {});
            case 1 ->
                world.transact("DELETE FROM members WHERE id = (SELECT min(id) FROM members) RETURNING id", ids -> {});
            default -> {
                Row row = anyWritable();
                world.transact(
                        "UPDATE %s SET label = 'b%d' WHERE id = %d".formatted(row.table(), fresh, row.id()),
                        ids -> world.oracle().onBackendWrite(row, schema.label));
            }
        }
    }

    private Row anyWritable() {
        return new Row(
                world.pick(List.of("accounts", "clients")), 1 + world.random().nextInt(2));
    }

    @Override
    public List<String> harm(ModelOutcome outcome) {
        return outcome.rejections().stream()
                .map(Json::write)
                .filter(json -> json.contains("hidden"))
                .map(json -> "a rejection shows an omitted column: " + json)
                .toList();
    }
}
