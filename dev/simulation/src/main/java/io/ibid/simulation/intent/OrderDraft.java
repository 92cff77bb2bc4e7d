package io.ibid.simulation.intent;

import static io.ibid.simulation.intent.OrderValues.array;
import static io.ibid.simulation.intent.OrderValues.elements;
import static io.ibid.simulation.intent.OrderValues.object;
import static io.ibid.simulation.intent.OrderValues.plus;
import static io.ibid.simulation.intent.OrderValues.print;
import static io.ibid.simulation.intent.OrderValues.text;

import io.ibid.core.value.Value;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * A user's random edits to a copy of an order. Each edit changes the copy, records its {@link Intent}, and returns the
 * clause of an UPDATE with the same meaning, or nothing if it is not possible.
 */
final class OrderDraft {
    /** The edits. A form makes each at most once, in this order. */
    enum OrderEdit {
        NOTE,
        SEAT,
        POSITION,
        COUNT,
        REMOVE_LINE,
        TICK,
        COUNT_LINE,
        MOVE_LINE,
        ADD_LINE,
        ROWS
    }

    private final OrderApp app;
    private final SplittableRandom random;
    private final Intent intent;

    /** The whole order as the peer has it now. It may be newer than the copy. */
    private final Value.Struct stored;

    /** A number that no other draft has, which makes the entered values unique. */
    private final int serial;

    private Value.Struct copy;
    private boolean replacesHiddenValues;

    OrderDraft(
            OrderApp app, SplittableRandom random, Intent intent, Value.Struct stored, Value.Struct copy, int serial) {
        this.app = app;
        this.random = random;
        this.intent = intent;
        this.stored = stored;
        this.copy = copy;
        this.serial = serial;
    }

    Value.Struct copy() {
        return copy;
    }

    /** Whether an edit replaces a value of which the app hides a part, so that its statement may be rejected. */
    boolean replacesHiddenValues() {
        return replacesHiddenValues;
    }

    /** Fills in a new order. Its bread has a natural id too. */
    void create() {
        enter("note", unique("n"));
        for (String counter : counters()) {
            long start = any(List.of(0L, 100L, 100L, 50L));
            copy = copy.with(counter, Value.of(start));
            startCounter(counter, start);
        }
        if (app != OrderApp.UNDECLARED) {
            enter("rows", array(List.of(newRow())));
            setLines(List.of(newLine("bread", 0), newLine("e" + serial, 2)));
        }
    }

    Optional<String> edit(OrderEdit edit) {
        List<Value.Struct> lines = elements(copy.get("lines"));
        Optional<Value.Struct> chosen = lines.isEmpty() ? Optional.empty() : Optional.of(any(lines));
        return switch (edit) {
            case NOTE -> Optional.of(enter("note", unique("n")));
            case SEAT -> Optional.of(changeSeat());
            case POSITION -> Optional.of(changePosition());
            case COUNT -> Optional.of(count());
            case REMOVE_LINE -> chosen.map(line -> remove(lines, line));
            case TICK -> chosen.map(line -> tick(lines, line));
            case COUNT_LINE -> chosen.map(line -> countLine(lines, line));
            case MOVE_LINE -> chosen.filter(line -> lines.size() > 1).map(line -> move(lines, line));
            case ADD_LINE -> Optional.of(add(lines));
            case ROWS -> showsHiddenRow() ? Optional.empty() : Optional.of(changeRows());
        };
    }

    private String enter(String field, Value value) {
        copy = copy.with(field, value);
        intent.entered.put(field, value);
        return "SET " + field + " = " + print(value);
    }

    private String changeSeat() {
        String seat = "s" + random.nextInt(2);
        return changeSeat(seat, object(copy.get("seats")).indexOf(seat) >= 0 && random.nextBoolean());
    }

