package io.ibid.bench.postgres;

import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Better;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.bench.StoreVariant;
import io.ibid.bench.server.Load;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.Logins;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.testbed.ClusterFailure;
import io.ibid.testbed.Fields;
import io.ibid.testbed.LocalCluster;
import io.ibid.testbed.LocalPostgres;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** The rows {@code postgres/*}. Each has a new PostgreSQL with its default settings, so both sides fsync. */
public final class PostgresBenchmarks {
    private static final String RATE = "rows/s";
    private static final String DECODER = "pg_recvlogical";
    private static final double RATE_GOAL = 5_000;
    private static final double LATENCY_GOAL_MS = 50;
    private static final int ROWS_PER_TRANSACTION = 100;
    private static final int COMMITS_PER_ROUND = 30;

    private PostgresBenchmarks() {}

    /** @param divisor divides the sizes, for tests */
    public static List<Benchmark> all(int divisor) {
        return List.of(
                new Row("postgres/pull", 20_000 / divisor, PostgresBenchmarks::pull),
                new Row("postgres/push", 10_000 / divisor, PostgresBenchmarks::push),
                new Row("postgres/latency", COMMITS_PER_ROUND, PostgresBenchmarks::latency));
    }

    /** From the first of many small transactions until the last row is durable in Ibid. */
    private static List<Measurement> pull(Row row, LocalPostgres postgres, Settings settings)
            throws IOException, InterruptedException {
        try (Connected ibid = new Connected(postgres, settings, "pulled");
                Decoded decoded = new Decoded(postgres)) {
            ibid.connect();
            List<Rounds.Side> sides = List.of(
                    slice -> row.size / ibid.pull(row.size, ROWS_PER_TRANSACTION),
                    slice -> row.size / decoded.pull(row.size, ROWS_PER_TRANSACTION));
            Rounds rounds = Rounds.take(settings, 1, Better.HIGHER, sides);
            ibid.verify();
            return List.of(rounds.bounded(row.name, DECODER, 1, RATE, Better.HIGHER, RATE_GOAL));
        }
    }

    /** From the first insert over HTTP until PostgreSQL has committed the last row. */
    private static List<Measurement> push(Row row, LocalPostgres postgres, Settings settings)
            throws IOException, InterruptedException {
        try (Connected ibid = new Connected(postgres, settings, "pushed");
                Items plain = new Items(postgres, "plain")) {
            ibid.connect();
            Rounds.Side inserts = slice -> {
                long startNs = System.nanoTime();
                plain.insert(row.size);
                return row.size / secondsSince(startNs);
            };
            Rounds rounds =
                    Rounds.take(settings, 1, Better.HIGHER, List.of(slice -> row.size / ibid.push(row.size), inserts));
            ibid.verify();
            return List.of(rounds.bounded(row.name, "batched-inserts", 1, RATE, Better.HIGHER, RATE_GOAL));
        }
    }

    /** From sending an INSERT to PostgreSQL until the observer of a device has the row. */
    private static List<Measurement> latency(Row row, LocalPostgres postgres, Settings settings)
            throws IOException, InterruptedException {
        DatabaseOptions options = StoreVariant.ROCKSDB.chosenIn(
                DatabaseOptions.peer(settings.folder().resolve("device"), LocalCluster.MAIN_DATABASE));
        try (Connected ibid = new Connected(postgres, settings, "observed");
                Decoded decoded = new Decoded(postgres);
                OpenDatabase device = OpenDatabase.open(options)) {
            ibid.connect();
            BlockingQueue<Long> observed = new LinkedBlockingQueue<>();
            device.subscribe("SELECT * FROM items", Value.Struct.EMPTY);
            device.observe(
                    "SELECT _id FROM items ORDER BY _id DESC LIMIT 1",
                    Value.Struct.EMPTY,
                    ExecuteOptions.FLEXIBLE,
                    result -> result.rest().forEach(newest -> observed.add(Fields.number(newest.value(), "_id"))));
            device.sync().logins().use(ServerAddress.parse(ibid.url()), Logins.DEVELOPMENT, Load.API_KEY);
            device.sync().start(List.of(), List.of(ibid.url()));
            Rounds.Side toObserver = slice -> {
                long startNs = System.nanoTime();
                ibid.items.generate(1, 1);
                Long id = observed.poll(2, TimeUnit.MINUTES);
                if (id == null || id != ibid.items.last()) {
                    throw new BenchmarkFailure("the observer got " + id + " instead of row " + ibid.items.last());
                }
                return 1e3 * secondsSince(startNs);
            };
            Rounds rounds = Rounds.take(
                    settings, row.size, Better.LOWER, List.of(toObserver, slice -> 1e3 * decoded.pull(1, 1)));
            return List.of(rounds.bounded(row.name, DECODER, 1, "ms", Better.LOWER, LATENCY_GOAL_MS));
        }
    }

    static double secondsSince(long startNs) {
        return (System.nanoTime() - startNs) / 1e9;
    }

    @FunctionalInterface
    private interface Work {
        List<Measurement> measure(Row row, LocalPostgres postgres, Settings settings)
                throws IOException, InterruptedException;
    }

    /** @param size the number of table rows that one measurement moves */
    private record Row(String name, int size, Work work) implements Benchmark {
        @Override
        public boolean runsByDefault() {
            return false;
        }

        @Override
        public Optional<String> missingProgram() {
            return LocalPostgres.find().isPresent() ? Optional.empty() : Optional.of("PostgreSQL");
        }

        @Override
        public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
            try (LocalPostgres postgres = LocalPostgres.create()) {
                return work.measure(this, postgres, settings);
            } catch (ClusterFailure e) {
                throw new BenchmarkFailure(String.valueOf(e.getMessage()), e);
            }
        }
    }
}
