package io.ibid.bench;

import io.ibid.bench.cluster.ClusterBenchmarks;
import io.ibid.bench.cold.ColdBenchmarks;
import io.ibid.bench.custody.CustodyCostBenchmark;
import io.ibid.bench.libibid.NativeBenchmarks;
import io.ibid.bench.links.LinksBenchmark;
import io.ibid.bench.postgres.PostgresBenchmarks;
import io.ibid.bench.query.QueryBenchmarks;
import io.ibid.bench.radio.RadioBenchmarks;
import io.ibid.bench.scaling.ScalingBenchmark;
import io.ibid.bench.search.SearchBenchmarks;
import io.ibid.bench.server.ServerBenchmarks;
import io.ibid.bench.store.StoreBenchmarks;
import io.ibid.bench.sync.SyncBenchmarks;
import io.ibid.bench.sync.YearsBenchmark;
import io.ibid.bench.web.WebBenchmark;
import io.ibid.bench.wire.WireBenchmarks;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The command that selects benchmarks, runs them, and prints and saves their results. */
public final class Bench {

    /** Fewer rounds give no meaningful median. */
    public static final int ROUNDS_MIN = Settings.ROUNDS_MIN;

    /** Enough if Ibid runs in the measuring JVM, because {@link Rounds} then waits for the JIT compilers. */
    private static final Duration SHORT_WARM_UP = Duration.ofSeconds(4);

    /** For rounds that start and load whole processes. */
    private static final int FEW_ROUNDS = 3;

    /** A start is short, and varies much. */
    private static final int START_ROUNDS = 15;

    private static final int TRIAL_DIVISOR = 50;

    private Bench() {}

    /**
     * The benchmarks to run, and the form of the output.
     *
     * @param names rows ({@code store/disk}) or suites ({@code store}); empty for all
     * @param json whether to print one JSON object per line instead of a table
     * @param large whether to use the large sizes
     * @param rounds the measured rounds of each row, at least 5
     * @param csv a file to which the measurements are appended, or null
     * @param folder a folder on the disk to measure, or null for the temporary directory
     * @param page one of docs/performance*.md, to run its benchmarks instead of the named ones and write their figures
     *     into it; or null
     */
    public record Options(
            List<String> names,
            boolean json,
            boolean large,
            int rounds,
            @Nullable Path csv,
            @Nullable Path folder,
            @Nullable Path page) {

        /** @throws IllegalArgumentException when there are too few rounds */
        public Options {
            if (rounds < Settings.ROUNDS_MIN) {
                throw new IllegalArgumentException("a median needs at least " + Settings.ROUNDS_MIN + " rounds");
            }
            names = List.copyOf(names);
        }
    }

    /** Returns all benchmarks, in the order in which they run. */
    public static List<Benchmark> all() {
        List<Benchmark> rows = new ArrayList<>(StoreBenchmarks.all());
        rows.addAll(SyncBenchmarks.all());
        rows.addAll(WireBenchmarks.all());
        rows.add(new YearsBenchmark("years/shop"));
        rows.add(new LinksBenchmark());
        rows.addAll(RadioBenchmarks.all(1));
        rows.addAll(CustodyCostBenchmark.all());
        rows.addAll(QueryBenchmarks.all());
        rows.addAll(StoreBenchmarks.underSchema());
        rows.addAll(SearchBenchmarks.all(1));
        rows.add(new ScalingBenchmark(List.of(ScalingBenchmark.NAME)));
        rows.addAll(ColdBenchmarks.all());
        rows.addAll(ServerBenchmarks.all());
        rows.addAll(ServerBenchmarks.ofLargeSets(1));
        rows.addAll(ClusterBenchmarks.all());
        rows.addAll(PostgresBenchmarks.all(1));
        rows.add(new WebBenchmark());
        rows.addAll(NativeBenchmarks.all(1));
        return List.copyOf(rows);
    }

    /** Returns the benchmarks that the names select. A name is that of a row or of a whole suite. */
    public static List<Benchmark> named(List<String> names) {
        if (names.isEmpty()) {
            return all().stream().filter(Benchmark::runsByDefault).toList();
        }
        List<String> filters = names.stream().filter(ScalingBenchmark::isFilter).toList();
        Stream<Benchmark> rows = all().stream()
                .filter(row -> !(row instanceof ScalingBenchmark))
                .filter(row -> names.stream()
                        .anyMatch(name -> row.name().equals(name) || row.name().startsWith(name + "/")));
        return Stream.concat(rows, filters.isEmpty() ? Stream.of() : Stream.of(new ScalingBenchmark(filters)))
                .toList();
    }