    /** Frees a seat, or gives it to a new guest. */
    String changeSeat(String seat, boolean frees) {
        String path = "seats." + seat;
        Value guest = frees ? Value.MISSING : unique("g");
        copy = copy.with("seats", object(copy.get("seats")).with(seat, guest));
        if (guest instanceof Value.Missing) {
            intent.removed.add(path);
            return "UNSET " + path;
        }
        intent.entered.put(path, guest);
        return "SET " + path + " = " + print(guest);
    }

    private String changePosition() {
        Value.Struct position = Value.Struct.EMPTY.with("lat", Value.of(serial));
        if (app != OrderApp.OLD) {
            return enter("position", position.with("floor", Value.of(serial)));
        }
        replacesHiddenValues |= object(stored.get("position")).indexOf("floor") >= 0;
        String clause = enter("position", position);
        // If the write is accepted, it must have kept the hidden floor.
        intent.entered.put(
                "position",
                position.with("floor", object(stored.get("position")).get("floor")));
        return clause;
    }

    private String count() {
        String counter = any(counters());
        long amount = amount();
        boolean canAssign = (app == OrderApp.OLD || app == OrderApp.NEW) && copy.indexOf(counter) >= 0;
        copy = copy.with(counter, plus(copy.get(counter), amount));
        intent.counted.put(counter, amount);
        return canAssign && random.nextInt(3) == 0
                ? "SET " + counter + " = " + counter + (amount < 0 ? " - " : " + ") + Math.abs(amount)
                : "APPLY " + counter + " INCREMENT BY " + amount;
    }

    private String remove(List<Value.Struct> lines, Value.Struct line) {
        lines.remove(line);
        setLines(lines);
        intent.removed.add(pathOf(line));
        return "SET lines = array_delete(lines, '%s')".formatted(text(line, "_id"));
    }

    /** Ticks or unticks a line. If a colleague has done so since the reading, the user changes the dish instead. */
    private String tick(List<Value.Struct> lines, Value.Struct line) {
        Value served = Value.of(!line.get("served").equals(Value.TRUE));
        boolean isDone = served.equals(OrderValues.byPath(stored).get(pathOf(line) + ".served"));
        String field = isDone ? "dish" : "served";
        Value value = isDone ? unique("d") : served;
        if (isStored(line)) {
            intent.entered.put(pathOf(line) + "." + field, value);
        }
        return update(lines, line, field, value);
    }

    private String countLine(List<Value.Struct> lines, Value.Struct line) {
        long amount = amount();
        if (isStored(line)) {
            intent.counted.put(pathOf(line) + ".qty", amount);
        }
        return update(lines, line, "qty", plus(line.get("qty"), amount));
    }

    private String update(List<Value.Struct> lines, Value.Struct line, String field, Value value) {
        lines.set(lines.indexOf(line), line.with(field, value));
        setLines(lines);
        return "SET lines = array_update(lines, '%s', {'%s': %s})".formatted(text(line, "_id"), field, print(value));
    }

    private String move(List<Value.Struct> lines, Value.Struct line) {
        int from = lines.indexOf(line);
        int to = (from + random.nextInt(1, lines.size())) % lines.size();
        intent.placed.add(text(line, "_id"));
        if (Math.abs(from - to) == 1) {
            intent.placed.add(text(lines.get(to), "_id")); // two copies do not tell which neighbour has moved
        }
        lines.remove(from);
        Value next = to == lines.size() ? Value.NULL : lines.get(to).get("_id");
        lines.add(to, line);
        setLines(lines);
        return "SET lines = array_move(lines, '%s', %s)".formatted(text(line, "_id"), print(next));
    }

    private String add(List<Value.Struct> lines) {
        Value.Struct line = newLine("e" + serial, random.nextInt(3));
        int index = random.nextBoolean() ? lines.size() : random.nextInt(lines.size() + 1);
        lines.add(index, line);
        setLines(lines);
        return index == lines.size() - 1
                ? "SET lines = array_append(lines, " + print(line) + ")"
                : "SET lines = array_insert(lines, " + index + ", " + print(line) + ")";
    }

