package io.ibid.bench.side;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Documents.Document;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/**
 * SQLite as an app would use it for documents: JSON in a column, indexes on expressions, prepared statements, a
 * write-ahead log with an fsync at every commit, and as much cache as Ibid. Jackson parses each whole document once.
 * Threads share one connection, which is faster than one connection each, because separate connections find the
 * database busy and sleep.
 */
public final class SqliteSide implements QuerySide {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String PRICE = "document ->> '$.price'";
    private static final String OF_QUANTITY =
            " FROM orders WHERE document ->> '$.quantity' = ? AND document ->> '$.rating' = ?";

    public static final String JOINED = "SELECT a.id, b.document ->> '$.price', b.document ->> '$.weight' FROM orders a"
            + " JOIN orders b ON b.document ->> '$.price' = a.document ->> '$.price'"
            + " WHERE a.document ->> '$.quantity' = ? AND a.document ->> '$.rating' = ?";

    private static final int SYNCHRONOUS_FULL = 2;

    /** Text is faster to write and to read whole, and binary JSON is faster to query. */
    public enum Layout {
        /** The key is SQLite's hidden number, and the id is in an index. */
        TEXT("TEXT NOT NULL)", "?", "document", "json_set"),
        /** The table is a tree by id. */
        TEXT_WITHOUT_ROWID("TEXT NOT NULL) WITHOUT ROWID", "?", "document", "json_set"),
        BINARY("BLOB NOT NULL)", "jsonb(?)", "json(document)", "jsonb_set");

        private final String columnType;
        private final String written;
        private final String read;
        private final String set;

        Layout(String columnType, String written, String read, String set) {
            this.columnType = columnType;
            this.written = written;
            this.read = read;
            this.set = set;
        }
    }

    private final Connection connection;
    private final PreparedStatement insert;
    private final PreparedStatement updateById;
    private final PreparedStatement deleteById;
    private final PreparedStatement byId;
    private final PreparedStatement equal;
    private final PreparedStatement cheapest;
    private final PreparedStatement filtered;
    private final PreparedStatement grouped;
    private final PreparedStatement joined;
    private final PreparedStatement update;

    public SqliteSide(Path folder, Layout layout) {
        this(folder, layout, 1);
    }

    /** @param stores how many Ibid stores share the budget of page caches. All but the first also have a block cache */
    public SqliteSide(Path folder, Layout layout, int stores) {
        long shareKib = Runtime.getRuntime().maxMemory() / 16 >> 10;
        long cacheKib = Math.min(128 << 10, stores == 1 ? shareKib / 2 : shareKib / stores + shareKib);
        Path file = folder.resolve("bench.sqlite");
        try {
            Files.createDirectories(folder);
            connection = DriverManager.getConnection("jdbc:sqlite:" + file);
            execute("PRAGMA journal_mode=WAL");
            execute("PRAGMA synchronous=FULL");
            execute("PRAGMA cache_size=-" + cacheKib);
            execute("CREATE TABLE orders (id TEXT PRIMARY KEY NOT NULL, document " + layout.columnType);
            connection.setAutoCommit(false);
            String whole = "SELECT " + layout.read;
            String set = "UPDATE orders SET document = " + layout.set;
            insert =
                    connection.prepareStatement("INSERT INTO orders (id, document) VALUES (?, " + layout.written + ")");
            updateById = connection.prepareStatement(set + "(document, '$.counter', ?) WHERE id = ?");
            deleteById = connection.prepareStatement("DELETE FROM orders WHERE id = ?");
            byId = connection.prepareStatement(whole + " FROM orders WHERE id = ?");
            equal = connection.prepareStatement(whole + OF_QUANTITY);
            cheapest = connection.prepareStatement(
                    whole + " FROM orders WHERE " + PRICE + " >= ? ORDER BY " + PRICE + " LIMIT 20");
            filtered = connection.prepareStatement("SELECT id FROM orders"
                    + " WHERE document ->> '$.address.city' = ? AND document ->> '$.address.zip' < ?");
            grouped = connection.prepareStatement("SELECT document ->> '$.state', COUNT(*), SUM(" + PRICE
                    + "), AVG(document ->> '$.weight') FROM orders GROUP BY document ->> '$.state'");
            joined = connection.prepareStatement(JOINED);
            update = connection.prepareStatement(set + "(document, '$.note', ?)"
                    + " WHERE document ->> '$.quantity' = ? AND document ->> '$.rating' = ?");
        } catch (SQLException | IOException cause) {
            throw new BenchmarkFailure("SQLite cannot open " + file + ": " + cause.getMessage(), cause);
        }
    }

    private void execute(String statement) throws SQLException {
        try (Statement setup = connection.createStatement()) {
            setup.execute(statement);
        }
    }

    @Override
    public void insert(List<Document> documents) {
        insertTimed(documents);
    }

    /** Inserts in one transaction; returns the nanoseconds that its commit took. */
    public synchronized long insertTimed(List<Document> documents) {
        try {
            for (Document document : documents) {
                insert.setString(1, document.id());
                insert.setString(2, document.json());
                insert.executeUpdate();
            }
            long start = System.nanoTime();
            connection.commit();
            return System.nanoTime() - start;
        } catch (SQLException cause) {
            throw failure(cause);
        }
    }

    @Override
    public synchronized void update(String id, long value) {
        try {
            updateById.setLong(1, value);
            updateById.setString(2, id);
            if (updateById.executeUpdate() != 1) {
                throw new BenchmarkFailure("SQLite did not find " + id);
            }
            connection.commit();
        } catch (SQLException cause) {
            throw failure(cause);
        }
    }

