package io.ibid.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Wait;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class TopicCreationTest {

    @Test
    void a_topic_is_created_without_the_settings_that_the_broker_rejects() throws Exception {
        String topic = "creation-" + ClusterKey.random().clusterId();
        Map<String, String> settings =
                Map.of("retention.ms", "-1", "not.allowed", "1", "max.message.bytes", "too many");
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        try (Admin admin = Admin.create(KafkaSettings.of(TestKafka.bootstrap()).admin("test"))) {
            new TopicCreation(topic, 1, 1, settings, Map.of("max.message.bytes", "8388608")).run(admin);

            Wait.until(() -> admin.listTopics().names().get().contains(topic));
            var config = admin.describeConfigs(List.of(resource)).all().get().get(resource);
            assertThat(config.get("retention.ms").value()).isEqualTo("-1");
            assertThat(config.get("max.message.bytes").value()).isEqualTo("8388608");
            admin.deleteTopics(List.of(topic)).all().get();
        }
    }
}
