package io.ibid.bench.cluster;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Better;
import io.ibid.bench.Figure;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.testbed.IbidProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/**
 * Changes per second from the first insert until a consumer of the feed's topic has the last event, and the delay of a
 * single change. The references are the same inserts into a collection without a feed.
 */
final class FeedDelivery {
    private static final String TOPIC = "changes";
    private static final int SINGLE_WRITES = 100;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Testbed testbed;
    private final Consumer<byte[], byte[]> consumer;

    private FeedDelivery(Testbed testbed, Consumer<byte[], byte[]> consumer) {
        this.testbed = testbed;
        this.consumer = consumer;
    }

    static List<Measurement> measure(String name, Testbed testbed, Settings settings)
            throws IOException, InterruptedException {
        testbed.cluster().create("/api/v5/feeds", """
                {"name": "bench", "collection": "fed",
                 "sink": {"type": "kafka", "brokers": "%s", "topic": "%s", "partitions": 1}}
                """.formatted(testbed.kafka().brokers(), TOPIC));
        try (Consumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(testbed.kafka().consumer("bench"))) {
            consumer.assign(List.of(new TopicPartition(TOPIC, 0)));
            consumer.seekToBeginning(consumer.assignment());
            FeedDelivery delivery = new FeedDelivery(testbed, consumer);
            return List.of(delivery.throughput(name, settings), delivery.delay(name + "-p50"));
        }
    }

    private Measurement throughput(String name, Settings settings) throws IOException, InterruptedException {
        int documents = settings.warms() ? settings.size(10_000, 100_000) : 100;
        Rounds.Side withFeed = slice -> {
            double insertSeconds = documents / testbed.insert("fed", documents);
            long insertedNs = System.nanoTime();
            receive(documents);
            return documents / (insertSeconds + (System.nanoTime() - insertedNs) / 1e9);
        };
        Rounds.Side without = slice -> testbed.insert("unfed", documents);
        return Rounds.take(settings, 1, Better.HIGHER, List.of(withFeed, without))
                .compare(name, "writes-without-feed", 1, "changes/s", Better.HIGHER, null);
    }

    private Measurement delay(String name) {
        IbidProcess leader = testbed.leader();
        List<Double> deliveredMs = new ArrayList<>();
        double[] acknowledgedMs = new double[SINGLE_WRITES];
        for (int write = 0; write < SINGLE_WRITES; write++) {
            long startNs = System.nanoTime();
            leader.execute("INSERT INTO unfed DOCUMENTS ({'single': true})").json();
            acknowledgedMs[write] = (System.nanoTime() - startNs) / 1e6;

            startNs = System.nanoTime();
            leader.execute("INSERT INTO fed DOCUMENTS ({'single': true})").json();
            receive(1);
            deliveredMs.add((System.nanoTime() - startNs) / 1e6);
        }
        return Figure.of(
                name, "write-without-feed", deliveredMs, Rounds.median(acknowledgedMs), "ms", Better.LOWER, null);
    }

    /** Waits for the events of the given number of distinct documents. */
    private void receive(int documents) {
        Set<String> keys = new HashSet<>();
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (keys.size() < documents) {
            if (System.nanoTime() - deadline > 0) {
                throw new BenchmarkFailure("the feed delivered " + keys.size() + " of " + documents + " changes");
            }
            consumer.poll(Duration.ofSeconds(1))
                    .forEach(record -> keys.add(new String(record.key(), StandardCharsets.UTF_8)));
        }
    }
}
