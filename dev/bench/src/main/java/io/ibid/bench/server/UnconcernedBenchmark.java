package io.ibid.bench.server;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Measures the server's processor time for a write that concerns one device, with few, some and many devices connected.
 * Three servers are measured alternately. The time is that of the whole process, so it includes the keepalives and
 * resume tokens of all other devices.
 *
 * @param turn the duration of one measurement; a multiple of the keepalive interval, so that each has the same share of
 *     keepalives
 */
record UnconcernedBenchmark(String name, Filter filter, int few, int some, int many, Duration turn)
        implements Benchmark {
    private static final double GOAL_SOME = 1.3;
    private static final double GOAL_MANY = 2;
    private static final int WARM_UP_TURNS = 5;

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        Fleet.requireFileLimit(few + some + many);
        try (Deployment small =
                        Deployment.start(settings.folder().resolve("few"), few, ServerProcess.STORES, true, filter);
                Deployment medium =
                        Deployment.start(settings.folder().resolve("some"), some, ServerProcess.STORES, true, filter);
                Deployment large =
                        Deployment.start(settings.folder().resolve("many"), many, ServerProcess.STORES, true, filter)) {
            List<Deployment> all = List.of(large, medium, small);
            List<Rounds.Side> sides = all.stream()
                    .<Rounds.Side>map(deployment -> slice -> microsPerWrite(deployment))
                    .toList();
            // The servers compile in their own processes, where Rounds cannot see when they have finished.
            for (int turns = settings.warms() ? WARM_UP_TURNS : 0; turns > 0; turns--) {
                for (Deployment deployment : all) {
                    microsPerWrite(deployment);
                }
            }
            Rounds rounds = Rounds.take(
                    new Settings(
                            settings.rounds(), Duration.ZERO, settings.large(), settings.folder(), settings.stores()),
                    1,
                    Better.LOWER,
                    sides);
            for (Deployment deployment : all) {
                deployment.requireAllConnected();
            }
            String reference = few + "-devices";
            return List.of(
                    rounds.from(1).compare(name, reference, 2, "us/write", Better.LOWER, GOAL_SOME),
                    rounds.compare(name + "-" + many, reference, 2, "us/write", Better.LOWER, GOAL_MANY));
        }
    }

    /** Measures writes for one device after another. Each write follows the delivery of the previous one. */
    private double microsPerWrite(Deployment deployment) throws IOException, InterruptedException {
        return deployment.microsPerWrite(turn, deployment::writeToNextDevice);
    }
}
