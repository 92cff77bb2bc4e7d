package io.ibid.cluster.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.KafkaSettings;
import io.ibid.testbed.LocalKafka;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class TopicsTest {
    @Test
    void topics_on_three_brokers_must_be_safely_replicated(@TempDir Path folder) throws Exception {
        try (LocalKafka brokers = LocalKafka.start(folder, 3);
                Admin admin = Admin.create(KafkaSettings.of(brokers.bootstrap()).admin("test"));
                Topics topics = new Topics(KafkaSettings.of(brokers.bootstrap()), ClusterKey.random())) {
            admin.createTopics(List.of(
                            topic("one-copy", 1, "min.insync.replicas", "1"),
                            topic("one-ack", 3, "min.insync.replicas", "1"),
                            topic("unclean", 3, "unclean.leader.election.enable", "true")))
                    .all()
                    .get();
            assertThatThrownBy(() -> topics.requireSafe("one-copy")).hasMessageContaining("replication.factor=1");
            assertThatThrownBy(() -> topics.requireSafe("one-ack")).hasMessageContaining("min.insync.replicas=1");
            assertThatThrownBy(() -> topics.requireSafe("unclean")).hasMessageContaining("election.enable=true");
            assertThatThrownBy(() -> topics.requireSafe("absent")).hasMessageContaining("absent is missing");

            brokers.brokers().getLast().kill();
            Wait.until(() -> admin.describeCluster().nodes().get().size() != 3);
            String topic = topics.createFor("shop");

            assertThat(topics.requireSafe(topic)).isEmpty();
            assertThat(topics.endOffset(topic, Wait.LIMIT)).isZero();
            assertThat(admin.describeTopics(List.of(topic))
                            .allTopicNames()
                            .get()
                            .get(topic)
                            .partitions()
                            .getFirst()
                            .replicas())
                    .as("a broker that is down counts")
                    .hasSize(3);
            brokers.kill();
        }
    }

    private static NewTopic topic(String name, int replicas, String setting, String value) {
        Map<String, String> config = new HashMap<>(TopicSettings.forNewTopic(3).config());
        config.put(setting, value);
        return new NewTopic(name, 1, (short) replicas).configs(config);
    }
}
