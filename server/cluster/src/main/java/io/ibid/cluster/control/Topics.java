package io.ibid.cluster.control;

import static io.ibid.cluster.KafkaErrors.await;

import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.KafkaErrors;
import io.ibid.cluster.KafkaSettings;
import io.ibid.cluster.TopicCreation;
import io.ibid.cluster.control.TopicSettings.Fault;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.replication.DivergenceException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Names, creates, checks and deletes the topics of one cluster. Thread-safe. Calls block for a limited time, and throw
 * {@code cluster/unavailable} if Kafka does not respond or rejects them.
 */
public final class Topics implements AutoCloseable {
    private static final Pattern CONTROL_TOPIC = Pattern.compile("ibid-([0-9a-f]{16})-control");
    private static final int REPLICAS = 3;
    private static final int ID_TIMEOUT_MS = 5_000;
    /** How long a new topic may stay unknown to a broker. Brokers learn of it one after the other. */
    private static final Duration PROPAGATION = Duration.ofSeconds(5);

    private static final Duration PROPAGATION_POLL = Duration.ofMillis(20);
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Admin admin;
    private final String clusterId;

    /**
     * Connects to the brokers.
     *
     * @throws IbidException {@code cluster/unavailable} if no broker responds, and another code if a retry cannot help
     */
    public Topics(KafkaSettings kafka, ClusterKey key) {
        this.admin = Brokers.connect(kafka);
        this.clusterId = key.clusterId();
    }

    public String control() {
        return "ibid-" + clusterId + "-control";
    }

    /** Returns the ids of all clusters on these brokers whose topics this client may see. */
    public List<String> clusters() {
        return names().stream()
                .map(CONTROL_TOPIC::matcher)
                .filter(Matcher::matches)
                .map(matcher -> matcher.group(1))
                .sorted()
                .toList();
    }

    public Set<String> names() {
        try {
            return await(admin.listTopics().names());
        } catch (KafkaException e) {
            throw KafkaErrors.unavailable("list Kafka's topics", e);
        }
    }

    /** Creates the topic of a new database, and returns its name. */
    public String createFor(String databaseId) {
        String topic =
                "ibid-" + clusterId + "-" + databaseId + "-" + HexFormat.of().toHexDigits(RANDOM.nextInt());
        create(topic);
        return topic;
    }

    /**
     * Creates a topic unless it exists: with three replicas, or as many as there are brokers. A broker that is down
     * counts.
     */
    public void create(String topic) {
        for (int replicas = REPLICAS; ; replicas--) {
            try {
                new TopicCreation(
                                topic,
                                1,
                                replicas,
                                TopicSettings.forNewTopic(replicas).config(),
                                Map.of())
                        .run(admin);
                return;
            } catch (KafkaException e) {
                if (replicas == 1 || !(e instanceof InvalidReplicationFactorException)) {
                    throw KafkaErrors.unavailable("create the topic " + topic, e);
                }
            }
        }
    }

    /**
     * Checks that a topic's settings cannot lose acknowledged records.
     *
     * @return the risks that cannot be avoided because Kafka has only one broker
     * @throws IbidException {@code validation/invalid} if a setting could lose data
     * @throws DivergenceException if the topic is missing
     */
    public List<String> requireSafe(String topic) {
        try {
            TopicSettings settings = onceVisible(() -> settings(topic));
            List<Fault> faults = new ArrayList<>(settings.faults());
            List<Fault> risks = settings.replicationFaults();
            if (!risks.isEmpty()
                    && (settings.replicas() > 1
                            || await(admin.describeCluster().nodes()).size() > 1)) {
                faults.addAll(risks);
            }
            if (!faults.isEmpty()) {
                throw new IbidException(
                        ErrorCode.VALIDATION,
                        "the settings of the Kafka topic " + topic + " could lose data: "
                                + faults.stream().map(Fault::toString).collect(Collectors.joining("; ")));
            }
            return risks.stream().map(Fault::risk).toList();
        } catch (UnknownTopicOrPartitionException e) {
            throw missing(topic, e);
        } catch (KafkaException e) {
            throw KafkaErrors.unavailable("read the settings of the topic " + topic, e);
        }
    }

