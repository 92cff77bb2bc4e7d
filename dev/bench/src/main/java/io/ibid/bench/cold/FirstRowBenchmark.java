package io.ibid.bench.cold;

import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Better;
import io.ibid.bench.ChildJvm;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.bench.StoreVariant;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/**
 * From the start of a JVM to the first row of a small existing database, beside sqlite-jdbc without flags. The row with
 * {@code -cached} starts from a class cache, as the templates do.
 */
record FirstRowBenchmark(String name) implements Benchmark {
    private static final int DOCUMENTS = 100;

    /** Prints the number of rows in the file that its argument names, and fills a new file first. */
    static final class SqliteCount {
        private SqliteCount() {}

        public static void main(String[] arguments) throws SQLException {
            boolean isNew = !Path.of(arguments[0]).toFile().exists();
            try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + arguments[0]);
                    Statement statement = connection.createStatement()) {
                if (isNew) {
                    statement.execute("PRAGMA journal_mode=WAL");
                    statement.execute("CREATE TABLE orders AS WITH RECURSIVE n(id) AS"
                            + " (SELECT 1 UNION ALL SELECT id + 1 FROM n LIMIT " + DOCUMENTS + ") SELECT id FROM n");
                }
                try (ResultSet row = statement.executeQuery("SELECT COUNT(*) FROM orders")) {
                    System.out.println(row.getLong(1));
                }
            }
        }
    }

    /** The cache needs a class path of jars. */
    @Override
    public boolean runsByDefault() {
        return false;
    }

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        List<String> cacheOptions = TrainedCache.options(settings);
        LoadedFolder loaded = LoadedFolder.create(settings, StoreVariant.SORTED, DOCUMENTS);
        Path file = settings.folder().resolve("orders.sqlite");
        double unused = sqliteMs(file); // fills it
        Rounds rounds = Rounds.take(
                settings,
                1,
                Better.LOWER,
                List.of(
                        slice -> ibidMs(loaded, List.of()),
                        slice -> sqliteMs(file),
                        slice -> ibidMs(loaded, cacheOptions)));
        return List.of(
                rounds.compare(name, "sqlite", 1, "ms", Better.LOWER, null),
                rounds.from(2).compare(name + "-cached", "sqlite", 1, "ms", Better.LOWER, null));
    }

    private static double ibidMs(LoadedFolder loaded, List<String> options) throws IOException {
        long startedNs = System.nanoTime();
        try (AppProcess app = new AppProcess(loaded.path(), loaded.store(), options)) {
            return millisUntil(app.call("count"), startedNs);
        }
    }

    private static double sqliteMs(Path file) throws IOException {
        long startedNs = System.nanoTime();
        try (ChildJvm jvm = new ChildJvm(AppClassPath.ofSqlite(), SqliteCount.class, List.of(), file)) {
            return millisUntil(Long.parseLong(jvm.readLine()), startedNs);
        }
    }

    private static double millisUntil(long counted, long startedNs) {
        if (counted != DOCUMENTS) {
            throw new BenchmarkFailure("the database has " + counted + " documents instead of " + DOCUMENTS);
        }
        return (System.nanoTime() - startedNs) / 1e6;
    }
}
