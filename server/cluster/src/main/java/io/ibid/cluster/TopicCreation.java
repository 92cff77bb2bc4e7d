package io.ibid.cluster;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a topic on brokers that may reject some of its settings, as hosted services and company policies do.
 *
 * @param fallbacks the values to try for settings whose first value is rejected
 */
public record TopicCreation(
        String topic, int partitions, int replicas, Map<String, String> settings, Map<String, String> fallbacks) {
    private static final Logger LOG = LoggerFactory.getLogger(TopicCreation.class);

    /**
     * Creates the topic unless it exists, and omits the settings that the brokers reject.
     *
     * @throws KafkaException if the brokers reject the topic even without those settings
     */
    public void run(Admin admin) {
        try {
            KafkaException rejection = tryCreate(admin, settings, false);
            if (rejection != null) {
                createWithAcceptedSettings(admin, rejection);
            }
        } catch (TopicExistsException createdMeanwhile) {
            // Another server has created the topic, which is just as good.
        }
    }

    /** Tries each setting in a dry run, because every service words its rejections differently. */
    private void createWithAcceptedSettings(Admin admin, KafkaException rejection) {
        Map<String, String> accepted = new TreeMap<>();
        settings.forEach((name, wanted) -> Stream.of(wanted, fallbacks.get(name))
                .filter(value -> value != null && tryCreate(admin, Map.of(name, value), true) == null)
                .findFirst()
                .ifPresent(value -> accepted.put(name, value)));
        if (tryCreate(admin, accepted, false) != null) {
            throw rejection;
        }
        LOG.warn(
                "Kafka rejected settings of the topic {} ({}), so it was created with only {}",
                topic,
                KafkaErrors.reason(rejection),
                accepted);
    }

    /** Requests the topic, and returns the exception with which the brokers rejected its settings, or null. */
    private @Nullable KafkaException tryCreate(Admin admin, Map<String, String> config, boolean isDryRun) {
        NewTopic request = new NewTopic(topic, partitions, (short) replicas).configs(config);
        try {
            KafkaErrors.await(admin.createTopics(List.of(request), new CreateTopicsOptions().validateOnly(isDryRun))
                    .all());
            return null;
        } catch (PolicyViolationException | InvalidRequestException e) {
            return e;
        } catch (InvalidConfigurationException e) {
            // The subclasses of this exception reject the name, the replicas or the permissions, not a setting.
            if (e.getClass() != InvalidConfigurationException.class) {
                throw e;
            }
            return e;
        }
    }
}
