package io.ibid.bench.cluster;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Better;
import io.ibid.bench.Figure;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import io.ibid.testbed.Clients;
import io.ibid.testbed.IbidProcess;
import io.ibid.testbed.Increments;
import io.ibid.testbed.LocalCluster;
import io.ibid.testbed.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The seconds from {@code kill -9} of the leader to the next acknowledged write, with a client at each server. */
final class Failover {
    private static final double GOAL_SECONDS = 10;

    /** Kafka notices a dead server after this time, less the time since its last heartbeat. */
    private static final double SESSION_TIMEOUT_SECONDS = 6;

    private static final Duration PAUSE = Duration.ofMillis(10);
    private static final int WRITES_BETWEEN_KILLS = 200;

    private Failover() {}

    static List<Measurement> measure(String name, Testbed testbed, Settings settings) {
        LocalCluster cluster = testbed.cluster();
        Increments increments = new Increments("counters");
        List<Double> seconds = new ArrayList<>();
        Clients clients = new Clients();
        try (clients) {
            clients.start(cluster.servers(), PAUSE, increments::write);
            for (int round = 0; round < settings.rounds(); round++) {
                long goal = increments.count(Reply.Outcome.ACKNOWLEDGED) + WRITES_BETWEEN_KILLS;
                cluster.await("writes", () -> increments.count(Reply.Outcome.ACKNOWLEDGED), count -> count >= goal);
                IbidProcess leader = testbed.leader();
                long killedNs = System.nanoTime();
                leader.kill();
                Duration dying = Duration.ofNanos(System.nanoTime() - killedNs);
                seconds.add(dying.plus(cluster.timeToWrite(LocalCluster.MAIN_DATABASE))
                                .toMillis()
                        / 1e3);
                leader.start();
                cluster.awaitHealthy();
            }
        }
        List<String> problems = new ArrayList<>(clients.failures());
        problems.addAll(increments.violations(cluster.retry(increments::read).items()));
        if (!problems.isEmpty()) {
            throw new BenchmarkFailure(problems.getFirst());
        }
        cluster.awaitEqualHashes();
        return List.of(line(name, seconds), line(name + "-slowest", List.of(Collections.max(seconds))));
    }

    private static Measurement line(String name, List<Double> seconds) {
        return Figure.of(name, "session-timeout", seconds, SESSION_TIMEOUT_SECONDS, "s", Better.LOWER, GOAL_SECONDS);
    }
}
