package io.ibid.postgres.model;

import io.ibid.core.value.Value;
import io.ibid.postgres.model.WriteOracle.Row;
import io.ibid.postgres.model.WriteOracle.Validity;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A plain table with a register, a counter and a list. The increments of a row are the powers of four, so each digit of
 * the counter shows how often one increment was applied. Only a mistake deletes a product.
 */
final class ProductWorkload implements ModelWorkload {
    static final String SQL = """
            CREATE TABLE products (id int PRIMARY KEY, kind text, label text, sold bigint NOT NULL, parts jsonb);
            """;

    static final String ROWS = "INSERT INTO products SELECT id, 'tea', 'first', 1, '{}' FROM generate_series(1, 3) id;";

    private static final int PRODUCTS = 3;
    private static final int DIGITS = 30;

    private record Increment(int step, Row row, int digit, boolean isOfBackend) {}

    private record Append(int step, Row row, String element, boolean isOfBackend) {}

    private final ModelWorld world;
    private final ModelSchema schema;
    private final WriteOracle oracle;
    private final List<Increment> increments = new ArrayList<>();
    private final List<Append> appends = new ArrayList<>();
    private final Map<String, Row> removals = new TreeMap<>();

    ProductWorkload(ModelWorld world) {
        this.world = world;
        this.schema = world.schema();
        this.oracle = world.oracle();
    }

    @Override
    public void writeOn(ModelDevice device) {
        Row row = anyProduct();
        Value.Struct document = device.document(row);
        if (document.get("kind") instanceof Value.Missing) {
            return; // The app shows no husk.
        }
        int digit = nextDigit(row);
        int kind = world.random().nextInt(10);
        if (kind < 4 && digit < DIGITS) {
            device.execute(
                    "UPDATE products APPLY sold INCREMENT BY %d WHERE _id = %d".formatted(amountOf(digit), row.id()));
            increments.add(new Increment(oracle.step(), row, digit, false));
        } else if (kind < 7) {
            device.assign(row, schema.label, schema.freshText(), Validity.VALID);
        } else {
            editList(device, row, elementsOf(document.get("parts")));
        }
    }

    private void editList(ModelDevice device, Row row, List<String> elements) {
        String update = "UPDATE COLLECTION products (parts LIST) SET parts = %s WHERE _id = " + row.id();
        if (elements.isEmpty() || world.oneIn(2)) {
            String element = "e" + schema.fresh();
            device.execute(update.formatted("array_append(parts, {'_id': '" + element + "'})"));
            appends.add(new Append(oracle.step(), row, element, false));
        } else if (world.oneIn(2)) {
            device.execute(update.formatted("array_move(parts, '" + world.pick(elements) + "', NULL)"));
        } else {
            String element = world.pick(elements);
            device.execute(update.formatted("array_delete(parts, '" + element + "')"));
            removals.put(element, row);
            oracle.onElementRemoved(element);
        }
    }

    @Override
    public void writeInBackend() throws SQLException {
        Row row = anyProduct();
        int digit = nextDigit(row);
        String fresh = "b" + schema.fresh();
        if (world.oneIn(2)) {
            update(row, "label = '" + fresh + "'", () -> oracle.onBackendWrite(row, schema.label));
        } else if (world.oneIn(2) && digit < DIGITS) {
            update(
                    row,
                    "sold = sold + " + amountOf(digit),
                    () -> increments.add(new Increment(oracle.step(), row, digit, true)));
        } else {
            update(
                    row,
                    "parts = parts || '{\"%1$s\": {\"at\": [9000], \"value\": {\"_id\": \"%1$s\"}}}'".formatted(fresh),
                    () -> appends.add(new Append(oracle.step(), row, fresh, true)));
        }
    }

    private void update(Row row, String assignment, Runnable onUpdate) throws SQLException {
        world.transact(
                "UPDATE products SET %s WHERE id = %d RETURNING id".formatted(assignment, row.id()),
                ids -> ids.forEach(id -> onUpdate.run()));
    }

    @Override
    public List<String> harm(ModelOutcome outcome) {
        List<String> found = new ArrayList<>();
        outcome.rows().forEach((row, fields) -> {
            if (!row.table().equals("products")) {
                return;
            }
            for (int digit = 0; digit <= DIGITS; digit++) {
                int times = digitOf(fields.get("sold"), digit);
                if (times < (digit == 0 ? 1 : 0) || times > (digit < nextDigit(row) ? 1 : 0)) {
                    found.add("the counter of " + row + " has the increment " + amountOf(digit) + " " + times
                            + " times; " + outcome.describe(row));
                }
            }
        });
        return found;
    }

    @Override
    public List<String> losses(ModelOutcome outcome) {
        List<String> found = new ArrayList<>();
        for (Increment increment : increments) {
            if (!(increment.isOfBackend() && oracle.mayBeRolledBack(increment.step()))
                    && keptValues(outcome, increment.row(), schema.sold)
                            .noneMatch(value -> digitOf(value, increment.digit()) == 1)) {
                found.add(increment + " is neither in the counter nor listed; " + outcome.describe(increment.row()));
            }
        }
        for (Append append : appends) {
            if (!(append.isOfBackend() && oracle.mayBeRolledBack(append.step()))
                    && !removals.containsKey(append.element())
                    && keptValues(outcome, append.row(), schema.parts)
                            .noneMatch(value -> elementsOf(value).contains(append.element()))) {
                found.add(append + " is neither in the list nor listed; " + outcome.describe(append.row()));
            }
        }
        removals.forEach((element, row) -> {
            if (outcome.rejectionsOf(row).isEmpty()
                    && !oracle.isContested(row)
                    && keptValues(outcome, row, schema.parts)
                            .anyMatch(value -> elementsOf(value).contains(element))) {
                found.add("the removal of " + element + " is neither applied nor listed; " + outcome.describe(row));
            }
        });
        return found;
    }

    private static Stream<Value> keptValues(ModelOutcome outcome, Row row, ModelColumn column) {
        return Stream.concat(
                column.valuesIn(outcome.rows().get(row)).stream(),
                Stream.of("increments", "values").flatMap(field -> outcome.listed(row, field, column)));
    }

    private Row anyProduct() {
        return new Row("products", 1 + world.random().nextInt(PRODUCTS));
    }

    /** The digit 0 is the counter's first value. */
    private int nextDigit(Row row) {
        return 1
                + (int) increments.stream()
                        .filter(increment -> increment.row().equals(row))
                        .count();
    }

    private static long amountOf(int digit) {
        return 1L << (2 * digit);
    }

    /** Digits range from -1 to 2, so that an increment which is missing from a difference does not borrow from the next. */
    private static int digitOf(Value counter, int digit) {
        return counter instanceof Value.Int(long sum)
                ? (int) (((sum + 0x5555_5555_5555_5555L) >> (2 * digit)) & 3) - 1
                : 0;
    }

    /** Reads a list's stored map. An entry without a place is the move of an element that was removed. */
    static List<String> elementsOf(Value list) {
        return list instanceof Value.Struct entries
                ? IntStream.range(0, entries.size())
                        .filter(i -> entries.value(i) instanceof Value.Struct entry
                                && entry.get("at") instanceof Value.Array)
                        .mapToObj(entries::name)
                        .toList()
                : List.of();
    }
}
