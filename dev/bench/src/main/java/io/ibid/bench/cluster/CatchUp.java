package io.ibid.bench.cluster;

import io.ibid.bench.Better;
import io.ibid.bench.Figure;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.testbed.ClusterView;
import io.ibid.testbed.IbidProcess;
import io.ibid.testbed.LocalCluster;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures the documents per second at which a restarted server replays the writes that it has missed, from the start
 * of its JVM until it has no lag. The reference is the rate at which the leader accepted these documents, because a
 * slower follower never catches up under full load.
 */
final class CatchUp {
    private CatchUp() {}

    static List<Measurement> measure(String name, Testbed testbed, Settings settings) {
        LocalCluster cluster = testbed.cluster();
        int documents = settings.warms() ? settings.size(100_000, 1_000_000) : 1_000;
        List<Double> replayed = new ArrayList<>();
        double[] written = new double[settings.rounds()];
        for (int round = 0; round < settings.rounds(); round++) {
            IbidProcess follower = testbed.follower();
            follower.stop();
            written[round] = testbed.insert("orders", documents);
            long startNs = System.nanoTime();
            follower.start();
            cluster.await(
                    follower + " to catch up",
                    () -> new ClusterView(follower.get(ClusterView.PATH).json()),
                    view -> view.replicas().stream()
                            .anyMatch(replica -> replica.server().equals(follower.toString())
                                    && (replica.isFollower() || replica.isLeader())
                                    && replica.lag() == 0));
            replayed.add(Testbed.perSecond(documents, startNs));
        }
        Testbed.requireCount(testbed.leader(), "orders", (long) documents * settings.rounds());
        cluster.awaitEqualHashes();
        return List.of(
                Figure.of(name, "leader-writes", replayed, Rounds.median(written), "documents/s", Better.HIGHER, null));
    }
}
