package io.ibid.cluster.replica;

import static io.ibid.cluster.replica.TestReplica.count;
import static io.ibid.cluster.replica.TestReplica.insert;
import static io.ibid.cluster.replica.TestReplica.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.KafkaSettings;
import io.ibid.cluster.TestKafka;
import io.ibid.core.error.IbidException;
import io.ibid.peer.runtime.OpenDatabase;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class KafkaLogTest {
    private final KafkaSettings settings = KafkaSettings.of(TestKafka.bootstrap());
    private final ClusterKey key = ClusterKey.random();
    private final String topic = "ibid-" + key.clusterId() + "-log";
    private final Admin admin = Admin.create(settings.admin("test"));

    @TempDir
    private Path data;

    @BeforeEach
    void createTopic() throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
    }

    @AfterEach
    void deleteTopic() throws Exception {
        try (admin) {
            admin.deleteTopics(List.of(topic)).all().get();
        }
    }

    @Test
    void replicas_hand_over_through_a_kafka_topic() throws Exception {
        try (TestReplica a = new TestReplica(data, "a", new KafkaLog(settings, key, topic));
                TestReplica b = new TestReplica(data, "b", new KafkaLog(settings, key, topic));
                KafkaLog stranger = new KafkaLog(settings, ClusterKey.random(), topic)) {
            OpenDatabase first = a.lead();
            long before = stranger.bounds().end();
            stranger.append(new byte[] {99});
            a.await(() -> stranger.bounds().end() > before);
            insert(first, "small");
            for (int i = 0; i < 8; i++) {
                run(first, "INSERT INTO things DOCUMENTS ({'_id': " + i + ", 'text': repeat('x', 200000)})");
            }
            run(first, "UPDATE things SET n = 2"); // more than Kafka accepts in one record

            OpenDatabase second = b.lead();
            assertThat(count(second)).isEqualTo(9);
            assertThatThrownBy(first.cluster()::barrier).isInstanceOf(IbidException.class);
            insert(second, "later");
            a.await(() -> a.hash().equals(b.hash()));
            assertThat(a.await(ReplicaStatus.State.FOLLOWING).leader()).isEqualTo("b");

            admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(2)))
                    .all()
                    .get();
            assertThat(stranger.bounds().start()).isEqualTo(2);
            stranger.seek(1);
            assertThatThrownBy(() -> stranger.poll(Duration.ofSeconds(60)))
                    .isInstanceOf(ReplicationLog.OutOfRangeException.class);
        }
    }
}