    /**
     * Returns Kafka's id of a topic. A topic that is created again under the same name gets a new id.
     *
     * @throws DivergenceException if the topic is missing
     */
    public String id(String topic) {
        DescribeTopicsOptions options = new DescribeTopicsOptions().timeoutMs(ID_TIMEOUT_MS);
        try {
            return String.valueOf(onceVisible(() ->
                            only(admin.describeTopics(List.of(topic), options).allTopicNames()))
                    .topicId());
        } catch (UnknownTopicOrPartitionException e) {
            throw missing(topic, e);
        } catch (KafkaException e) {
            throw KafkaErrors.unavailable("describe the topic " + topic, e);
        }
    }

    /**
     * Returns the error for a topic that a broker does not know. A broker that is cut off may not know a new topic, so
     * this method asks the controller, by a dry run of creating the topic.
     */
    private IbidException missing(String topic, KafkaException unknown) {
        NewTopic request = new NewTopic(topic, Optional.of(1), Optional.empty());
        try {
            await(admin.createTopics(List.of(request), new CreateTopicsOptions().validateOnly(true))
                    .all());
        } catch (KafkaException e) {
            if (e instanceof TopicExistsException || e instanceof RetriableException || !(e instanceof ApiException)) {
                return KafkaErrors.unavailable("describe the topic " + topic, unknown);
            }
        }
        return new DivergenceException("the Kafka topic " + topic + " is missing");
    }

    /** Reads a topic's settings. Only the first partition is used, so further partitions do no harm. */
    private TopicSettings settings(String topic) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        List<TopicPartitionInfo> partitions =
                only(admin.describeTopics(List.of(topic)).allTopicNames()).partitions();
        Map<String, String> config = new HashMap<>();
        for (ConfigEntry entry :
                only(admin.describeConfigs(List.of(resource)).all()).entries()) {
            if (entry.value() != null) {
                config.put(entry.name(), entry.value());
            }
        }
        return new TopicSettings(partitions.getFirst().replicas().size(), config);
    }

    private static <T> T only(Future<? extends Map<?, T>> results) {
        return await(results).values().iterator().next();
    }

    /** Repeats a call while it reaches a broker that has not heard of the topic yet. */
    private static <T> T onceVisible(Supplier<T> call) {
        long deadlineNs = System.nanoTime() + PROPAGATION.toNanos();
        while (true) {
            try {
                return call.get();
            } catch (UnknownTopicOrPartitionException e) {
                if (System.nanoTime() - deadlineNs > 0) {
                    throw e;
                }
                LockSupport.parkNanos(PROPAGATION_POLL.toNanos());
            }
        }
    }

    /** Returns the offset after the last record that Kafka has acknowledged. */
    public long endOffset(String topic, Duration timeout) {
        TopicPartition partition = new TopicPartition(topic, 0);
        ListOffsetsOptions options = new ListOffsetsOptions().timeoutMs(Math.toIntExact(timeout.toMillis()));
        try {
            return onceVisible(() -> only(admin.listOffsets(Map.of(partition, OffsetSpec.latest()), options)
                            .all()))
                    .offset();
        } catch (KafkaException e) {
            throw KafkaErrors.unavailable("read the Kafka topic " + topic, e);
        }
    }

    /** Deletes the topics, and skips any that do not exist. */
    public void delete(Collection<String> topics) {
        admin.deleteTopics(topics).topicNameValues().forEach((topic, deletion) -> {
            try {
                await(deletion);
            } catch (UnknownTopicOrPartitionException deletedMeanwhile) {
                // Every server deletes the topic of a dropped database, and another one was faster.
            } catch (KafkaException e) {
                throw KafkaErrors.unavailable("delete the topic " + topic, e);
            }
        });
    }

    /** Closes the client. Calls in flight fail. */
    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
