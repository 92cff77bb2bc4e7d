package io.ibid.bench.radio;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import io.ibid.simulation.CabinRun;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;

/** Devices that walk through a cabin, in virtual time. Each round is one seed. */
record CabinBenchmark(String name, int devices, long serviceMs) implements Benchmark {
    private static final double AGREEMENT_GOAL_SECONDS = 30;

    @Override
    public List<Measurement> run(Settings settings) {
        List<CabinRun.Report> runs = LongStream.rangeClosed(1, settings.rounds())
                .mapToObj(seed -> CabinRun.run(seed, devices, serviceMs))
                .toList();
        List<Double> seconds = runs.stream().map(run -> run.agreementMs() / 1e3).toList();
        List<Double> airtime =
                runs.stream().map(run -> 100 * run.airtimeShare()).toList();
        List<Double> presence =
                runs.stream().map(run -> 100 * run.presenceShare()).toList();
        return List.of(
                RadioBenchmarks.line(name, seconds, "s", Better.LOWER, AGREEMENT_GOAL_SECONDS),
                RadioBenchmarks.line(
                        name + "-worst", List.of(Collections.max(seconds)), "s", Better.LOWER, AGREEMENT_GOAL_SECONDS),
                RadioBenchmarks.line(name + "-airtime", airtime, "%", Better.LOWER, null),
                RadioBenchmarks.line(name + "-presence", presence, "%", Better.LOWER, null));
    }
}
