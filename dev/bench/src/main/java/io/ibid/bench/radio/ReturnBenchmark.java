package io.ibid.bench.radio;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import java.util.ArrayList;
import java.util.List;

/** Measures the bytes that a neighbor exchanges when it returns into range and receives the edit that it has missed. */
record ReturnBenchmark(String name, long longAbsenceMs) implements Benchmark {
    private static final double GOAL_BYTES = 2_000;
    private static final int DOCUMENTS = 50;

    @Override
    public List<Measurement> run(Settings settings) throws InterruptedException {
        try (RadioPair pair = new RadioPair(settings.folder())) {
            pair.insert("orders", DOCUMENTS);
            pair.start();
            pair.bytesWhenQuiet();
            List<Double> bytes = new ArrayList<>();
            for (int round = 0; round < settings.rounds(); round++) {
                bytes.add(bytesOfReturn(pair, 0));
            }
            double late = bytesOfReturn(pair, longAbsenceMs);
            return List.of(
                    RadioBenchmarks.line(name, bytes, "B", Better.LOWER, GOAL_BYTES),
                    RadioBenchmarks.line(name + "-late", List.of(late), "B", Better.LOWER, GOAL_BYTES));
        }
    }

    private static double bytesOfReturn(RadioPair pair, long absenceMs) throws InterruptedException {
        pair.setInRange(false);
        long before = pair.bytesWhenQuiet();
        pair.edit();
        Thread.sleep(absenceMs);
        pair.setInRange(true);
        pair.awaitEdit();
        return (double) (pair.bytesWhenQuiet() - before);
    }
}
