package io.ibid.bench.wire;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Figure;
import io.ibid.bench.Heap;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import io.ibid.peer.runtime.OpenDatabase;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures the heap that each end of an idle session keeps. The first line is the difference between the same databases
 * connected and disconnected, minus the heap of as many links without a session. The second line includes the link and
 * its thread.
 *
 * @param sessions the number of remote peers of one peer
 */
record IdleBenchmark(String name, int sessions) implements Benchmark {
    private static final double KIB_MAX = 4;

    /** Ten seconds of silence, four until a session checks its link, and four until a PING notifies the remote peer. */
    private static final long DICTIONARIES_RESET_MS = 19_000;

    @Override
    public List<Measurement> run(Settings settings) throws InterruptedException {
        double link = linkKib();
        List<Double> kib = new ArrayList<>();
        List<Double> wholeKib = new ArrayList<>();
        try (Peers peers = new Peers()) {
            OpenDatabase hub = peers.open();
            List<OpenDatabase> remotes = new ArrayList<>();
            for (int i = 0; i < sessions; i++) {
                remotes.add(peers.open(hub));
            }
            Peers.fill(hub, 0, 100);
            for (OpenDatabase remote : remotes) {
                Peers.await("the documents", () -> Peers.count(remote) == 100);
            }
            for (int round = 0; round < Math.min(settings.rounds(), 3); round++) {
                Thread.sleep(DICTIONARIES_RESET_MS);
                Heap connected = Heap.now();
                remotes.forEach(remote -> Peers.connect(remote));
                Heap taken = connected.minus(Heap.now());
                kib.add(perEnd(taken.withoutThreads()) - link);
                wholeKib.add(perEnd(taken.bytes()));
                remotes.forEach(remote -> Peers.connect(remote, hub));
                Peers.await(
                        "the sessions",
                        () -> Peers.number(
                                        hub, "SELECT COUNT(*) AS n FROM system:sync_peers WHERE status = 'Connected'")
                                == sessions);
            }
        }
        return List.of(
                Figure.of(name, "goal", kib, KIB_MAX, "KiB", Better.LOWER, KIB_MAX),
                Figure.of(name + "-link", "a-socket", wholeKib, link, "KiB", Better.LOWER, null));
    }

    private double linkKib() throws InterruptedException {
        double kib = 0;
        for (int round = 0; round < 3; round++) { // the first one loads what stays
            try (BareLinks links = new BareLinks(sessions)) {
                links.await();
                Heap connected = Heap.now();
                links.hangUp();
                kib = perEnd(connected.minus(Heap.now()).withoutThreads());
            }
        }
        return kib;
    }

    private double perEnd(long bytes) {
        return bytes / 2.0 / sessions / 1024;
    }
}
