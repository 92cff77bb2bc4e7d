package io.ibid.bench.search;

import io.ibid.bench.BenchmarkFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** SQLite with an FTS5 index of the default kind. The index reads the text from the table, and has no copy of it. */
final class Fts5Search implements SearchSide {
    private static final int CACHE_KIB = 128 << 10;
    private static final String MATCHES = "SELECT id, entries.name FROM by_words"
            + " JOIN entries ON entries.rowid = by_words.rowid WHERE by_words MATCH ?";

    /** The subquery keeps SQLite from reading the entries that it does not return. */
    private static final String BEST = "SELECT id, name FROM (SELECT rowid AS found, bm25(by_words, 2, 1) AS score"
            + " FROM by_words WHERE by_words MATCH ? ORDER BY score LIMIT " + TOP
            + ") JOIN entries ON entries.rowid = found ORDER BY score";

    private final Connection connection;
    private final Map<String, PreparedStatement> prepared = new HashMap<>();

    Fts5Search(Path folder) {
        try {
            connection = DriverManager.getConnection(
                    "jdbc:sqlite:" + Files.createDirectories(folder).resolve("search.sqlite"));
        } catch (SQLException | IOException cause) {
            throw failure("open " + folder, cause);
        }
        execute("PRAGMA journal_mode=WAL", "PRAGMA synchronous=FULL", "PRAGMA cache_size=-" + CACHE_KIB);
    }

    @Override
    public void insert(List<Entry> entries) {
        execute("BEGIN", "CREATE TABLE entries (id TEXT NOT NULL, name TEXT NOT NULL, description TEXT NOT NULL)");
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO entries VALUES (?, ?, ?)")) {
            for (Entry entry : entries) {
                insert.setString(1, entry.id());
                insert.setString(2, entry.name());
                insert.setString(3, entry.description());
                insert.addBatch();
            }
            insert.executeBatch();
        } catch (SQLException cause) {
            throw failure("insert the entries", cause);
        }
        execute("COMMIT");
    }

    @Override
    public void index() {
        execute(
                "CREATE VIRTUAL TABLE by_words USING fts5(name, description, content=entries)",
                "INSERT INTO by_words (by_words) VALUES ('rebuild')");
    }

    @Override
    public List<Hit> matches(String query) {
        return hits(MATCHES, query);
    }

    @Override
    public List<Hit> best(String query) {
        return hits(BEST, query);
    }

    private List<Hit> hits(String sql, String query) {
        List<Hit> hits = new ArrayList<>();
        try {
            PreparedStatement statement = prepared.get(sql);
            if (statement == null) {
                statement = connection.prepareStatement(sql);
                prepared.put(sql, statement);
            }
            statement.setString(1, query);
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    hits.add(new Hit(rows.getString(1), rows.getString(2)));
                }
            }
        } catch (SQLException cause) {
            throw failure("search for " + query, cause);
        }
        return hits;
    }

    private void execute(String... statements) {
        for (String sql : statements) {
            try (Statement statement = connection.createStatement()) {
                statement.execute(sql);
            } catch (SQLException cause) {
                throw failure("run " + sql, cause);
            }
        }
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (SQLException cause) {
            throw failure("close its file", cause);
        }
    }

    private static BenchmarkFailure failure(String action, Exception cause) {
        return new BenchmarkFailure("SQLite cannot " + action + ": " + cause.getMessage(), cause);
    }
}
