package io.ibid.bench.wire;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Figure;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;

/**
 * Measures how often a document is sent in a ring of peers in which every second peer has a chord, compared with once
 * to each other peer. The documents are 16 KiB of noise, so that all other traffic is negligible. A warm-up lets the
 * mesh learn which of its links are needed.
 *
 * @param units the documents of the warm-up, and of each round
 */
record MeshBenchmark(String name, int peers, int units) implements Benchmark {
    private static final int CONTENT_BYTES = 16 << 10;
    private static final double RATIO_MAX = 1.1;

    @Override
    public List<Measurement> run(Settings settings) throws InterruptedException {
        List<Double> ratios = new ArrayList<>();
        Random random = new Random(3);
        try (Peers opened = new Peers()) {
            List<OpenDatabase> mesh = new ArrayList<>();
            for (int i = 0; i < peers; i++) {
                List<OpenDatabase> remotes = new ArrayList<>();
                if (i > 0) {
                    remotes.add(mesh.get(i - 1));
                }
                if (i == peers - 1) {
                    remotes.add(mesh.getFirst());
                } else if (i > 2 && i % 2 == 0) {
                    remotes.add(mesh.get(random.nextInt(i - 1)));
                }
                mesh.add(opened.open(remotes.toArray(OpenDatabase[]::new)));
            }
            int written = flood(mesh, 0, random);
            for (int round = 0; round < settings.rounds(); round++) {
                Peers.awaitQuiet(mesh);
                long before = mesh.stream().mapToLong(Peers::received).sum();
                written += flood(mesh, written, random);
                Peers.awaitQuiet(mesh);
                long after = mesh.stream().mapToLong(Peers::received).sum();
                ratios.add((double) (after - before) / units / (peers - 1) / CONTENT_BYTES);
            }
        }
        return List.of(Figure.of(name, "once-to-each", ratios, 1, "times", Better.LOWER, RATIO_MAX));
    }

    private int flood(List<OpenDatabase> mesh, int from, Random random) throws InterruptedException {
        byte[] noise = new byte[CONTENT_BYTES * 3 / 4];
        for (int i = from; i < from + units; i++) {
            random.nextBytes(noise);
            Value.Struct arguments = Value.Struct.builder()
                    .put("id", Value.of("document-" + i))
                    .put("noise", Value.of(Base64.getEncoder().encodeToString(noise)))
                    .build();
            Peers.execute(mesh.get(i % peers), "INSERT INTO c DOCUMENTS ({'_id': :id, 'noise': :noise})", arguments);
            Thread.sleep(20);
        }
        int all = from + units;
        Peers.await("the documents", () -> mesh.stream().allMatch(peer -> Peers.count(peer) == all));
        return units;
    }
}
