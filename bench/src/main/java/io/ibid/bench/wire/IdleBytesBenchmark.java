package io.ibid.bench.wire;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Figure;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import io.ibid.peer.runtime.OpenDatabase;
import java.util.ArrayList;
import java.util.List;

/**
 * The bytes that each peer of a settled mesh receives while nobody writes, beside those of a pair with one link. They are the frames of the
 * links, without the headers of TCP and TLS, and without mDNS.
 *
 * @param windowMs the length of a round; a multiple of the keepalive interval
 */
record IdleBytesBenchmark(String name, int peers, long windowMs) implements Benchmark {
    private static final int ROUNDS_MAX = 3;

    @Override
    public List<Measurement> run(Settings settings) throws InterruptedException {
        List<Double> ofMesh = new ArrayList<>();
        int rounds = Math.min(settings.rounds(), ROUNDS_MAX);
        try (Peers opened = new Peers()) {
            OpenDatabase first = opened.open();
            List<OpenDatabase> pair = List.of(first, opened.open(first));
            List<OpenDatabase> mesh = opened.mesh(peers);
            long pairBefore = Peers.received(pair);
            for (int round = 0; round < rounds; round++) {
                long before = Peers.received(mesh);
                Thread.sleep(windowMs);
                ofMesh.add(perPeerAndSecond(Peers.received(mesh) - before, peers));
            }
            double ofPair = perPeerAndSecond(Peers.received(pair) - pairBefore, pair.size()) / rounds;
            return List.of(Figure.of(name, "one-link", ofMesh, ofPair, "B/s", Better.LOWER, null));
        }
    }

    private double perPeerAndSecond(long bytes, int receivers) {
        return bytes * 1_000.0 / windowMs / receivers;
    }
}
