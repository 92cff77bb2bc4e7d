package io.ibid.postgres.model;

import static io.ibid.postgres.model.ModelSchema.IDS_PER_OWNER;
import static io.ibid.postgres.model.ModelSchema.LASTING_LIST;
import static io.ibid.postgres.model.WriteOracle.Validity.DEPENDS;
import static io.ibid.postgres.model.WriteOracle.Validity.INVALID;
import static io.ibid.postgres.model.WriteOracle.Validity.VALID;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.postgres.model.WriteOracle.Row;
import io.ibid.postgres.model.WriteOracle.Validity;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;

/**
 * A device of {@link ConnectorModelTest}, which makes random writes to what it sees. Nobody else writes to its own rows,
 * so it knows which of its writes to them are valid.
 */
final class ModelDevice implements AutoCloseable {
    private final int number;
    private final Random random;
    private final ModelSchema schema;
    private final WriteOracle oracle;
    private final ModelStore server;
    private final ModelStore store;
    private boolean isOnline;

    ModelDevice(int number, ModelWorld world, ModelStore store, ModelStore server) {
        this.number = number;
        this.random = world.random();
        this.schema = world.schema();
        this.oracle = world.oracle();
        this.store = store;
        this.server = server;
    }

    int number() {
        return number;
    }

    ModelStore store() {
        return store;
    }

    /** Goes online until the device and the server have each other's writes, and maybe stays online. */
    void sync(boolean staysOnline) {
        oracle.onStep("device " + number + (staysOnline ? " goes online" : " syncs, and goes offline"));
        isOnline = true;
        server.greet(store);
        if (random.nextBoolean()) {
            server.sendTo(store);
        }
        exchangeIfOnline();
        isOnline = staysOnline;
    }

    void exchangeIfOnline() {
        if (isOnline && !server.hasGreeted(store)) {
            server.greet(store);
        }
        for (boolean isDue = isOnline; isDue; isDue = server.sendTo(store)) {
            store.sendTo(server);
        }
    }

    /** Its later writes have another actor. */
    void restart() {
        oracle.onStep("device " + number + " restarts");
        store.restart();
    }

    /** Evicts a collection whose writes are delivered, and receives it again. */
    void evict(String collection) {
        sync(false);
        execute("EVICT FROM " + collection + " WHERE true");
        server.offerAllTo(store);
        server.sendTo(store);
    }

    /** Asks for the retry of a rejection that the device shows, as an app does. */
    void requestRetry() {
        List<Value.Struct> rejections = store.query(RejectionOracle.REJECTED);
        if (!rejections.isEmpty()) {
            execute("INSERT INTO connector_retries DOCUMENTS ({'_id': %s}) ON ID CONFLICT DO NOTHING"
                    .formatted(literal(pick(rejections).get("_id"))));
        }
    }

    /** Writes to the lists, the items, the holds or the stock. */
    void write() {
        boolean isOwn = random.nextBoolean();
        switch (random.nextInt(16)) {
            case 0 -> insertList(isOwn);
            case 1, 2 -> insertItem(isOwn);
            case 3 -> insertChildOfLatestList();
            case 4, 5, 6 -> withOne(pick(List.of("items", "items", "lists")), isOwn, this::assignValid);
            case 7, 8 -> withOne(pick(List.of("items", "items", "lists")), isOwn, this::assignInvalid);
            case 9 -> withOne("items", isOwn, item -> move(item, parentFor(isOwn)));
            case 10 -> swap(isOwn);
            case 11 -> withOne("lists", isOwn, this::deleteList);
            case 12 -> withOne(isOwn ? "items" : pick(List.of("items", "holds")), isOwn, this::delete);
            case 13 -> writeContested();
            default -> sell();
        }
    }

    private Row insertList(boolean isOwn) {
        boolean lasts = !isOwn && random.nextBoolean();
        Row list = lasts ? new Row("lists", LASTING_LIST + schema.lastingLists.size()) : newRow("lists", isOwn);
        insert(list, lasts ? VALID : validityOf(list), Map.of(schema.name, text(), schema.code, text()));
        if (lasts) {
            schema.lastingLists.add(list.id());
        }
        return list;
    }

