package io.ibid.cluster.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicSettingsTest {
    @Test
    void a_new_topic_is_safe_with_two_replicas_or_more() {
        assertThat(all(TopicSettings.forNewTopic(3))).isEmpty();
        assertThat(all(TopicSettings.forNewTopic(2))).isEmpty();
    }

    @Test
    void a_single_replica_is_a_risk_and_is_flushed() {
        TopicSettings single = TopicSettings.forNewTopic(1);

        assertThat(single.faults()).isEmpty();
        assertThat(single.replicationFaults().toString()).contains("replication.factor=1", "min.insync.replicas=1");
        assertThat(single.config()).containsEntry("flush.messages", "1");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '=',
            value = {
                "cleanup.policy=compact",
                "cleanup.policy=compact,delete",
                "retention.ms=604800000",
                "retention.bytes=1000000",
                "max.message.bytes=1048575",
                "min.insync.replicas=1",
                "unclean.leader.election.enable=true"
            })
    void an_unsafe_setting_is_named_with_its_remedy(String name, String value) {
        Map<String, String> config = new HashMap<>(TopicSettings.forNewTopic(3).config());
        config.put(name, value);

        assertThat(all(new TopicSettings(3, config)))
                .singleElement()
                .asString()
                .contains(name + "=" + value, "set it to");
    }

    private static List<String> all(TopicSettings settings) {
        return Stream.concat(settings.faults().stream(), settings.replicationFaults().stream())
                .map(Object::toString)
                .toList();
    }
}
