package io.ibid.bench.search;

import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Better;
import io.ibid.bench.Figure;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.bench.search.SearchSide.Hit;
import io.ibid.bench.web.NpmProject;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Lets {@code dev/bench/web/search.mjs} search in Chromium after each keystroke of some phrases. */
record TypingBenchmark(String name, int divisor) implements Benchmark {
    private static final List<String> PHRASES = List.of("creme brulee", "green tea", "flight attendant");
    private static final double GOAL_MS = 30;

    /** Many apps search only once the text has this length, because fewer letters match much of a collection. */
    private static final int SELECTIVE_LENGTH = 3;

    /** @param ms the median of the rounds */
    private record Keystroke(String typed, boolean isRanked, double ms, List<Hit> hits) {
        static Keystroke parse(String line) {
            if (Json.parse(line) instanceof Value.Struct fields
                    && fields.get("typed") instanceof Value.Text(String typed)
                    && fields.get("micros") instanceof Value.Array micros
                    && fields.get("hits") instanceof Value.Array hits) {
                double[] ms = micros.elements().stream()
                        .mapToDouble(value -> ((Value.Int) value).value() / 1e3)
                        .toArray();
                return new Keystroke(
                        typed,
                        fields.get("isRanked").equals(Value.of(true)),
                        Rounds.median(ms),
                        hits.elements().stream().map(IbidSearch::hit).toList());
            }
            throw new BenchmarkFailure("search.mjs has printed a line that is no keystroke: " + line);
        }
    }

    @Override
    public boolean runsByDefault() {
        return false;
    }

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        List<Entry> entries = Entry.read(Entry.WORDNET, divisor);
        List<Value> texts = PHRASES.stream()
                .flatMap(phrase ->
                        IntStream.rangeClosed(1, phrase.length()).mapToObj(length -> phrase.substring(0, length)))
                .<Value>map(Value::of)
                .toList();
        Value plan = Value.Struct.builder()
                .put("rounds", Value.of(settings.rounds()))
                .put("limit", Value.of(SearchSide.TOP))
                .put("texts", new Value.Array(texts))
                .put(
                        "entries",
                        new Value.Array(entries.stream().map(Entry::document).toList()))
                .build();
        List<Keystroke> keystrokes =
                NpmProject.install(settings.folder(), "--omit=optional").run("search.mjs", plan).stream()
                        .map(Keystroke::parse)
                        .toList();
        try (SearchSide fts5 = new Fts5Search(settings.folder().resolve("fts5"))) {
            fts5.insert(entries);
            fts5.index();
            for (Keystroke keystroke : keystrokes) {
                // FTS5 rejects a star after a space.
                String query = keystroke.typed() + (keystroke.typed().endsWith(" ") ? "" : "*");
                SearchSide.check(query, keystroke.hits(), fts5.matches(query), SearchSide.TOP);
            }
        }
        List<Measurement> lines = new ArrayList<>();
        for (boolean isRanked : List.of(false, true)) {
            String row = isRanked ? name + "-ranked" : name;
            lines.add(line(row, Rounds.median(times(keystrokes, isRanked, 1).toArray()), null));
            lines.add(line(row + "-slowest", slowest(times(keystrokes, isRanked, 1)), GOAL_MS));
            lines.add(line(row + "-from-3", slowest(times(keystrokes, isRanked, SELECTIVE_LENGTH)), GOAL_MS));
        }
        return lines;
    }

    private static DoubleStream times(List<Keystroke> keystrokes, boolean isRanked, int lengthMin) {
        return keystrokes.stream()
                .filter(one -> one.isRanked() == isRanked && one.typed().length() >= lengthMin)
                .mapToDouble(Keystroke::ms);
    }

    private static double slowest(DoubleStream times) {
        return times.max().orElseThrow();
    }

    private static Measurement line(String row, double ms, @Nullable Double bound) {
        return Figure.of(row, "", List.of(ms), Double.NaN, "ms", Better.LOWER, bound);
    }
}
