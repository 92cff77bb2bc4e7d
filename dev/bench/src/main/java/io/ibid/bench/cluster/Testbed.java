package io.ibid.bench.cluster;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Documents;
import io.ibid.bench.Settings;
import io.ibid.bench.server.Load;
import io.ibid.cluster.KafkaSettings;
import io.ibid.core.value.Value;
import io.ibid.testbed.Fields;
import io.ibid.testbed.IbidProcess;
import io.ibid.testbed.KafkaJars;
import io.ibid.testbed.LocalCluster;
import io.ibid.testbed.LocalKafka;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Three brokers and three servers. */
final class Testbed implements AutoCloseable {
    static final int SIZE = 3;

    private static final int BATCH = 500;

    private final Documents documents = new Documents(1);
    private final LocalKafka kafka;
    private final LocalCluster cluster;

    Testbed(Settings settings) {
        kafka = LocalKafka.open(settings.folder().resolve("kafka"), SIZE, null, KafkaJars.find(System.err::println));
        List<String> jvm = settings.warms() ? List.of("-Xmx1g") : LocalCluster.SMALL_JVM;
        cluster = new LocalCluster(settings.folder(), kafka.bootstrap(), Load.API_KEY, jvm);
    }

    void start() {
        kafka.start();
        cluster.startServers(SIZE);
        cluster.awaitHealthy();
    }

    LocalCluster cluster() {
        return cluster;
    }

    /** Returns the servers' Kafka settings. */
    KafkaSettings kafka() {
        return KafkaSettings.of(kafka.bootstrap());
    }

    IbidProcess leader() {
        return cluster.awaitLeader(LocalCluster.MAIN_DATABASE);
    }

    IbidProcess follower() {
        IbidProcess leader = leader();
        return cluster.running().stream()
                .filter(server -> !server.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    /** Inserts new documents at the leader, in batches, and returns the documents per second. */
    double insert(String collection, int count) {
        IbidProcess leader = leader();
        List<Value> all = documents.next(count).stream()
                .<Value>map(Documents.Document::struct)
                .toList();
        long startNs = System.nanoTime();
        for (int at = 0; at < count; at += BATCH) {
            Value batch = new Value.Array(all.subList(at, Math.min(count, at + BATCH)));
            leader.execute(
                            LocalCluster.MAIN_DATABASE,
                            "INSERT INTO " + collection + " DOCUMENTS (:batch)",
                            Value.Struct.builder().put("batch", batch).build())
                    .json();
        }
        return perSecond(count, startNs);
    }

    /** Returns the size of the records of the matching topics, on one broker. */
    long logBytes(String topicPattern) throws IOException {
        try (Stream<Path> files = Files.walk(kafka.brokers().getFirst().folder().resolve("data"))) {
            return files.map(Path::toFile)
                    .filter(file -> file.getName().endsWith(".log")
                            && file.getParentFile().getName().matches(topicPattern + "-0"))
                    .mapToLong(File::length)
                    .sum();
        }
    }

    static double perSecond(long count, long startNs) {
        return count * 1e9 / (System.nanoTime() - startNs);
    }

    static void requireCount(IbidProcess server, String collection, long acknowledged) {
        long stored = Fields.number(
                server.execute("SELECT COUNT(*) AS n FROM " + collection)
                        .items()
                        .getFirst(),
                "n");
        if (stored != acknowledged) {
            throw new BenchmarkFailure(
                    acknowledged + " acknowledged inserts left " + stored + " documents at " + server);
        }
    }

    @Override
    public void close() {
        cluster.close();
        kafka.kill();
        kafka.close();
    }
}
