package io.ibid.postgres.store;

import io.ibid.core.value.Value;
import io.ibid.server.http.Fields;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What a stored configuration records about each table, by collection. Immutable. */
public record TableRecords(Value.Struct configuration) {
    private static final String SHAPES = "shapes";
    private static final String REREADS = "rereads";
    private static final String REPAIRS = "repairs";

    /** The end of the last reading of a table whose documents were stale, as a commit and as a time. */
    public record Repair(long commit, long timeMs) {}

    /** Returns a missing value if the table has not been read. */
    public Value shape(String collection) {
        return shapeIn(new Fields(configuration), collection);
    }

    public static Value shapeIn(Fields configuration, String collection) {
        return configuration.get(SHAPES) instanceof Value.Struct shapes ? shapes.get(collection) : Value.MISSING;
    }

    public TableRecords withShape(String collection, Value shape) {
        return with(SHAPES, collection, shape);
    }

    /** Adds the shapes of those collections that have none. */
    public TableRecords withFirstShapes(Map<String, Value> shapes) {
        TableRecords records = this;
        for (Map.Entry<String, Value> first : shapes.entrySet()) {
            if (shape(first.getKey()) instanceof Value.Missing) {
                records = records.withShape(first.getKey(), first.getValue());
            }
        }
        return records;
    }

    public Map<String, Reread> rereads() {
        Value.Struct stored = part(REREADS);
        Map<String, Reread> rereads = new HashMap<>();
        for (int i = 0; i < stored.size(); i++) {
            rereads.put(stored.name(i), Reread.decode(stored.value(i)));
        }
        return rereads;
    }

    /** Returns the collections whose tables were replaced, and have not been read since. */
    public Set<String> replaced() {
        Map<String, Reread> due = rereads();
        due.values().removeIf(reread -> !reread.isReplaced());
        return due.keySet();
    }

    /** Adds a reason to those that a table may have already. */
    public TableRecords withReread(String collection, Reread added) {
        Reread earlier = rereads().get(collection);
        return with(REREADS, collection, (earlier == null ? added : earlier.and(added)).encode());
    }

    /** Records the progress of a backfill, unless its table has got another reason since. */
    public TableRecords withProgress(String collection, Reread running, Reread.Progress progress) {
        return running.equals(rereads().get(collection))
                ? with(REREADS, collection, running.with(progress).encode())
                : this;
    }

    public TableRecords withoutReread(String collection) {
        return with(REREADS, collection, Value.MISSING);
    }

    public @Nullable Repair repair(String collection) {
        return part(REPAIRS).get(collection) instanceof Value.Struct stored
                        && stored.get("commit") instanceof Value.Int(long commit)
                        && stored.get("timeMs") instanceof Value.Int(long timeMs)
                ? new Repair(commit, timeMs)
                : null;
    }

    public TableRecords withRepair(String collection, Repair repair) {
        return with(
                REPAIRS,
                collection,
                Value.Struct.of(Map.of("commit", Value.of(repair.commit), "timeMs", Value.of(repair.timeMs))));
    }

    public TableRecords without(String collection) {
        return withoutReread(collection).withShape(collection, Value.MISSING).with(REPAIRS, collection, Value.MISSING);
    }

    private Value.Struct part(String name) {
        return configuration.get(name) instanceof Value.Struct byCollection ? byCollection : Value.Struct.EMPTY;
    }

    private TableRecords with(String name, String collection, Value value) {
        return part(name).get(collection).equals(value)
                ? this
                : new TableRecords(configuration.with(name, part(name).with(collection, value)));
    }
}