    private void insertItem(boolean isOwn) {
        Row item = newRow("items", isOwn);
        int price = isOwn || random.nextInt(3) > 0 ? schema.fresh() : -schema.fresh();
        insert(item, validityOf(item), Map.of(schema.list, parentFor(isOwn), schema.price, Value.of(price)));
    }

    /** The parent may still be on another device alone. */
    private void insertChildOfLatestList() {
        Value parent = Value.of((long) schema.lastingLists.getLast());
        insert(newRow("items", true), VALID, Map.of(schema.list, parent, schema.note, text()));
    }

    private void assignValid(Row row) {
        switch (row.table().equals("items") ? random.nextInt(5) : random.nextInt(2)) {
            case 0 -> assign(row, schema.note, text(), validityOf(row));
            case 1 -> assign(row, schema.tag, text(), validityOf(row));
            case 2 -> assign(row, schema.price, Value.of(schema.fresh()), validityOf(row));
            case 3 -> {
                String mood = pick(schema.moods);
                assign(
                        row,
                        schema.mood,
                        Value.of(mood),
                        mood.equals(schema.moods.getLast()) ? DEPENDS : validityOf(row));
            }
            default -> assign(row, schema.added.isEmpty() ? schema.note : pick(schema.added), text(), validityOf(row));
        }
    }

    private void assignInvalid(Row row) {
        switch (row.table().equals("items") ? random.nextInt(5) : random.nextInt(3)) {
            case 0 -> assign(row, schema.note, Value.of("long".repeat(100) + schema.fresh()), INVALID);
            case 1, 2 -> assign(row, schema.tag, Value.of("!" + pick(ModelSchema.FAILURES) + schema.fresh()), INVALID);
            case 3 -> assign(row, schema.price, Value.of(-schema.fresh()), INVALID);
            default -> assign(row, schema.mood, text(), INVALID);
        }
    }

    /** Makes a write to the shared rows whose fate depends on the others, or on a parent that never comes. */
    private void writeContested() {
        switch (random.nextInt(4)) {
            case 0 ->
                withOne(
                        "lists",
                        false,
                        list -> assign(list, schema.name, Value.of("taken" + random.nextInt(2)), DEPENDS));
            case 1 -> withOne("items", false, item -> assign(item, schema.list, Value.of(-schema.fresh()), INVALID));
            case 2 -> withOne("holds", false, hold -> assign(hold, schema.note, text(), DEPENDS));
            default ->
                withOne(
                        "items",
                        false,
                        item -> insert(
                                newRow("holds", false),
                                DEPENDS,
                                Map.of(schema.item, Value.of(item.id()), schema.note, text())));
        }
    }

    private void move(Row item, Value parent) {
        assign(item, schema.list, parent, validityOf(item));
    }

    /** Swaps names through a spare one, or codes in one statement, which their deferred constraint allows. */
    private void swap(boolean isOwn) {
        List<Row> lists = new ArrayList<>(rows("lists", isOwn));
        if (lists.size() < 2) {
            return;
        }
        Row one = lists.remove(random.nextInt(lists.size()));
        Row other = pick(lists);
        ModelColumn column = random.nextBoolean() ? schema.name : schema.code;
        Value first = document(one).get(column.name());
        Value second = document(other).get(column.name());
        if (!(first instanceof Value.Text && second instanceof Value.Text)) {
            return;
        }
        if (column == schema.name) {
            assign(one, column, text(), validityOf(one));
            assign(other, column, first, validityOf(other));
            assign(one, column, second, validityOf(one));
        } else {
            execute("UPDATE lists SET code = CASE WHEN _id = %1$d THEN %3$s ELSE %4$s END WHERE _id IN (%1$d, %2$d)"
                    .formatted(one.id(), other.id(), literal(second), literal(first)));
            oracle.onWrite(one, column, second, validityOf(one));
            oracle.onWrite(other, column, first, validityOf(other));
        }
    }

