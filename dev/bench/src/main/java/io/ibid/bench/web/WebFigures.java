package io.ibid.bench.web;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Better;
import io.ibid.bench.Figure;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the output of {@code dev/bench/web/main.mjs} into the rows {@code web/*}.
 *
 * @param lines of the form {@code figure,system,documents,value}, in the order of the rounds
 */
record WebFigures(List<String> lines) {
    static final int SMALL = 10_000;
    static final int LARGE = 100_000;

    private static final double N_LOG_N_GROWTH = LARGE * Math.log(LARGE) / (SMALL * Math.log(SMALL));
    private static final List<String> REFERENCES = List.of("rxdb", "pouchdb");

    List<Measurement> measurements() {
        List<Measurement> rows = new ArrayList<>(compare("web/first-10k", "syncMs", 0.5));
        rows.addAll(compare("web/reload-10k", "reloadMs", null));
        rows.addAll(compare("web/pause-10k", "pauseMs", null));
        rows.add(alone("web/first-100k", ours("syncMs", LARGE), "ms", null));
        rows.add(alone("web/reload-100k", ours("reloadMs", LARGE), "ms", 500.0));
        rows.add(alone("web/pause-100k", ours("pauseMs", LARGE), "ms", 50.0));
        rows.add(alone("web/memory-10k", ours("memoryMb", SMALL), "MB", null));
        rows.add(alone("web/memory-100k", ours("memoryMb", LARGE), "MB", null));
        rows.add(growth("web/time-growth", "syncMs"));
        rows.add(growth("web/memory-growth", "memoryMb"));
        rows.add(alone("web/download", ours("downloadMb", 0), "MB", null));
        return rows;
    }

    /** The fastest reference comes first. */
    private List<Measurement> compare(String row, String figure, @Nullable Double goal) {
        List<Measurement> rows = REFERENCES.stream()
                .filter(reference -> !values(figure, reference, SMALL).isEmpty())
                .map(reference -> Rounds.of(List.of(ours(figure, SMALL), values(figure, reference, SMALL)))
                        .compare(row, reference, 1, "ms", Better.LOWER, goal))
                .sorted(Comparator.comparingDouble(Measurement::referenceValue))
                .toList();
        return rows.isEmpty() ? List.of(alone(row, ours(figure, SMALL), "ms", null)) : rows;
    }

    private Measurement growth(String row, String figure) {
        List<Double> small = ours(figure, SMALL);
        List<Double> large = ours(figure, LARGE);
        List<Double> factors = IntStream.range(0, small.size())
                .mapToObj(round -> large.get(round) / small.get(round))
                .toList();
        return alone(row, factors, "times", N_LOG_N_GROWTH);
    }

    private static Measurement alone(String row, List<Double> values, String unit, @Nullable Double bound) {
        return Figure.of(row, "", values, Double.NaN, unit, Better.LOWER, bound);
    }

    private List<Double> ours(String figure, int documents) {
        List<Double> values = values(figure, "ibid", documents);
        if (values.isEmpty()) {
            throw new BenchmarkFailure("the browser has not reported " + figure + " for " + documents + " documents");
        }
        return values;
    }

    private List<Double> values(String figure, String system, int documents) {
        String prefix = figure + "," + system + "," + documents + ",";
        return lines.stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> Double.valueOf(line.substring(prefix.length())))
                .toList();
    }
}
