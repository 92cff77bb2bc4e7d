package io.ibid.bench.search;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Folders;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** The time that building the index on stored entries takes, and by how much it grows the closed folder. */
record BuildBenchmark(String name, int divisor) implements Benchmark {
    private static final double TIME_GOAL = 4;
    private static final double SIZE_GOAL = 1;

    private record Build(double ms, double megabytes) {}

    @Override
    public boolean runsByDefault() {
        return false;
    }

    @Override
    public List<Measurement> run(Settings settings) throws IOException {
        List<Entry> entries = Entry.read(Entry.WORDNET, divisor);
        Path folder = settings.folder().resolve("store");
        if (settings.warms()) {
            build(IbidSearch::new, entries, folder);
        }
        List<Build> ours = new ArrayList<>();
        List<Build> fts5 = new ArrayList<>();
        for (int round = 0; round < settings.rounds(); round++) {
            ours.add(build(IbidSearch::new, entries, folder));
            fts5.add(build(Fts5Search::new, entries, folder));
        }
        return List.of(
                rounds(ours, fts5, Build::ms).compare(name, "fts5", 1, "ms", Better.LOWER, TIME_GOAL),
                rounds(ours, fts5, Build::megabytes).compare("search/size", "fts5", 1, "MB", Better.LOWER, SIZE_GOAL));
    }

    private static Build build(Function<Path, SearchSide> open, List<Entry> entries, Path folder) throws IOException {
        try (SearchSide side = open.apply(folder)) {
            side.insert(entries);
        }
        long bytesBefore = Folders.bytes(folder);
        double ms;
        try (SearchSide side = open.apply(folder)) {
            long startNs = System.nanoTime();
            side.index();
            ms = (System.nanoTime() - startNs) / 1e6;
        }
        Build build = new Build(ms, (Folders.bytes(folder) - bytesBefore) / 1e6);
        Folders.delete(folder);
        return build;
    }

    private static Rounds rounds(List<Build> ours, List<Build> fts5, Function<Build, Double> figure) {
        return Rounds.of(List.of(
                ours.stream().map(figure).toList(), fts5.stream().map(figure).toList()));
    }
}
