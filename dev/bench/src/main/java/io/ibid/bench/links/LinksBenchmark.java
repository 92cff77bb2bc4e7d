package io.ibid.bench.links;

import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Better;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import io.ibid.bench.links.Transfer.Cost;
import io.ibid.bench.links.Transfer.Direction;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Transfers over slow and breaking links, each compared with the same transfer over an unbroken link of 50 kB/s. They
 * wait for their links and not for the processor, so all run side by side, and once. A transfer that does not arrive
 * has the value infinity.
 */
public final class LinksBenchmark implements Benchmark {
    private static final Shape UNBROKEN = Shape.steady(50_000);
    private static final Duration LONG_LOGIN = Duration.ofDays(1);
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final double BYTES_RATIO_GOAL = 1.3;

    record Case(String name, Backlog backlog, Shape link, Duration loginLifetime) {}

    private final List<Case> cases;

    public LinksBenchmark() {
        this(standardCases());
    }

    LinksBenchmark(List<Case> cases) {
        this.cases = cases;
    }

    private static List<Case> standardCases() {
        Shape breaking = UNBROKEN.breakingEvery(10_000);
        Backlog backlog = new Backlog(300, 1, 4_000);
        return List.of(
                new Case("backlog", backlog, breaking, LONG_LOGIN),
                new Case("document", new Backlog(1, 1, 1_500_000), breaking, LONG_LOGIN),
                new Case("transaction", new Backlog(1, 300, 4_000), breaking, LONG_LOGIN),
                new Case("renewal", backlog, Shape.steady(25_000), Duration.ofMinutes(1)),
                new Case("trickle", new Backlog(20, 1, 2_000), Shape.steady(1_000), LONG_LOGIN));
    }

    @Override
    public String name() {
        return "links/transfers";
    }

    @Override
    public List<Measurement> run(Settings settings) throws InterruptedException {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            Runs runs = new Runs(threads, settings.folder());
            List<Row> rows = new ArrayList<>();
            for (Case one : cases) {
                for (Direction direction : Direction.values()) {
                    rows.add(new Row(
                            "links/" + one.name() + "-" + direction.name().toLowerCase(Locale.ROOT),
                            runs.start(new Transfer(one.backlog(), direction, one.link(), one.loginLifetime())),
                            runs.start(new Transfer(one.backlog(), direction, UNBROKEN, LONG_LOGIN)),
                            (double) one.backlog().bytes() / one.link().bytesPerSecond()));
                }
            }
            List<Measurement> measurements = new ArrayList<>();
            for (Row row : rows) {
                measurements.addAll(row.measurements());
            }
            return measurements;
        } catch (ExecutionException e) {
            throw new BenchmarkFailure("a transfer has failed: " + e.getCause());
        }
    }

    /** Runs each distinct transfer once, in a folder of its own. */
    private static final class Runs {
        private final ExecutorService threads;
        private final Path folder;
        private final Map<Transfer, Future<Cost>> started = new LinkedHashMap<>();

        Runs(ExecutorService threads, Path folder) {
            this.threads = threads;
            this.folder = folder;
        }

        Future<Cost> start(Transfer transfer) {
            Path own = folder.resolve("transfer-" + started.size());
            return started.computeIfAbsent(transfer, unused -> threads.submit(() -> transfer.measure(own, LIMIT)));
        }
    }

    /** @param payloadSeconds the time that the link needs for the documents' text alone */
    private record Row(String name, Future<Cost> shaped, Future<Cost> unbroken, double payloadSeconds) {
        List<Measurement> measurements() throws InterruptedException, ExecutionException {
            Cost cost = shaped.get();
            return List.of(
                    line(name, cost.bytes(), "unbroken link", unbroken.get().bytes(), "B", BYTES_RATIO_GOAL),
                    line(name + "-time", cost.seconds(), "payload alone", payloadSeconds, "s", null));
        }

        private static Measurement line(
                String name,
                double value,
                String reference,
                double referenceValue,
                String unit,
                @Nullable Double goal) {
            double ratio = value / referenceValue;
            return new Measurement(
                    name, reference, value, referenceValue, unit, Better.LOWER, ratio, ratio, ratio, goal, false);
        }
    }
}
