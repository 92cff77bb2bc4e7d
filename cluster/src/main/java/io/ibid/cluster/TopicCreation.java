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
 * Creates a topic on brokers that may not let it choose every setting, as hosted services and the policies of companies
 * do.
 *
 * @param fallbacks the values to try for settings whose first value is rejected
 */
public record TopicCreation(
        String topic, int partitions, int replicas, Map<String, String> settings, Map<String, String> fallbacks) {
    private static final Logger LOG = LoggerFactory.getLogger(TopicCreation.class);

    /**
     * Creates the topic unless it exists, without the settings that the brokers reject.
     *
     * @throws KafkaException if they reject it even so
     */
    public void run(Admin admin) {
        try {
            KafkaException rejection = tryCreate(admin, settings, false);
            if (rejection != null) {
                createWithAcceptedSettings(admin, rejection);
            }
        } catch (TopicExistsException createdMeanwhile) {
            // That is the goal.
        }
    }

    /** Asks about each setting, because no two services word a rejection alike. */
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

    /** Returns the rejection of the settings, or null. */
    private @Nullable KafkaException tryCreate(Admin admin, Map<String, String> config, boolean isDryRun) {
        NewTopic request = new NewTopic(topic, partitions, (short) replicas).configs(config);
        try {
            KafkaErrors.await(admin.createTopics(List.of(request), new CreateTopicsOptions().validateOnly(isDryRun))
                    .all());
            return null;
        } catch (PolicyViolationException | InvalidRequestException e) {
            return e;
        } catch (InvalidConfigurationException e) {
            // Its subclasses are about the name, the replicas or the permissions.
            if (e.getClass() != InvalidConfigurationException.class) {
                throw e;
            }
            return e;
        }
    }
}