    /**
     * Returns the steps that fill a page. They must take less than half an hour on two cores.
     *
     * @param divisor divides the large sizes, for tests
     */
    private static List<Step> stepsOf(String page, int divisor) {
        if (page.contains("| `web/")) {
            return List.of(Step.unwarmed(new WebBenchmark(), Settings.ROUNDS_MIN));
        }
        if (page.contains("| `native/")) {
            return NativeBenchmarks.all(divisor).stream()
                    .map(row -> Step.unwarmed(row, Settings.ROUNDS_MIN))
                    .toList();
        }
        if (page.contains("| `cold/first-row`")) {
            List<Benchmark> cold = ColdBenchmarks.all(divisor);
            return List.of(
                    Step.unwarmed(find(cold, "cold/first-row"), START_ROUNDS),
                    Step.unwarmed(find(cold, "cold/peers"), Settings.ROUNDS_MIN));
        }
        if (page.contains("| `radio/")) {
            return RadioBenchmarks.all(divisor).stream()
                    .map(row -> Step.unwarmed(row, Settings.ROUNDS_MIN))
                    .toList();
        }
        if (page.contains("| `sharing/")) {
            return ServerBenchmarks.ofLargeSets(divisor).stream()
                    .map(row -> Step.warmed(row, SHORT_WARM_UP))
                    .toList();
        }
        if (page.contains("| `wire/foreign-changes`")) {
            return stepsOfFleet(divisor);
        }
        if (page.contains("| `search/")) {
            List<Benchmark> search = SearchBenchmarks.all(divisor);
            return List.of(
                    Step.warmed(find(search, "search/queries"), SHORT_WARM_UP),
                    new Step(find(search, "search/build"), FEW_ROUNDS, SHORT_WARM_UP),
                    Step.unwarmed(find(search, "search/typing"), FEW_ROUNDS));
        }
        return Stream.concat(stepsOnAllStores(divisor).stream(), stepsOnRocksDb(divisor).stream())
                .toList();
    }

    private static List<Step> stepsOfFleet(int divisor) {
        return List.of(
                new Step(find("wire/foreign-changes"), FEW_ROUNDS, SHORT_WARM_UP),
                Step.unwarmed(find("wire/past-writers"), 1),
                Step.unwarmed(find("mesh/meeting"), 1),
                new Step(find("query/after-deletions"), FEW_ROUNDS, SHORT_WARM_UP),
                Step.unwarmed(ServerBenchmarks.devicesOfColdServer(divisor), 1),
                Step.unwarmed(ServerBenchmarks.devicesOfWarmServer(divisor), 1),
                Step.warmed(find("server/writes"), Settings.WARM_UP),
                Step.warmed(find(PostgresBenchmarks.all(divisor), "postgres/push"), SHORT_WARM_UP),
                Step.unwarmed(find(ColdBenchmarks.all(divisor), "cold/write-wait"), FEW_ROUNDS));
    }

    private static List<Step> stepsOnAllStores(int divisor) {
        List<Benchmark> cold = ColdBenchmarks.all(divisor);
        List<String> reads = List.of("query/by-id", "query/scan-filter-2-nested", "query/join-1000-by-index");
        List<String> statements = new ArrayList<>(reads);
        statements.addAll(List.of("query/update-by-index", "query/insert-1000"));
        return Stream.of(
                        Step.unwarmed(find(cold, "cold/open"), FEW_ROUNDS),
                        Step.unwarmed(find(cold, "cold/first-10k"), FEW_ROUNDS),
                        Step.unwarmed(find(cold, "cold/update"), 1),
                        Step.unwarmed(find(cold, "cold/small-heap"), 1),
                        Step.warmed(find("store/insert-100"), SHORT_WARM_UP),
                        Step.warmed(find("store/insert-1"), SHORT_WARM_UP),
                        Step.warmed(find("store/update-8threads"), SHORT_WARM_UP),
                        Step.warmed(find("store/delete-100"), SHORT_WARM_UP),
                        Step.unwarmed(StoreBenchmarks.disk(100_000 / divisor), 1),
                        Step.warmed(QueryBenchmarks.together(100_000 / divisor, statements), SHORT_WARM_UP),
                        Step.warmed(QueryBenchmarks.beyondCache(100_000 / divisor, reads), SHORT_WARM_UP),
                        Step.unwarmed(find(cold, "cold/wake-ups"), 1))
                .map(Step::withAllStores)
                .toList();
    }

