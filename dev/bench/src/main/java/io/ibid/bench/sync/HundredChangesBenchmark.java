package io.ibid.bench.sync;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.core.value.Value;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

/**
 * Measures the TCP payload when a peer reconnects, after the greeting and until both ends are silent. While the peer
 * was offline, one field of each of a hundred documents changed, each in its own transaction. The reference is a JSON
 * patch of the same changes, with each document's id, the field and its value.
 */
record HundredChangesBenchmark(String name, int documents) implements Benchmark {

    private static final int CHANGES = 100;
    private static final double BYTES_GOAL = 6_000;

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        Path folder = settings.folder();
        try (Sender sender = new Sender(folder.resolve("sender"), documents);
                Reconnecting peer = new Reconnecting(folder.resolve("receiver"), sender)) {
            long[] patchBytes = new long[1];
            Rounds rounds = Rounds.take(
                    settings,
                    1,
                    Better.LOWER,
                    List.of(
                            slice -> {
                                peer.leave();
                                patchBytes[0] = change(sender, slice);
                                return peer.comeBack();
                            },
                            slice -> patchBytes[0]));
            sender.checkDurability();
            return List.of(rounds.bounded(name, "json-patch", 1, "B", Better.LOWER, BYTES_GOAL));
        }
    }

    /** Makes the changes, and returns the bytes of their JSON patch. */
    private static long change(Sender sender, int slice) {
        Random random = new Random(slice);
        List<String> ids = sender.ids();
        long bytes = 0;
        for (int document : random.ints(0, ids.size()).distinct().limit(CHANGES).toArray()) {
            int weight = random.nextInt(5_000);
            sender.update(ids.get(document), "weight", Value.of(weight));
            bytes += ("{\"_id\":\"" + ids.get(document) + "\",\"weight\":" + weight + "}").length();
        }
        return bytes;
    }
}