    /** Replaces a list by one that takes its items and its name, or deletes it. Shared items are left to the cascade. */
    private void deleteList(Row list) {
        boolean isOwn = list.id() >= IDS_PER_OWNER;
        List<Row> items = rows("items", isOwn).stream()
                .filter(item -> document(item).get("list").equals(Value.of(list.id())))
                .toList();
        Value name = document(list).get("name");
        if (random.nextInt(3) == 0 || !(name instanceof Value.Text)) {
            // Whether a cascade is allowed depends on the recent writes to its rows.
            items.stream().filter(item -> isOwn).forEach(this::delete);
            delete(list);
            return;
        }
        Row successor = insertList(isOwn);
        items.forEach(item -> move(item, Value.of(successor.id())));
        delete(list);
        assign(successor, schema.name, name, validityOf(list));
    }

    private void sell() {
        Row row = new Row("stock", 1 + random.nextInt(2));
        if (random.nextInt(4) == 0) {
            assign(row, schema.note, text(), VALID);
            return;
        }
        int amount = random.nextInt(-9, 6);
        execute("UPDATE stock APPLY %s INCREMENT BY %d WHERE _id = %d"
                .formatted(schema.shelf.nameIn(document(row)), amount, row.id()));
        oracle.onIncrement(row, amount);
    }

    void insert(Row row, Validity validity, Map<ModelColumn, Value> values) {
        Map<String, Value> fields = new LinkedHashMap<>(Map.of("_id", Value.of(row.id())));
        values.forEach((column, value) -> fields.put(column.nameIn(Value.Struct.EMPTY), value));
        Value.Struct.Builder document = Value.Struct.builder();
        fields.forEach(document::put);
        execute("INSERT INTO " + row.table() + " DOCUMENTS (" + literal(document.build()) + ")");
        values.forEach((column, value) -> oracle.onWrite(row, column, value, validity));
    }

    void assign(Row row, ModelColumn column, Value value, Validity validity) {
        Value.Struct document = document(row);
        String field = column.nameIn(document);
        // Assigning the present value is no write.
        if (!document.get(field).equals(value)
                && execute("UPDATE %s SET %s = %s WHERE _id = %d"
                        .formatted(row.table(), field, literal(value), row.id()))) {
            oracle.onWrite(row, column, value, validity);
        }
    }

    private void delete(Row row) {
        if (execute("DELETE FROM " + row.table() + " WHERE _id = " + row.id())) {
            oracle.onWrite(row, null, Value.MISSING, validityOf(row));
        }
    }

    /** Returns whether the statement has changed a document. */
    boolean execute(String statement) {
        oracle.onStep("device " + number + ": " + statement);
        boolean hasChanged = !store.execute(statement).isEmpty();
        if (isOnline && random.nextBoolean()) {
            store.sendTo(server);
        }
        return hasChanged;
    }

    private void withOne(String table, boolean isOwn, Consumer<Row> action) {
        List<Row> rows = rows(table, isOwn);
        if (!rows.isEmpty()) {
            action.accept(pick(rows));
        }
    }

    private List<Row> rows(String table, boolean isOwn) {
        return store.documents(table).stream()
                .map(document -> Row.of(table, document))
                .filter(row ->
                        isOwn ? row.id() / IDS_PER_OWNER == number && !oracle.isRemoved(row) : row.id() < LASTING_LIST)
                .toList();
    }

    Value.Struct document(Row row) {
        return store.query("SELECT * FROM " + row.table() + " WHERE _id = " + row.id()).stream()
                .findFirst()
                .orElse(Value.Struct.EMPTY);
    }

    private Value parentFor(boolean isOwn) {
        List<Integer> ids = new ArrayList<>(List.of(pick(schema.lastingLists)));
        rows("lists", isOwn).forEach(list -> ids.add(list.id()));
        return Value.of((long) pick(ids));
    }

    private Row newRow(String table, boolean isOwn) {
        int id = schema.fresh();
        assert id < LASTING_LIST : "a run has too many steps";
        return new Row(table, isOwn ? number * IDS_PER_OWNER + id : id);
    }

    private static Validity validityOf(Row row) {
        return row.id() >= IDS_PER_OWNER ? VALID : DEPENDS;
    }

    private Value text() {
        return schema.freshText();
    }

    private <T> T pick(List<T> choices) {
        return ModelSchema.pick(random, choices);
    }

    private static String literal(Value value) {
        return Json.write(value).replace('"', '\'');
    }

    @Override
    public void close() {
        store.close();
    }
}