    private static List<Step> stepsOnRocksDb(int divisor) {
        List<String> queries =
                List.of("query/index-equality-1pct", "query/index-range-order-limit20", "query/group-3-aggregates");
        List<Benchmark> postgres = PostgresBenchmarks.all(divisor);
        return List.of(
                Step.unwarmed(find(ColdBenchmarks.all(divisor), "cold/first-100k"), FEW_ROUNDS),
                Step.warmed(QueryBenchmarks.together(100_000 / divisor, queries), SHORT_WARM_UP),
                Step.warmed(find("schema/insert-100"), SHORT_WARM_UP),
                Step.warmed(find("schema/insert-1"), SHORT_WARM_UP),
                Step.warmed(find("schema/update-8threads"), SHORT_WARM_UP),
                Step.warmed(find("sync/first-10k"), Settings.WARM_UP),
                Step.warmed(find("sync/update-latency"), SHORT_WARM_UP),
                Step.unwarmed(find("sync/update-bytes"), 1),
                Step.warmed(find("sync/list-append"), SHORT_WARM_UP),
                Step.unwarmed(find("sync/hundred-changes"), 1),
                Step.unwarmed(find("links/transfers"), 1),
                Step.warmed(find("server/reads"), Settings.WARM_UP),
                Step.warmed(find("server/archive"), Settings.WARM_UP),
                Step.warmed(find(postgres, "postgres/pull"), SHORT_WARM_UP),
                Step.unwarmed(find(postgres, "postgres/latency"), Settings.ROUNDS_MIN),
                new Step(find("cluster/failover"), FEW_ROUNDS, Settings.WARM_UP));
    }

    private static Benchmark find(String name) {
        return find(all(), name);
    }

    private static Benchmark find(List<Benchmark> benchmarks, String name) {
        return benchmarks.stream()
                .filter(benchmark -> benchmark.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        List<String> names = new ArrayList<>(List.of(arguments));
        boolean json = names.remove("--json");
        boolean large = names.remove("--long");
        Path folder = null;
        for (String argument : arguments) {
            if (argument.startsWith("--folder=") && names.remove(argument)) {
                folder = Path.of(argument.substring("--folder=".length()));
            }
        }
        PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
        PrintWriter progress = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
        System.exit(run(new Options(names, json, large, Settings.ROUNDS, null, folder, null), out, progress));
    }

    /**
     * Runs the benchmarks and prints their results.
     *
     * @return 0; 1 if a row could not be measured; 2 if a name matches no row, or the page has no tables
     */
    public static int run(Options options, PrintWriter out, PrintWriter progress)
            throws IOException, InterruptedException {
        for (String name : options.names()) {
            if (named(List.of(name)).isEmpty()) {
                progress.println("error: there is no benchmark \"" + name + "\"; there are "
                        + String.join(", ", all().stream().map(Benchmark::name).toList()));
                return 2;
            }
        }
        Path page = options.page();
        if (page != null && !(Files.isRegularFile(page) && Page.isPage(Files.readString(page)))) {
            progress.println("error: " + page
                    + " is no page with tables of benchmarks; name docs/performance.md or a copy of it");
            return 2;
        }
        List<Step> steps = page != null
                ? stepsOf(Files.readString(page), 1)
                : named(options.names()).stream()
                        .map(row -> new Step(row, options.rounds(), Settings.WARM_UP).withAllStores())
                        .toList();
        return run(steps, options, out, progress);
    }

    /**
     * Runs the steps. A step that fails loses only its own rows. The page is written after each step, so an interrupted
     * run keeps its rows too.
     */
    static int run(List<Step> steps, Options options, PrintWriter out, PrintWriter progress)
            throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory(place(options), "ibid-bench-");
        List<Measurement> measurements = new ArrayList<>();
        int failed = 0;
        long startNs = System.nanoTime();
        try {
            for (Step step : options.page() == null ? steps : withoutImpossible(steps, progress)) {
                String name = step.benchmark().name();
                progress.println(
                        "measuring " + name + " after " + since(startNs).toSeconds() + " s ...");
                try {
                    List<Measurement> measured = measure(step, options.large(), folder);
                    measurements.addAll(measured);
                    measured.forEach(measurement -> progress.println("  " + Report.line(measurement)));
                    if (options.json()) {
                        measured.forEach(measurement -> out.println(measurement.json()));
                        out.flush();
                    }
                } catch (IOException | RuntimeException | AssertionError failure) {
                    progress.println("error: " + name + ": "
                            + (failure instanceof BenchmarkFailure ? failure.getMessage() : failure));
                    failed++;
                }
                Path page = options.page();
                if (page != null) {
                    String run = Page.describeRun(folder, since(startNs));
                    Files.writeString(page, Page.fill(Files.readString(page), run, measurements));
                    SpeedChart.redrawBeside(page);
                }
            }
        } finally {
            Folders.delete(folder);
        }
        if (!options.json()) {
            Report.print(measurements, out);
        }
        if (options.csv() != null) {
            ResultsFile.append(options.csv(), measurements);
        }
        return failed == 0 ? 0 : 1;
    }

