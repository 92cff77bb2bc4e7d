package io.ibid.bench.server;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Measurement;
import io.ibid.bench.Resources;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * Measures a share on a server with many documents, beside one with few: the time from the INSERT of a membership until
 * the member's device shows the job, and the processor time of the server's whole process.
 */
record SharingBenchmark(String name, int fewDocuments, int manyDocuments, int devices) implements Benchmark {
    private static final double GOAL_MS = 1_000;
    private static final double GOAL_RATIO = 2;
    private static final int WARM_UP_TURNS = 10;

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        try (Resources resources = new Resources()) {
            Team large = new Team(resources, settings.folder().resolve("many"), manyDocuments, devices);
            Team small = new Team(resources, settings.folder().resolve("few"), fewDocuments, devices);
            for (int turns = settings.warms() ? WARM_UP_TURNS : 0; turns > 0; turns--) {
                large.shareWithEach();
                small.shareWithEach();
            }
            List<Team.ShareCost> ofLarge = new ArrayList<>();
            List<Team.ShareCost> ofSmall = new ArrayList<>();
            for (int round = 0; round < settings.rounds(); round++) {
                ofLarge.add(large.shareWithEach());
                ofSmall.add(small.shareWithEach());
            }
            List<List<Team.ShareCost>> sides = List.of(ofLarge, ofSmall);
            String reference = fewDocuments + "-documents";
            return List.of(
                    rounds(sides, Team.ShareCost::elapsedMs).bounded(name, reference, 1, "ms", Better.LOWER, GOAL_MS),
                    rounds(sides, Team.ShareCost::processorMs)
                            .compare(name + "-cpu", reference, 1, "ms", Better.LOWER, GOAL_RATIO));
        }
    }

    private static Rounds rounds(List<List<Team.ShareCost>> sides, ToDoubleFunction<Team.ShareCost> figure) {
        return Rounds.of(sides.stream()
                .map(costs -> costs.stream().map(figure::applyAsDouble).toList())
                .toList());
    }
}