    @Override
    public synchronized void delete(List<String> ids) {
        try {
            for (String id : ids) {
                deleteById.setString(1, id);
                if (deleteById.executeUpdate() != 1) {
                    throw new BenchmarkFailure("SQLite did not find " + id);
                }
            }
            connection.commit();
        } catch (SQLException cause) {
            throw failure(cause);
        }
    }

    @Override
    public synchronized int select(String id) {
        int fields = (int) sum(byId, to -> to.setString(1, id), row -> fields(parsed(row)));
        if (fields == 0) {
            throw new BenchmarkFailure("SQLite did not find " + id);
        }
        return fields;
    }

    /** Creates the indexes. The first includes the id, so that it covers the left side of {@link #joined}, as Ibid's does. */
    @Override
    public void index() {
        try {
            execute("CREATE INDEX by_quantity ON orders"
                    + " (document ->> '$.quantity', document ->> '$.rating', document ->> '$.price', id)");
            execute("CREATE INDEX by_price ON orders (document ->> '$.price')");
            connection.commit();
        } catch (SQLException cause) {
            throw failure(cause);
        }
    }

    @Override
    public long byId(String id) {
        return sum(byId, to -> to.setString(1, id), SqliteSide::document);
    }

    @Override
    public long equal(int quantity, int rating) {
        return sum(equal, ofQuantity(quantity, rating), SqliteSide::document);
    }

    @Override
    public long cheapest(double price) {
        return sum(cheapest, to -> to.setDouble(1, price), row -> {
            JsonNode document = parsed(row);
            return QuerySide.document(document.size(), document.path("price").doubleValue(), 0);
        });
    }

    @Override
    public long filtered(String city, int zip) {
        return sum(
                filtered,
                to -> {
                    to.setString(1, city);
                    to.setInt(2, zip);
                },
                row -> row.getString(1).hashCode());
    }

    @Override
    public long grouped() {
        return sum(
                grouped,
                to -> {},
                row -> QuerySide.group(row.getString(1), row.getLong(2), row.getDouble(3), row.getDouble(4)));
    }

    @Override
    public long joined(int quantity, int rating) {
        return sum(
                joined,
                ofQuantity(quantity, rating),
                row -> row.getString(1).hashCode() + QuerySide.document(0, row.getDouble(2), row.getLong(3)));
    }

    @Override
    public long update(int quantity, int rating, String note) {
        try {
            update.setString(1, note);
            update.setInt(2, quantity);
            update.setInt(3, rating);
            long updated = update.executeUpdate();
            connection.commit();
            return updated;
        } catch (SQLException cause) {
            throw failure(cause);
        }
    }

    private static Binding ofQuantity(int quantity, int rating) {
        return to -> {
            to.setInt(1, quantity);
            to.setInt(2, rating);
        };
    }

    private static JsonNode parsed(ResultSet row) throws SQLException {
        try {
            return JSON.readTree(row.getString(1));
        } catch (JsonProcessingException cause) {
            throw new BenchmarkFailure("SQLite returned no JSON: " + cause.getMessage(), cause);
        }
    }

    private static long document(ResultSet row) throws SQLException {
        JsonNode document = parsed(row);
        return QuerySide.document(
                fields(document),
                document.path("price").doubleValue(),
                document.path("weight").longValue());
    }

    private static int fields(JsonNode document) {
        int fields = 0;
        for (JsonNode field : document) {
            fields += field.isMissingNode() ? 0 : 1;
        }
        return fields;
    }

    private interface Binding {
        void to(PreparedStatement statement) throws SQLException;
    }

    private interface RowSum {
        long of(ResultSet row) throws SQLException;
    }

    private static long sum(PreparedStatement query, Binding binding, RowSum each) {
        long sum = 0;
        try {
            binding.to(query);
            try (ResultSet rows = query.executeQuery()) {
                while (rows.next()) {
                    sum += each.of(rows);
                }
            }
            return sum;
        } catch (SQLException cause) {
            throw failure(cause);
        }
    }

    /** Returns SQLite's query plan for a statement. */
    public String plan(String statement) {
        StringBuilder plan = new StringBuilder();
        try (Statement explain = connection.createStatement();
                ResultSet rows = explain.executeQuery("EXPLAIN QUERY PLAN " + statement)) {
            while (rows.next()) {
                plan.append(rows.getString("detail")).append('\n');
            }
        } catch (SQLException cause) {
            throw failure(cause);
        }
        return plan.toString();
    }

    /** Reads the settings back. The rows of {@code store} also check that a commit takes as long as the disk does. */
    @Override
    public synchronized void checkDurability(int threads) {
        try (Statement read = connection.createStatement()) {
            String journal = read.executeQuery("PRAGMA journal_mode").getString(1);
            int synchronous = read.executeQuery("PRAGMA synchronous").getInt(1);
            if (!journal.equals("wal") || synchronous != SYNCHRONOUS_FULL) {
                throw new BenchmarkFailure(
                        "SQLite runs with journal_mode " + journal + " and synchronous " + synchronous);
            }
        } catch (SQLException cause) {
            throw failure(cause);
        }
    }

    @Override
    public synchronized void close() {
        try {
            connection.commit();
            connection.close();
        } catch (SQLException cause) {
            throw failure(cause);
        }
    }

    private static BenchmarkFailure failure(Exception cause) {
        return new BenchmarkFailure("SQLite failed: " + cause.getMessage(), cause);
    }
}
