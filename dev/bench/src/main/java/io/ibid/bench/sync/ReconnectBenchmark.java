package io.ibid.bench.sync;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Measures the TCP payload and the round trips when a peer with one subscription reconnects and nothing has changed,
 * after the greeting and until both ends are silent. The reference is the minimum that the two must exchange: the
 * position of each in the other's history.
 */
record ReconnectBenchmark(String name, int documents) implements Benchmark {

    /** A store id, a commit number and the checksum of its history, in each direction. */
    private static final double PLACES_BYTES = 2 * (16 + 3 + 4);

    private static final double BYTES_GOAL = 200;
    private static final double ROUND_TRIPS_GOAL = 1;

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        Path folder = settings.folder();
        try (Sender sender = new Sender(folder.resolve("sender"), documents);
                Reconnecting peer = new Reconnecting(folder.resolve("receiver"), sender)) {
            Rounds rounds = Rounds.take(
                    settings,
                    1,
                    Better.LOWER,
                    List.of(
                            slice -> {
                                peer.leave();
                                return peer.comeBack();
                            },
                            slice -> PLACES_BYTES,
                            slice -> peer.roundTrips(),
                            slice -> 1.0));
            return List.of(
                    rounds.bounded(name, "two-places", 1, "B", Better.LOWER, BYTES_GOAL),
                    rounds.from(2).bounded(name, "echo", 3, "round-trips", Better.LOWER, ROUND_TRIPS_GOAL));
        }
    }
}
