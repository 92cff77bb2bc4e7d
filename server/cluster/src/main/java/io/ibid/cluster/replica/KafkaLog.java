package io.ibid.cluster.replica;

import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.KafkaErrors;
import io.ibid.cluster.KafkaSettings;
import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.replication.LogRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.InvalidOffsetException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * A log in the only partition of a Kafka topic. Each record is sealed with the cluster key and bound to the topic's
 * name.
 *
 * <p>Kafka's clients can keep waiting for a broker long after it was replaced, without reporting an error. So the
 * protocol decides when to give up on them, and {@link #reconnect} replaces both the producer and the consumer.
 */
public final class KafkaLog implements ReplicationLog {
    private static final Logger LOG = Logs.of(KafkaLog.class);

    private static final Duration BOUNDS_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(10);

    private final KafkaSettings settings;
    private final ClusterKey key;
    private final TopicPartition partition;
    private final Runnable checkTopic;
    private volatile KafkaAppender appender;
    private volatile boolean isConsumerStale;
    private volatile boolean isClosed;
    /** Whether a reconnect was logged since the log last delivered a record. */
    private volatile boolean hasReportedSilence;
    /** Created on first use, because creating a client fails while the brokers' names do not resolve. */
    private volatile @Nullable Consumer<byte[], byte[]> consumer;

    private boolean wasTopicChecked;
    private volatile long knownEnd;
    /**
     * The offset at which a new consumer resumes: that of the last record read, or of the last seek. It is -1 before
     * either.
     */
    private volatile long resumeOffset = -1;

    /** Creates a log without a check of the topic, for a topic that was just created. */
    public KafkaLog(KafkaSettings settings, ClusterKey key, String topic) {
        this(settings, key, topic, () -> {});
    }

    /**
     * Creates a log.
     *
     * @param checkTopic runs before each new consumer, and throws {@link DivergenceException} if the topic was deleted
     */
    public KafkaLog(KafkaSettings settings, ClusterKey key, String topic, Runnable checkTopic) {
        this.checkTopic = checkTopic;
        this.settings = settings;
        this.key = key;
        this.partition = new TopicPartition(topic, 0);
        this.appender = new KafkaAppender(settings, key, partition, null);
    }

    @Override
    public String name() {
        return partition.topic();
    }

    @Override
    public synchronized void append(byte[] record) {
        if (appender.isClosed()) {
            replaceAppender(appender.failure());
        }
        appender.append(record);
    }

    @Override
    public boolean isSettledBefore(long offset) {
        return appender.isSettledBefore(offset);
    }

    @Override
    public synchronized void discardUnsent() {
        if (!appender.isSettledBefore(Long.MAX_VALUE)) {
            replaceAppender(null);
        }
    }

    private void replaceAppender(@Nullable String failure) {
        if (!isClosed) {
            appender.close();
            appender = new KafkaAppender(settings, key, partition, failure);
        }
    }

    @Override
    public synchronized void reconnect(String reason) {
        if (isClosed) {
            return;
        }
        LOG.atLevel(hasReportedSilence ? Level.DEBUG : Level.WARN)
                .log(
                        "Replacing the Kafka clients of the topic {}, because {}. The producer {}. The consumer waits for the records from offset {} on, and has seen the log end at {}",
                        name(),
                        reason,
                        appender.describe(),
                        resumeOffset,
                        knownEnd);
        hasReportedSilence = true;
        replaceAppender(appender.failure());
        isConsumerStale = true;
        wake();
    }

    @Override
    public @Nullable String appendFailure() {
        return appender.failure();
    }

    @Override
    public Bounds bounds() {
        try {
            return read(kafka -> new Bounds(
                    offset(kafka.beginningOffsets(List.of(partition), BOUNDS_TIMEOUT)),
                    offset(kafka.endOffsets(List.of(partition), BOUNDS_TIMEOUT))));
        } catch (WakeupException woken) {
            throw new IbidException(ErrorCode.CLUSTER_UNAVAILABLE, "reading " + name() + " was interrupted", woken);
        }
    }

    @Override
    public long confirmEnd() {
        KafkaAppender probe = new KafkaAppender(settings, key, partition, null);
        try {
            probe.append(LogRecord.Claim.skipped(ThreadLocalRandom.current().nextLong())
                    .encode());
            long offset = probe.awaitLastOffset(CONFIRM_TIMEOUT);
            if (offset < 0) {
                throw new IbidException(
                        ErrorCode.CLUSTER_UNAVAILABLE,
                        "cannot find the end of the topic " + name() + ": its producer " + probe.describe());
            }
            return offset;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IbidException(ErrorCode.CLUSTER_UNAVAILABLE, "reading " + name() + " was interrupted", e);
        } finally {
            probe.close();
        }
    }

    private long offset(Map<TopicPartition, Long> offsets) {
        return Objects.requireNonNull(offsets.get(partition));
    }

    @Override
    public long knownEnd() {
        return knownEnd;
    }

    @Override
    public void seek(long offset) {
        read(kafka -> {
            kafka.seek(partition, offset);
            resumeOffset = offset;
            return offset;
        });
    }

    @Override
    public List<Entry> poll(Duration timeout) {
        try {
            return read(kafka -> {
                List<Entry> entries = new ArrayList<>();
                for (ConsumerRecord<byte[], byte[]> record : kafka.poll(timeout)) {
                    byte[] sealed = record.value();
                    entries.add(new Entry(
                            record.offset(),
                            sealed == null ? null : key.open(name(), sealed).orElse(null)));
                }
                if (!entries.isEmpty()) {
                    hasReportedSilence = false;
                    resumeOffset = entries.getLast().offset();
                    knownEnd = entries.getLast().offset()
                            + 1
                            + kafka.currentLag(partition).orElse(0);
                }
                return entries;
            });
        } catch (WakeupException woken) {
            return List.of();
        }
    }

    private <T> T read(Function<Consumer<byte[], byte[]>, T> call) {
        try {
            return call.apply(consumer());
        } catch (WakeupException e) {
            throw e;
        } catch (InvalidOffsetException e) {
            isConsumerStale = true;
            throw new OutOfRangeException(KafkaErrors.reason(e));
        } catch (KafkaException e) {
            throw new IbidException(
                    ErrorCode.CLUSTER_UNAVAILABLE,
                    "cannot read the topic " + name() + " from " + settings.brokers() + ": " + KafkaErrors.reason(e),
                    e);
        }
    }

    private Consumer<byte[], byte[]> consumer() {
        Consumer<byte[], byte[]> existing = consumer;
        if (existing != null && !isConsumerStale) {
            return existing;
        }
        isConsumerStale = false;
        closeConsumer();
        checkTopic();
        Consumer<byte[], byte[]> created = new KafkaConsumer<>(settings.consumer("log-" + name()));
        created.assign(List.of(partition));
        if (resumeOffset >= 0) {
            created.seek(partition, resumeOffset);
        }
        consumer = created;
        return created;
    }

    /**
     * Checks the topic. An outage fails only the first check, so that a failing admin client does not cut a running
     * replica off from its log.
     */
    private void checkTopic() {
        try {
            checkTopic.run();
            wasTopicChecked = true;
        } catch (IbidException e) {
            if (!wasTopicChecked || e.code() != ErrorCode.CLUSTER_UNAVAILABLE) {
                throw e;
            }
        }
    }

    @Override
    public void wake() {
        Consumer<byte[], byte[]> existing = consumer;
        if (existing != null) {
            existing.wakeup();
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
            appender.close();
        }
        closeConsumer();
    }

    private void closeConsumer() {
        Consumer<byte[], byte[]> existing = consumer;
        consumer = null;
        if (existing != null) {
            existing.close(CloseOptions.timeout(Duration.ZERO));
        }
    }
}
