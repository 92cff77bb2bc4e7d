package io.ibid.bench.search;

import static java.util.stream.Collectors.toSet;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.bench.search.SearchSide.Hit;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Each {@link QueryKind} beside FTS5, and the rare words on all entries beside a tenth of them. */
record QueriesBenchmark(String name, int divisor) implements Benchmark {
    private static final int SLICES = 4;
    private static final double GOAL = 2;

    /** A rare word should take no longer on ten times the entries. The goal leaves a tenth for noise. */
    private static final double GROWTH_GOAL = 1.1;

    @Override
    public boolean runsByDefault() {
        return false;
    }

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        List<Entry> entries = Entry.read(Entry.WORDNET, divisor);
        try (SearchSide ours = new IbidSearch(settings.folder().resolve("ours"));
                SearchSide fts5 = new Fts5Search(settings.folder().resolve("fts5"))) {
            load(ours, entries);
            load(fts5, entries);
            for (QueryKind kind : QueryKind.values()) {
                kind.check(ours, fts5);
            }
            warmUp(settings, ours, fts5);
            List<Measurement> lines = new ArrayList<>();
            for (QueryKind kind : QueryKind.values()) {
                lines.add(take(settings, kind, ours, fts5).compare(kind.row(), "fts5", 1, "ms", Better.LOWER, GOAL));
            }
            try (SearchSide tenth = new IbidSearch(settings.folder().resolve("tenth"))) {
                load(tenth, tenthWithRareWords(entries, fts5));
                QueryKind.RARE.check(tenth, fts5);
                lines.add(take(settings, QueryKind.RARE, ours, tenth)
                        .compare("search/growth", "a-tenth", 1, "ms", Better.LOWER, GROWTH_GOAL));
            }
            return lines;
        }
    }

    private static void load(SearchSide side, List<Entry> entries) {
        side.insert(entries);
        side.index();
    }

    /** One warm-up serves all kinds, so that the JIT compilers see the mixture that an app runs. */
    private static void warmUp(Settings settings, SearchSide... sides) throws IOException, InterruptedException {
        List<Rounds.Side> allKinds = Stream.of(sides)
                .<Rounds.Side>map(side -> slice -> Stream.of(QueryKind.values())
                        .mapToDouble(kind -> kind.measureMs(side))
                        .sum())
                .toList();
        Rounds.take(with(settings, 0, settings.warmUp()), 1, Better.LOWER, allKinds);
    }

    private static Rounds take(Settings settings, QueryKind kind, SearchSide ours, SearchSide reference)
            throws IOException, InterruptedException {
        return Rounds.take(
                with(settings, settings.rounds(), Duration.ZERO),
                SLICES,
                Better.LOWER,
                List.of(slice -> kind.measureMs(ours), slice -> kind.measureMs(reference)));
    }

    private static Settings with(Settings settings, int rounds, Duration warmUp) {
        return new Settings(rounds, warmUp, settings.large(), settings.folder(), settings.stores());
    }

    /** The tenth has all matches of the rare words, so that both sizes return the same rows. */
    private static List<Entry> tenthWithRareWords(List<Entry> entries, SearchSide fts5) {
        Set<String> matches = QueryKind.RARE.queries().stream()
                .flatMap(query -> fts5.matches(query).stream())
                .map(Hit::id)
                .collect(toSet());
        return IntStream.range(0, entries.size())
                .filter(index ->
                        index % 10 == 0 || matches.contains(entries.get(index).id()))
                .mapToObj(entries::get)
                .toList();
    }
}
