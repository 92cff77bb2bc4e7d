package io.ibid.acceptance.releases;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Keeps the topics of a cluster as files, which do not depend on Kafka's version. A file has the topic's name. Its
 * lines are the topic's settings, its first offset, and each record in base64.
 */
public final class TopicFiles {
    private TopicFiles() {}

    /** Saves the topics of the broker {@code arguments[0]} into the folder {@code arguments[1]}. */
    public static void main(String[] arguments) throws Exception {
        Map<String, Object> broker = Map.of("bootstrap.servers", arguments[0]);
        Path folder = Files.createDirectories(Path.of(arguments[1]));
        try (Admin admin = Admin.create(broker)) {
            for (String topic : admin.listTopics().names().get()) {
                List<String> lines = new ArrayList<>(List.of(settings(admin, topic)));
                lines.addAll(records(broker, new TopicPartition(topic, 0)));
                Files.write(folder.resolve(topic), lines);
            }
        }
    }

    private static String settings(Admin admin, String topic) throws ExecutionException, InterruptedException {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return admin.describeConfigs(List.of(resource)).all().get().get(resource).entries().stream()
                .filter(entry -> entry.source() == ConfigSource.DYNAMIC_TOPIC_CONFIG)
                .map(entry -> entry.name() + "=" + entry.value())
                .collect(Collectors.joining(" "));
    }

    private static List<String> records(Map<String, Object> broker, TopicPartition partition) {
        try (var consumer = new KafkaConsumer<>(broker, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            List<String> lines = new ArrayList<>(List.of(String.valueOf(consumer.position(partition))));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofSeconds(1))
                        .forEach(record -> lines.add(Base64.getEncoder().encodeToString(record.value())));
            }
            return lines;
        }
    }

    /**
     * Creates the saved topics on a broker that lacks them. Each record gets its old offset, and the log is trimmed as
     * it was.
     */
    static void load(Path folder, String bootstrap) throws IOException, ExecutionException, InterruptedException {
        Map<String, Object> broker = Map.of("bootstrap.servers", bootstrap);
        try (Admin admin = Admin.create(broker);
                var producer = new KafkaProducer<>(broker, new ByteArraySerializer(), new ByteArraySerializer());
                Stream<Path> files = Files.list(folder)) {
            for (Path file : files.toList()) {
                String topic = file.getFileName().toString();
                List<String> lines = Files.readAllLines(file);
                Map<String, String> settings = Stream.of(lines.getFirst().split(" "))
                        .map(setting -> setting.split("=", 2))
                        .collect(Collectors.toMap(setting -> setting[0], setting -> setting[1]));
                admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(settings)))
                        .all()
                        .get();
                int trimmed = Integer.parseInt(lines.get(1));
                List<String> records = new ArrayList<>(Collections.nCopies(trimmed, ""));
                records.addAll(lines.subList(2, lines.size()));
                for (String record : records) {
                    producer.send(new ProducerRecord<>(
                                    topic, Base64.getDecoder().decode(record)))
                            .get();
                }
                admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(trimmed)))
                        .all()
                        .get();
            }
        }
    }
}
