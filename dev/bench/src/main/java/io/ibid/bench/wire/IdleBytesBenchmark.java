package io.ibid.bench.wire;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Figure;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures the bytes that each peer of a stable mesh receives while no peer writes, compared with a pair that has one
 * link. It counts the frames of the links, without the headers of TCP and TLS, and without mDNS.
 *
 * @param windowMs the length of a round; a multiple of the keepalive interval
 */
record IdleBytesBenchmark(String name, int peers, long windowMs) implements Benchmark {
    private static final int ROUNDS_MAX = 3;
    private static final long REFRESH_MS = 500;

    @Override
    public List<Measurement> run(Settings settings) throws InterruptedException {
        List<Double> ofMesh = new ArrayList<>();
        try (Peers opened = new Peers()) {
            List<OpenDatabase> pair = opened.chain(2);
            List<OpenDatabase> mesh = opened.mesh(peers);
            for (int round = 0; round < Math.min(settings.rounds(), ROUNDS_MAX); round++) {
                ofMesh.add(bytesPerPeerAndSecond(mesh));
            }
            return List.of(Figure.of(name, "one-link", ofMesh, bytesPerPeerAndSecond(pair), "B/s", Better.LOWER, null));
        }
    }

    private double bytesPerPeerAndSecond(List<OpenDatabase> all) throws InterruptedException {
        long before = received(all);
        Thread.sleep(windowMs - REFRESH_MS);
        return (received(all) - before) * 1_000.0 / windowMs / all.size();
    }

    /**
     * Returns the bytes received. Keepalives do not refresh the counters of {@code system:sync_peers}, but a change of
     * the subscriptions does. A subscription to a system collection is not sent to any peer.
     */
    private static long received(List<OpenDatabase> peers) throws InterruptedException {
        peers.forEach(peer -> peer.subscribe("SELECT * FROM system:sync_peers", Value.Struct.EMPTY)
                .close());
        Thread.sleep(REFRESH_MS);
        return Peers.received(peers);
    }
}