    private Value.Struct newLine(String id, long quantity) {
        Value.Struct line = Value.Struct.of(Map.of("_id", Value.of(id), "dish", unique("d"), "served", Value.FALSE))
                .with("cook", app == OrderApp.OLD ? Value.MISSING : unique("c"));
        intent.entered.putAll(OrderValues.lineByPath(line));
        startCounter(pathOf(line) + ".qty", quantity);
        intent.placed.add(id);
        return line.with("qty", Value.of(quantity));
    }

    private void startCounter(String path, long value) {
        (app.restartsCounters() ? intent.set : intent.started).put(path, value);
    }

    private void setLines(List<Value.Struct> lines) {
        copy = copy.with("lines", array(lines));
        intent.sequence = OrderValues.lineIds(copy);
    }

    /** Appends, edits or removes a row of the array. The user means to leave alone what the app hides. */
    private String changeRows() {
        List<Value.Struct> rows = elements(copy.get("rows"));
        boolean exists = copy.indexOf("rows") >= 0;
        boolean appends = rows.size() < 2 || random.nextBoolean();
        if (appends) {
            rows.add(newRow());
        } else {
            if (random.nextBoolean()) {
                rows.remove(any(rows));
            }
            int index = random.nextInt(rows.size());
            rows.set(index, rows.get(index).with("shelf", Value.of(serial)));
        }
        String clause = enter("rows", array(rows));
        intent.entered.put("rows", withHiddenValues(rows));
        return appends && exists && random.nextBoolean()
                ? "SET rows = array_append(rows, " + print(rows.getLast()) + ")"
                : clause;
    }

    /** Whether the copy has a row that the app hides by now. A save could mean to replace that row, or to add one. */
    private boolean showsHiddenRow() {
        List<Value> skus =
                elements(copy.get("rows")).stream().map(row -> row.get("sku")).toList();
        return elements(stored.get("rows")).stream()
                .anyMatch(row -> app.visiblePart(row).isEmpty() && skus.contains(row.get("sku")));
    }

    private Value withHiddenValues(List<Value.Struct> rows) {
        Map<String, Value.Struct> bySku = new TreeMap<>();
        rows.forEach(row -> bySku.put(text(row, "sku"), row));
        for (Value.Struct row : elements(stored.get("rows"))) {
            Value.Struct visible = app.visiblePart(row);
            replacesHiddenValues |= !visible.equals(row);
            if (visible.isEmpty()) {
                bySku.put(text(row, "sku"), row);
            } else {
                bySku.computeIfPresent(text(row, "sku"), (sku, edited) -> {
                    Map<String, Value> fields = OrderValues.fields(row);
                    fields.keySet().removeAll(OrderValues.fields(visible).keySet());
                    fields.putAll(OrderValues.fields(edited));
                    return Value.Struct.of(fields);
                });
            }
        }
        return array(List.copyOf(bySku.values()));
    }

    private Value.Struct newRow() {
        Value.Struct row = Value.Struct.of(Map.of("sku", unique("r"), "weight", Value.of(1)))
                .with("_id", random.nextBoolean() ? unique("r") : Value.MISSING);
        return app == OrderApp.OLD
                ? row
                : row.with("unit", unique("u")).with("weight", random.nextBoolean() ? Value.of(0.5) : Value.of(2));
    }

    private List<String> counters() {
        return app == OrderApp.OLD || app == OrderApp.UNDECLARED ? List.of("guests") : List.of("guests", "tips");
    }

    private long amount() {
        return random.nextLong(1, 1_000) * (random.nextInt(4) == 0 ? -1 : 1);
    }

    private boolean isStored(Value.Struct line) {
        return OrderValues.lineIds(stored).contains(text(line, "_id"));
    }

    private static String pathOf(Value.Struct line) {
        return "lines." + text(line, "_id");
    }

    private Value unique(String prefix) {
        return Value.of(prefix + serial);
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
