package io.ibid.cluster.feed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.cluster.KafkaSettings;
import io.ibid.cluster.TestKafka;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.server.feed.FeedSource;
import io.ibid.server.feed.Sink;
import io.ibid.server.feed.SinkException;
import io.ibid.server.http.Fields;
import io.ibid.server.routing.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class KafkaSinkTest {
    private static final FeedSource SOURCE = new FeedSource("server", "feed");

    private final String topic = "feed-" + UUID.randomUUID();

    private static Fields fields(String json) {
        return new Fields((Value.Struct) Json.parse(json.replace('\'', '"')));
    }

    private static KafkaSettings settings() {
        return KafkaSettings.of(TestKafka.bootstrap());
    }

    private static FeedEvent event(String key, String value) {
        return new FeedEvent(0, key.getBytes(UTF_8), value.getBytes(UTF_8));
    }

    /**
     * Retries as a delivery does, until a failure has the text; returns that failure, or null once all events are sent.
     */
    private static SinkException sendUntil(Sink sink, List<FeedEvent> events, String text) throws InterruptedException {
        for (int sent = 0; sent < events.size(); ) {
            try {
                sent += sink.send(events.subList(sent, events.size()));
            } catch (SinkException e) {
                if (e.getMessage().contains(text)) {
                    return e;
                }
            }
        }
        return null;
    }

    /** The distinct values of each partition, in their order. Deletes the topic. */
    private Map<Integer, List<String>> consume(int partitions) throws Exception {
        List<TopicPartition> all = IntStream.range(0, partitions)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList();
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        try (KafkaConsumer<byte[], byte[]> consumer =
                        new KafkaConsumer<>(settings().consumer("test"));
                Admin admin = Admin.create(settings().admin("test"))) {
            consumer.assign(all);
            consumer.seekToBeginning(all);
            long count = consumer.endOffsets(all).values().stream()
                    .mapToLong(end -> end)
                    .sum();
            while (records.size() < count) {
                consumer.poll(Duration.ofMillis(100)).forEach(records::add);
            }
            admin.deleteTopics(List.of(topic)).all().get();
        }
        return records.stream()
                .collect(Collectors.groupingBy(
                        ConsumerRecord::partition,
                        Collectors.collectingAndThen(
                                Collectors.mapping(record -> new String(record.value(), UTF_8), Collectors.toList()),
                                values -> values.stream().distinct().toList())));
    }

    @Test
    @Tag("slow")
    void a_document_keeps_its_partition_and_requery_required_reaches_all() throws Exception {
        FeedEvent requery = FeedEvent.requeryRequired(7, 0);
        String marker = new String(requery.json(), UTF_8);
        String large = "x".repeat(3 << 20);
        try (Sink sink =
                new KafkaSinkType(settings()).open(fields("{'topic':'" + topic + "','partitions':3}"), SOURCE)) {
            List<FeedEvent> events = List.of(event("a", "1"), requery, event("a", large), event("a", "3"));
            assertThat(sendUntil(sink, events, "large")).isNull();
        }
        assertThat(consume(3).values())
                .containsExactlyInAnyOrder(List.of("1", marker, large, "3"), List.of(marker), List.of(marker));
    }

    @Test
    @Tag("slow")
    void nothing_overtakes_an_event_that_the_topic_rejects() throws Exception {
        try (Admin admin = Admin.create(settings().admin("test"))) {
            NewTopic small = new NewTopic(topic, 1, (short) 1).configs(Map.of("max.message.bytes", "100000"));
            admin.createTopics(List.of(small)).all().get();
        }
        List<FeedEvent> events =
                List.of(event("a", "1"), event("a", "2"), event("a", "x".repeat(200_000)), event("a", "4"));
        try (Sink sink = new KafkaSink(settings(), topic, 1, SOURCE)) {
            assertThat(sendUntil(sink, events, "larger than"))
                    .hasMessageContaining("cannot write to the topic " + topic);
        }
        assertThat(consume(1).get(0)).containsExactly("1", "2");
    }

    @Test
    @Tag("slow")
    void the_values_of_properties_are_neither_shown_nor_quoted_in_errors() {
        KafkaSinkType type = new KafkaSinkType();
        Fields configured = new Fields(type.configure(
                fields("{'topic':'t','brokers':'" + TestKafka.bootstrap() + "','properties':{"
                        + "'security.protocol':'SASL_PLAINTEXT','sasl.jaas.config':'Module required hunter2;'}}"),
                Role.OPERATOR));
        assertThat(Json.write(type.describe(configured)))
                .contains("sasl.jaas.config")
                .doesNotContain("hunter2");
        try (Sink sink = type.open(configured, SOURCE)) {
            assertThatThrownBy(sink::connect)
                    .hasMessageContaining("sasl.jaas.config")
                    .hasMessageNotContaining("hunter2");
        }
    }

    @Test
    void a_configuration_is_validated_without_a_connection() {
        String brokers = "'brokers':'kafka.invalid:9092'";
        Map.of(
                        "{'topic':'t'}",
                        "needs \"brokers\"",
                        "{'topic':'a b'," + brokers + "}",
                        "\"topic\" must have",
                        "{'topic':'ibid-0123456789abcdef-control'," + brokers + "}",
                        "reserved",
                        "{'topic':'t','brokers':'nowhere'}",
                        "not the address",
                        "{'topic':'t','partitions':1001," + brokers + "}",
                        "from 1 to 1000",
                        "{'topic':'t','properties':{'acks':'1'}," + brokers + "}",
                        "could lose data",
                        "{'topic':'t','properties':{'security.protocol':'SSL'}," + brokers + "}",
                        "operator key")
                .forEach((json, fault) -> assertThatThrownBy(
                                () -> new KafkaSinkType().configure(fields(json), Role.ADMIN))
                        .hasMessageContaining(fault));
        KafkaSinkType inCluster = new KafkaSinkType(KafkaSettings.of("kafka.invalid:9092"));
        assertThatThrownBy(() -> inCluster.configure(fields("{'topic':'t'}"), Role.ADMIN))
                .hasMessageContaining("operator key");
        assertThat(inCluster
                        .configure(fields("{'topic':'t'," + brokers + "}"), Role.ADMIN)
                        .get("partitions"))
                .isEqualTo(Value.of(10));
    }
}
