package io.ibid.acceptance.failover;

import com.sun.net.httpserver.HttpServer;
import io.ibid.cluster.KafkaSettings;
import io.ibid.core.value.Value;
import io.ibid.testbed.LocalCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;

/** Two feeds of one collection: one to a webhook in this JVM, and one to a topic on the cluster's own brokers. */
final class Feeds implements AutoCloseable {
    private static final String TOPIC = "changes";
    private static final int PARTITIONS = 2;

    private final FeedLog posted = new FeedLog("webhook");
    private final FeedLog produced = new FeedLog("Kafka");
    private final LocalCluster cluster;
    private final String brokers;
    private final HttpServer webhook;

    Feeds(LocalCluster cluster, String brokers, String collection) throws IOException {
        this.cluster = cluster;
        this.brokers = brokers;
        webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext("/", exchange -> {
            try (exchange) {
                posted.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
                exchange.sendResponseHeaders(204, -1);
            }
        });
        webhook.start();
        cluster.create(
                "/api/v5/feeds", """
                {"name": "posted", "collection": "%s", "sink": {"type": "webhook", "url": "http://127.0.0.1:%d/"}}
                """.formatted(collection, webhook.getAddress().getPort()));
        cluster.create("/api/v5/feeds", """
                {"name": "produced", "collection": "%s",
                 "sink": {"type": "kafka", "brokers": "%s", "topic": "%s", "partitions": %d}}
                """.formatted(collection, brokers, TOPIC, PARTITIONS));
    }

    void check(List<Value.Struct> stored) {
        posted.check(cluster, stored, () -> {});
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(KafkaSettings.of(brokers).consumer("test"))) {
            List<TopicPartition> partitions = IntStream.range(0, PARTITIONS)
                    .mapToObj(partition -> new TopicPartition(TOPIC, partition))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            produced.check(
                    cluster,
                    stored,
                    () -> consumer.poll(Duration.ofMillis(200))
                            .forEach(record -> produced.add(new String(record.value(), StandardCharsets.UTF_8))));
        }
    }

    @Override
    public void close() {
        webhook.stop(0);
    }

    @Override
    public String toString() {
        return posted + ", " + produced;
    }
}
