package io.ibid.cluster.node;

import io.ibid.cluster.KafkaErrors;
import io.ibid.cluster.KafkaSettings;
import io.ibid.cluster.control.ControlState;
import io.ibid.cluster.control.Topics;
import io.ibid.core.error.IbidException;
import io.ibid.core.replication.DivergenceException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Watches whether Kafka responds and whether the topics are still safe, and logs each change. Thread-safe. */
final class ClusterHealth {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterHealth.class);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

    private final Topics topics;
    private final Catalog catalog;
    private final String brokers;

    private volatile @Nullable String kafkaError;
    private volatile List<String> warnings = List.of();

    ClusterHealth(Topics topics, Catalog catalog, KafkaSettings kafka) {
        this.topics = topics;
        this.catalog = catalog;
        this.brokers = kafka.brokers();
    }

    /** Returns why the last {@link #checkKafka} failed, or null if it succeeded. */
    @Nullable
    String kafkaError() {
        return kafkaError;
    }

    /** Returns the findings of the last {@link #checkTopics}. */
    List<String> warnings() {
        return warnings;
    }

    void checkKafka() {
        try {
            topics.endOffset(topics.control(), PROBE_TIMEOUT);
            kafkaResponds(null);
        } catch (IbidException e) {
            if (!Thread.currentThread().isInterrupted()) {
                kafkaResponds(e.getMessage());
            }
        }
    }

    private synchronized void kafkaResponds(@Nullable String error) {
        if (error != null && kafkaError == null) {
            LOG.warn("Kafka at {} does not respond: {}", brokers, error);
        } else if (error == null && kafkaError != null) {
            LOG.warn("Kafka at {} responds again", brokers);
        }
        kafkaError = error;
    }

    /** Checks all topics again, because an administrator of Kafka can change their settings while servers run. */
    void checkTopics() {
        List<String> names = new ArrayList<>(catalog.state().topics());
        names.add(topics.control());
        Set<String> found = new LinkedHashSet<>();
        for (String topic : names) {
            try {
                List<String> risks = catalog.requireSafe(topic);
                if (!risks.isEmpty()) {
                    found.add("Kafka has only one broker, so losing its disk loses data: " + String.join("; ", risks)
                            + ". Use three brokers in production");
                }
            } catch (IbidException e) {
                if (KafkaErrors.isOutage(e)) {
                    return; // checkKafka reports the outage
                }
                // A halt has a warning of its own, which ends with the recovery.
                ControlState state = catalog.state();
                if (topic.equals(topics.control())
                        || (state.topics().contains(topic) && !(e instanceof DivergenceException))) {
                    found.add(String.valueOf(e.getMessage()));
                }
            }
        }
        found.stream().filter(warning -> !warnings.contains(warning)).forEach(warning -> LOG.warn("{}", warning));
        warnings = List.copyOf(found);
    }
}
