package io.ibid.bench.side;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Documents;
import io.ibid.bench.Documents.Document;
import io.ibid.bench.StoreVariant;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.value.Value;
import io.ibid.peer.engine.Profile;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;

/** Ibid's side. It runs whole statements through the blocking call, as an app does, and decodes every row. */
public final class IbidSide implements QuerySide {
    private static final String BY_ID = "SELECT * FROM orders WHERE _id = :id";
    private static final String OF_QUANTITY = " FROM orders WHERE quantity = :quantity AND rating = :rating";

    private final OpenDatabase database;
    private final long syncsBefore;
    private final AtomicLong acknowledged = new AtomicLong();

    public IbidSide(Path folder, Profile profile) {
        this(folder, profile, StoreVariant.ROCKSDB);
    }

    public IbidSide(Path folder, Profile profile, StoreVariant store) {
        DatabaseOptions small = DatabaseOptions.peer(folder, "bench");
        database = OpenDatabase.open(store.chosenIn(
                new DatabaseOptions(folder, "bench", profile, false, small.workers(), small.environment())));
        syncsBefore = database.syncs();
    }

    /** Sets {@link Documents#SCHEMA}. */
    public void declare() {
        database.execute(
                        "ALTER SYSTEM SET schema = :text",
                        arguments("text", Value.of(Documents.SCHEMA)),
                        ExecuteOptions.FLEXIBLE)
                .close();
    }

    @Override
    public void insert(List<Document> documents) {
        Value all =
                new Value.Array(documents.stream().<Value>map(Document::struct).toList());
        long written = write("INSERT INTO orders DOCUMENTS (:documents)", arguments("documents", all));
        if (written != documents.size()) {
            throw new BenchmarkFailure("Ibid wrote " + written + " documents of " + documents.size());
        }
    }

    @Override
    public void update(String id, long value) {
        Value.Struct arguments = Value.Struct.builder(2)
                .put("id", Value.of(id))
                .put("value", Value.of(value))
                .build();
        if (write("UPDATE orders SET counter = :value WHERE _id = :id", arguments) != 1) {
            throw new BenchmarkFailure("Ibid did not find " + id);
        }
    }

    @Override
    public void delete(List<String> ids) {
        Value all = new Value.Array(ids.stream().<Value>map(Value::of).toList());
        long deleted = write("DELETE FROM orders WHERE _id IN :ids", arguments("ids", all));
        if (deleted != ids.size()) {
            throw new BenchmarkFailure("Ibid deleted " + deleted + " documents of " + ids.size());
        }
    }

    @Override
    public int select(String id) {
        int fields = (int) sum(BY_ID, arguments("id", Value.of(id)), IbidSide::fields);
        if (fields == 0) {
            throw new BenchmarkFailure("Ibid did not find " + id);
        }
        return fields;
    }

    @Override
    public void index() {
        write("CREATE INDEX by_quantity ON orders (quantity, rating, price)", Value.Struct.EMPTY);
        write("CREATE INDEX by_price ON orders (price)", Value.Struct.EMPTY);
    }

    @Override
    public long byId(String id) {
        return sum(BY_ID, arguments("id", Value.of(id)), IbidSide::document);
    }

    @Override
    public long equal(int quantity, int rating) {
        return sum("SELECT *" + OF_QUANTITY, ofQuantity(quantity, rating), IbidSide::document);
    }

    @Override
    public long cheapest(double price) {
        return sum(
                "SELECT * FROM orders WHERE price >= :price ORDER BY price LIMIT 20",
                arguments("price", Value.of(price)),
                row -> QuerySide.document(row.size(), number(row, "price"), 0));
    }

    @Override
    public long filtered(String city, int zip) {
        return sum(
                "SELECT _id FROM orders WHERE address.city = :city AND address.zip < :zip",
                Value.Struct.builder(2)
                        .put("city", Value.of(city))
                        .put("zip", Value.of(zip))
                        .build(),
                row -> text(row, "_id").hashCode());
    }

    @Override
    public long grouped() {
        return sum(
                "SELECT state, COUNT(*) AS count, SUM(price) AS total, AVG(weight) AS mean FROM orders GROUP BY state",
                Value.Struct.EMPTY,
                row -> QuerySide.group(
                        text(row, "state"), (long) number(row, "count"), number(row, "total"), number(row, "mean")));
    }

    @Override
    public long joined(int quantity, int rating) {
        return sum(
                "SELECT a._id, b.price, b.weight FROM orders a JOIN orders b ON b.price = a.price"
                        + " WHERE a.quantity = :quantity AND a.rating = :rating",
                ofQuantity(quantity, rating),
                row -> text(row, "_id").hashCode()
                        + QuerySide.document(0, number(row, "price"), (long) number(row, "weight")));
    }

    @Override
    public long update(int quantity, int rating, String note) {
        return write(
                "UPDATE orders SET note = :note WHERE quantity = :quantity AND rating = :rating",
                Value.Struct.builder(3)
                        .put("note", Value.of(note))
                        .put("quantity", Value.of(quantity))
                        .put("rating", Value.of(rating))
                        .build());
    }

    private static Value.Struct arguments(String name, Value value) {
        return Value.Struct.builder(1).put(name, value).build();
    }

    private static Value.Struct ofQuantity(int quantity, int rating) {
        return Value.Struct.builder(2)
                .put("quantity", Value.of(quantity))
                .put("rating", Value.of(rating))
                .build();
    }

    private static long document(Value.Struct document) {
        return QuerySide.document(fields(document), number(document, "price"), (long) number(document, "weight"));
    }

    private static int fields(Value.Struct document) {
        int fields = 0;
        for (int i = 0; i < document.size(); i++) {
            fields += document.value(i) == Value.MISSING ? 0 : 1;
        }
        return fields;
    }

    static double number(Value.Struct row, String name) {
        return switch (row.get(name)) {
            case Value.Int(long value) -> value;
            case Value.Float(double value) -> value;
            case Value other -> throw new BenchmarkFailure("Ibid returned " + name + " as " + other);
        };
    }

    private static String text(Value.Struct row, String name) {
        if (row.get(name) instanceof Value.Text(String text)) {
            return text;
        }
        throw new BenchmarkFailure("Ibid returned no " + name);
    }

    private long sum(String statement, Value.Struct arguments, ToLongFunction<Value.Struct> each) {
        long sum = 0;
        try (Execution execution = database.execute(statement, arguments, ExecuteOptions.FLEXIBLE)) {
            for (ResultRow row = execution.next(); row != null; row = execution.next()) {
                sum += each.applyAsLong(row.value());
            }
        }
        return sum;
    }

    private long write(String statement, Value.Struct arguments) {
        try (Execution execution = database.execute(statement, arguments, ExecuteOptions.FLEXIBLE)) {
            acknowledged.incrementAndGet();
            return execution.mutatedIds().size();
        }
    }

    @Override
    public void checkDurability(int threads) {
        StoreSide.checkSyncs("Ibid", acknowledged.get(), database.syncs() - syncsBefore, threads);
    }

    @Override
    public void close() {
        database.close();
    }
}
