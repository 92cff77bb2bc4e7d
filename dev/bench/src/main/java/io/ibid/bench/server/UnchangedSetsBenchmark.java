package io.ibid.bench.server;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Measures the server's processor time for a commit that changes no set of its connected users, beside a server whose
 * users have the same rights without sets. The first row writes an order that one device receives. The second writes
 * to the collection that the sets read, for a user who is not connected.
 */
record UnchangedSetsBenchmark(String name, int users, Duration turn) implements Benchmark {
    private static final double GOAL = 1.1;
    private static final int WARM_UP_ROUNDS = 4;

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        Fleet.requireFileLimit(2 * users);
        try (Deployment with = start(settings.folder().resolve("sets"), Filter.SETS);
                Deployment without = start(settings.folder().resolve("rules"), Filter.PERMISSIONS)) {
            List<List<Double>> sides =
                    Stream.<List<Double>>generate(ArrayList::new).limit(4).toList();
            for (int round = settings.warms() ? -WARM_UP_ROUNDS : 0; round < settings.rounds(); round++) {
                if (round == 0) {
                    sides.forEach(List::clear);
                }
                sides.get(0).add(with.microsPerWrite(turn, with::writeToNextDevice));
                sides.get(1).add(without.microsPerWrite(turn, without::writeToNextDevice));
                sides.get(2).add(with.microsPerWrite(turn, with::hireAbsentUser));
                sides.get(3).add(without.microsPerWrite(turn, without::hireAbsentUser));
            }
            with.requireAllConnected();
            without.requireAllConnected();
            Rounds rounds = Rounds.of(sides);
            return List.of(
                    rounds.compare(name, "no-sets", 1, "us/write", Better.LOWER, GOAL),
                    rounds.from(2).compare(name + "-member", "no-sets", 3, "us/write", Better.LOWER, GOAL));
        }
    }

    private Deployment start(Path folder, Filter filter) throws IOException, InterruptedException {
        return Deployment.start(folder, users, ServerProcess.STORES, false, filter);
    }
}
