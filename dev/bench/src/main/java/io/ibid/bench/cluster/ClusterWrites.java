package io.ibid.bench.cluster;

import io.ibid.bench.Better;
import io.ibid.bench.Figure;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.bench.server.Load;
import io.ibid.bench.server.WritesBenchmark;
import io.ibid.testbed.IbidProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.function.LongFunction;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Measures single inserts from 256 clients over HTTP, at the leader and through a follower. The references receive the
 * same bodies from as many clients: a bare producer with the servers' settings, whose topic has three replicas of which
 * two must be in sync, and a single server.
 */
final class ClusterWrites {
    private static final double GOAL = 0.5;
    private static final int CLIENTS = 256;
    private static final Duration TURN = Duration.ofSeconds(1);

    /** {@link Rounds} waits only for the compilers of this JVM. Those of four servers need minutes on two cores. */
    private static final int WARM_UP_TURNS = 50;

    private static final String UNIT = "requests/s";
    private static final int PRODUCER = 1;
    private static final int SINGLE = 2;
    private static final int FORWARDED = 3;

    private ClusterWrites() {}

    static List<Measurement> measure(String name, Testbed testbed, Settings settings)
            throws IOException, InterruptedException {
        IbidProcess single = testbed.cluster().startOutsider("single", "serve", "--peer=127.0.0.1:0");
        LongFunction<String> body = WritesBenchmark.insertBodies();
        try (Producer<byte[], byte[]> producer =
                new KafkaProducer<>(testbed.kafka().producer("bench"))) {
            Load atLeader = inserts(testbed.leader(), body);
            Load forwarded = inserts(testbed.follower(), number -> body.apply(Integer.MAX_VALUE + number));
            Load bare = new Load(TURN, () -> number -> append(producer, body.apply(number))).withClients(CLIENTS);
            Load alone = inserts(single, body);
            List<Rounds.Side> sides = List.of(atLeader, bare, alone, forwarded);
            for (int turn = 0; settings.warms() && turn < WARM_UP_TURNS; turn++) {
                for (Load side : List.of(atLeader, alone, forwarded)) {
                    side.measure(turn);
                }
            }
            Rounds rounds = Rounds.take(settings, 1, Better.HIGHER, sides);
            long inserts = atLeader.requests() + forwarded.requests();
            Testbed.requireCount(testbed.leader(), "orders", inserts);
            Testbed.requireCount(single, "orders", alone.requests());
            testbed.cluster().awaitEqualHashes();

            boolean isProducerSlower = rounds.median(PRODUCER) < rounds.median(SINGLE);
            List<Measurement> lines = new ArrayList<>();
            lines.add(rounds.compare(
                    name, "kafka-producer", PRODUCER, UNIT, Better.HIGHER, isProducerSlower ? GOAL : null));
            lines.add(
                    rounds.compare(name, "single-server", SINGLE, UNIT, Better.HIGHER, isProducerSlower ? null : GOAL));
            lines.add(rounds.from(FORWARDED)
                    .compare(name + "-forwarded", "single-server", SINGLE, UNIT, Better.HIGHER, null));
            lines.addAll(atLeader.latencyBeside(bare, name, "kafka-producer", settings.rounds()));
            double logged = testbed.logBytes("ibid-.*") / (double) inserts;
            double produced = testbed.logBytes("bare") / (double) bare.requests();
            lines.add(Figure.of(name + "-bytes", "kafka-producer", List.of(logged), produced, "B", Better.LOWER, null));
            return lines;
        }
    }

    private static Load inserts(IbidProcess server, LongFunction<String> body) {
        return Load.overHttp(TURN, server.port(), body, WritesBenchmark.ONE_ID).withClients(CLIENTS);
    }

    private static void append(Producer<byte[], byte[]> producer, String body)
            throws IOException, InterruptedException {
        try {
            producer.send(new ProducerRecord<>("bare", 0, null, body.getBytes(StandardCharsets.UTF_8)))
                    .get();
        } catch (ExecutionException e) {
            throw new IOException("Kafka did not take a record", e);
        }
    }
}