    /**
     * Fills a page from one round at small sizes. That shows that its benchmarks work, but the figures mean nothing.
     *
     * @return 0, or 1 if a row could not be measured
     */
    public static int runTrial(Path page, Path folder, PrintWriter progress) throws IOException, InterruptedException {
        List<Step> steps = stepsOf(Files.readString(page), TRIAL_DIVISOR).stream()
                .map(step -> new Step(step.benchmark(), 1, Duration.ZERO, step.stores()))
                .toList();
        return run(steps, new Options(List.of(), false, false, ROUNDS_MIN, null, folder, page), progress, progress);
    }

    private static List<Step> withoutImpossible(List<Step> steps, PrintWriter progress) {
        List<Step> possible = new ArrayList<>();
        for (Step step : steps) {
            Benchmark row = step.benchmark();
            row.missingProgram()
                    .ifPresentOrElse(
                            program -> progress.println(
                                    "leaving out " + row.name() + ", because this machine has no " + program),
                            () -> possible.add(step));
        }
        return possible;
    }

    private static List<Measurement> measure(Step step, boolean large, Path folder)
            throws IOException, InterruptedException {
        Path own = Files.createDirectory(folder.resolve(step.benchmark().name().replace('/', '-')));
        try {
            return step.benchmark().run(new Settings(step.rounds(), step.warmUp(), large, own, step.stores()));
        } finally {
            Folders.delete(own);
        }
    }

    private static Duration since(long startNs) {
        return Duration.ofNanos(System.nanoTime() - startNs);
    }

    /**
     * Returns the folder to measure in. Uses the working directory if the temporary directory is in memory, where
     * fsyncs cost nothing.
     */
    private static Path place(Options options) throws IOException {
        Path chosen = options.folder();
        if (chosen != null) {
            return Files.createDirectories(chosen);
        }
        Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
        return Files.getFileStore(temporary).type().equals("tmpfs")
                ? Path.of("").toAbsolutePath()
                : temporary;
    }

    /** A CSV file with one line per measurement, for comparing releases. */
    private static final class ResultsFile {

        private static final String HEAD =
                "date,java,processors,bench,reference,value,referenceValue,unit,better,ratio,ratioMin,ratioMax,goal,met";

        static void append(Path file, List<Measurement> measurements) throws IOException {
            List<String> lines = new ArrayList<>();
            if (!Files.exists(file)) {
                lines.add(HEAD);
            }
            String run = LocalDate.now(ZoneOffset.UTC) + "," + Runtime.version().feature() + ","
                    + Runtime.getRuntime().availableProcessors() + ",";
            for (Measurement one : measurements) {
                lines.add(run + one.bench() + "," + one.reference() + "," + Measurement.number(one.value()) + ","
                        + Measurement.number(one.referenceValue()) + "," + one.unit() + ","
                        + one.better().text() + ","
                        + Measurement.number(one.ratio()) + "," + Measurement.number(one.ratioMin()) + ","
                        + Measurement.number(one.ratioMax()) + ","
                        + (one.goal() == null ? "" : Measurement.number(one.goal())) + ","
                        + (one.met() == null ? "" : one.met()));
            }
            Files.write(file, lines, StandardCharsets.UTF_8, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }
    }
}
