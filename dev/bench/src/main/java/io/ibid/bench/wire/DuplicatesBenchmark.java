package io.ibid.bench.wire;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Documents;
import io.ibid.bench.Figure;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures duplicate traffic in a mesh whose peers alternately insert the usual {@link Documents} of about 400 bytes,
 * 50 per second, each in a transaction of its own. The first row divides the bytes of all links, including
 * acknowledgements and digests, by one copy of the JSON for each other peer. The second compares them with those of a
 * chain of as many peers, in which nothing can arrive twice.
 *
 * @param documents the documents of each round, and of the warm-up in which the mesh learns which links it needs
 */
record DuplicatesBenchmark(String name, int peers, int documents) implements Benchmark {
    private static final double RATIO_MAX = 1.1;
    private static final long PAUSE_MS = 20;

    @Override
    public List<Measurement> run(Settings settings) throws InterruptedException {
        List<Double> ofChain;
        try (Peers opened = new Peers()) {
            ofChain = timesThePayload(opened.chain(peers), 1);
        }
        try (Peers opened = new Peers()) {
            List<Double> ofMesh = timesThePayload(opened.mesh(peers), settings.rounds());
            return List.of(
                    Figure.of(name, "payload", ofMesh, 1, "times", Better.LOWER, RATIO_MAX),
                    Figure.of(name + "-chain", "a-chain", ofMesh, ofChain.getFirst(), "times", Better.LOWER, null));
        }
    }

    private List<Double> timesThePayload(List<OpenDatabase> all, int rounds) throws InterruptedException {
        Documents source = new Documents(3);
        List<Double> ratios = new ArrayList<>();
        write(all, source);
        for (int round = 0; round < rounds; round++) {
            long before = Peers.received(all);
            long payload = write(all, source);
            ratios.add((double) (Peers.received(all) - before) / (peers - 1) / payload);
        }
        return ratios;
    }

    /** Returns the bytes of the JSON, once every peer has it and the last digests are acknowledged. */
    private long write(List<OpenDatabase> all, Documents source) throws InterruptedException {
        long expected = Peers.count(all.getFirst()) + documents;
        long payload = 0;
        int turn = 0;
        for (Documents.Document document : source.next(documents)) {
            Value.Struct arguments =
                    Value.Struct.builder().put("document", document.struct()).build();
            Peers.execute(all.get(turn++ % peers), "INSERT INTO c DOCUMENTS (:document)", arguments);
            payload += document.json().length();
            Thread.sleep(PAUSE_MS);
        }
        Peers.await("the documents", () -> all.stream().allMatch(peer -> Peers.count(peer) == expected));
        Thread.sleep(1_000);
        return payload;
    }
}
