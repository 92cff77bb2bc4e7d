package io.ibid.bench.scaling;

import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Folders;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import io.ibid.bench.libibid.Programs;
import io.ibid.bench.web.NpmProject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Times every feature at two sizes, and returns the factors, the worst first. A row is called
 * {@code scaling/WAY/FEATURE}. A feature that fails has an infinite factor.
 */
public final class ScalingBenchmark implements Benchmark {
    public static final String NAME = "scaling";

    private static final int ROUNDS = 3;

    private final List<String> filters;

    /** @param filters each is {@code scaling} and any parts of a row's name, between slashes: {@code scaling/java/list} */
    public ScalingBenchmark(List<String> filters) {
        this.filters = List.copyOf(filters);
    }

    public static boolean isFilter(String name) {
        return name.equals(NAME) || name.startsWith(NAME + "/");
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public boolean runsByDefault() {
        return false;
    }

    private boolean selects(String way, String feature) {
        String row = NAME + "/" + way + "/" + feature;
        return filters.stream().anyMatch(filter -> Stream.of(filter.split("/")).allMatch(row::contains));
    }

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        Path folder = settings.folder();
        Run run = new Run(folder, settings.large() ? SizePair.FACTOR : 1, Math.min(ROUNDS, settings.rounds()));
        List<StatementFeature> ofDevices = StatementFeatures.ofDevices();
        run.statements("java", ofDevices, () -> JavaClient::new);
        run.statements("http", StatementFeatures.ofServers(), () -> ServerClient::new);
        run.commands();
        run.uses();
        run.statements("node", StatementFeatures.ofJavaScript(), () -> {
            NpmProject project = NpmProject.install(folder, "--omit=optional");
            return data -> ScriptClient.ofJavaScript(project, data);
        });
        Programs programs = new Programs();
        run.statements("python", ofDevices, () -> data -> ScriptClient.ofPython(programs, data));
        if (run.lines.isEmpty()) {
            throw new BenchmarkFailure("no feature matches " + String.join(" ", filters));
        }
        return run.lines.stream()
                .sorted(Comparator.comparingDouble(line -> -line.ratio() / Objects.requireNonNull(line.goal())))
                .toList();
    }

    private interface Opener {
        StatementClient open(Path folder) throws IOException, InterruptedException;
    }

    /** Installs what a way needs, which only happens if one of its features is selected. */
    private interface Installer {
        Opener install() throws IOException, InterruptedException;
    }

    /** The lines of one run so far. */
    private final class Run {
        private final List<Measurement> lines = new ArrayList<>();
        private final Path folder;
        private final int scale;
        private final int rounds;

        Run(Path folder, int scale, int rounds) {
            this.folder = folder;
            this.scale = scale;
            this.rounds = rounds;
        }

        void statements(String way, List<StatementFeature> all, Installer installer)
                throws IOException, InterruptedException {
            List<StatementFeature> features =
                    all.stream().filter(each -> selects(way, each.name())).toList();
            if (features.isEmpty()) {
                return;
            }
            Opener opener = installer.install();
            Dataset few = new Dataset(scale * Dataset.SMALL);
            Dataset many = new Dataset(scale * Dataset.SMALL * SizePair.FACTOR);
            try (StatementClient small = opener.open(newFolder());
                    StatementClient large = opener.open(newFolder())) {
                few.loadInto(small);
                many.loadInto(large);
                for (StatementFeature feature : features) {
                    add(
                            way + "/" + feature.name(),
                            feature.growth(),
                            rounds,
                            () -> feature.measure(small, few),
                            () -> feature.measure(large, many));
                }
            }
        }

        void commands() throws IOException, InterruptedException {
            List<CommandFeatures.Line> commands = CommandFeatures.LINES.stream()
                    .filter(line -> selects("cli", line.name()))
                    .toList();
            if (commands.isEmpty()) {
                return;
            }
            int size = scale * Dataset.SMALL;
            try (CommandFeatures small = new CommandFeatures(newFolder(), size);
                    CommandFeatures large = new CommandFeatures(newFolder(), size * SizePair.FACTOR)) {
                for (CommandFeatures.Line line : commands) {
                    add(
                            "cli/" + line.name(),
                            line.growth(),
                            rounds,
                            () -> small.measure(line),
                            () -> large.measure(line));
                }
            }
        }

        /** Each run needs a new server, so only a factor that is too high gets further rounds. */
        void uses() throws IOException, InterruptedException {
            int size = scale * SyncFeatures.SMALL;
            for (SyncFeatures.Use use : SyncFeatures.USES) {
                if (selects("fleet", use.name())) {
                    add(
                            "fleet/" + use.name(),
                            use.growth(),
                            1,
                            () -> play(use, size),
                            () -> play(use, size * SizePair.FACTOR));
                }
            }
        }

        private Usage play(SyncFeatures.Use use, int size) throws IOException, InterruptedException {
            Path own = newFolder();
            try (Shop shop = new Shop(own, size)) {
                return Usage.of(use.scene().prepare(shop));
            } finally {
                Folders.delete(own);
            }
        }

        private void add(String name, Growth growth, int leastRounds, SizePair.Run small, SizePair.Run large)
                throws IOException, InterruptedException {
            try {
                lines.addAll(SizePair.measure(name, growth, leastRounds, small, large)
                        .lines());
            } catch (RuntimeException failure) {
                System.err.println("error: " + NAME + "/" + name + ": " + failure);
                lines.addAll(new SizePair(name, growth, Usage.NONE, Usage.FAILED).lines());
            }
        }

        private Path newFolder() throws IOException {
            return Files.createTempDirectory(folder, "data");
        }
    }
}
