package io.ibid.cluster.control;

import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.KafkaErrors;
import io.ibid.cluster.KafkaSettings;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.WakeupException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Appends to the control topic, and follows it in a thread of its own. Thread-safe. */
public final class ControlLog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ControlLog.class);
    /** Longer than Kafka takes to replace a broker that has died. */
    private static final Duration APPEND_TIMEOUT = Duration.ofSeconds(20);

    private static final Duration POLL = Duration.ofSeconds(10);
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final KafkaSettings kafka;
    private final ClusterKey key;
    private final Topics topics;
    private final String topic;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final Thread thread;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition advanced = lock.newCondition();
    /** The offset of the next record to apply to the state. Guarded by {@link #lock}. */
    private long position;

    private volatile ControlState state = ControlState.EMPTY;
    private volatile @Nullable String failure;
    private volatile Runnable listener = () -> {};
    private volatile boolean closed;

    /** Starts to read the topic, which must exist. */
    public ControlLog(KafkaSettings kafka, ClusterKey key, Topics topics) {
        this.kafka = kafka;
        this.key = key;
        this.topics = topics;
        this.topic = topics.control();
        this.consumer = KafkaErrors.create(() -> new KafkaConsumer<>(kafka.consumer("control")));
        this.thread = Thread.ofPlatform().name("ibid-control").daemon().start(this::follow);
    }

    /** Sets the listener that runs after each record. The listener must not block. */
    public void onChange(Runnable changed) {
        listener = changed;
    }

    /** Returns the state after the records that this server has read so far. */
    public ControlState state() {
        return state;
    }

    /**
     * Reads every record that was acknowledged before this call.
     *
     * @throws IbidException {@code cluster/unavailable}
     */
    public ControlState refresh(Duration timeout) {
        if (!awaitPosition(topics.endOffset(topic, timeout), timeout)) {
            throw new IbidException(
                    ErrorCode.CLUSTER_UNAVAILABLE, "cannot read the Kafka topic " + topic + ": " + why());
        }
        return state;
    }

    /**
     * Appends a record, and returns a state that includes it. That state shows whether an earlier, conflicting record
     * has won.
     *
     * @param operation what the record does, such as "drop the database shop"
     * @throws IbidException {@code cluster/outcome-unknown}
     */
    public ControlState append(ControlRecord record, String operation) {
        Map<String, Object> config = kafka.producer("control");
        config.put("max.block.ms", APPEND_TIMEOUT.toMillis());
        // Each record gets its own producer: records are rare, and closing the producer stops its retries.
        KafkaProducer<byte[], byte[]> producer = KafkaErrors.create(() -> new KafkaProducer<>(config));
        try {
            long offset = producer.send(new ProducerRecord<>(topic, 0, null, key.seal(topic, record.encode())))
                    .get(APPEND_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .offset();
            if (!awaitPosition(offset + 1, APPEND_TIMEOUT)) {
                throw outcomeUnknown(operation, why());
            }
            return state;
        } catch (TimeoutException e) {
            throw outcomeUnknown(operation, "Kafka did not acknowledge it in time");
        } catch (ExecutionException | KafkaException e) {
            throw outcomeUnknown(operation, KafkaErrors.reason(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw outcomeUnknown(operation, "the wait was interrupted");
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    private static IbidException outcomeUnknown(String operation, String reason) {
        return new IbidException(
                ErrorCode.CLUSTER_OUTCOME_UNKNOWN,
                "the outcome of the request to " + operation + " is unknown: " + reason);
    }

    private String why() {
        String reason = failure;
        return reason == null ? "Kafka did not respond in time" : reason;
    }

    private boolean awaitPosition(long target, Duration timeout) {
        lock.lock();
        try {
            long remainingNs = timeout.toNanos();
            while (position < target && remainingNs > 0 && !closed) {
                remainingNs = advanced.awaitNanos(remainingNs);
            }
            return position >= target;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            lock.unlock();
        }
    }

    private void follow() {
        TopicPartition partition = new TopicPartition(topic, 0);
        try {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            while (!closed) {
                poll();
            }
        } finally {
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    private void poll() {
        try {
            consumer.poll(POLL).forEach(this::fold);
        } catch (WakeupException closing) {
            // The log is closing, so the caller's loop ends.
        } catch (KafkaException e) {
            String reason = e instanceof OffsetOutOfRangeException
                    ? "records of it were deleted; restore a backup into a cluster with a new key"
                    : KafkaErrors.reason(e);
            if (!reason.equals(failure)) {
                LOG.error("Cannot read the Kafka topic {}: {}", topic, reason);
            }
            failure = reason;
            LockSupport.parkNanos(RETRY.toNanos());
        }
    }

    private void fold(ConsumerRecord<byte[], byte[]> record) {
        Optional.ofNullable(record.value())
                .flatMap(value -> key.open(topic, value))
                .flatMap(ControlRecord::decode)
                .ifPresentOrElse(
                        decoded -> state = state.with(decoded),
                        () -> LOG.warn(
                                "Skipping record {} of the Kafka topic {}: it is not sealed with the cluster key, or is"
                                        + " from a later release",
                                record.offset(),
                                topic));
        failure = null;
        lock.lock();
        try {
            position = record.offset() + 1;
            advanced.signalAll();
        } finally {
            lock.unlock();
        }
        listener.run();
    }

    @Override
    public void close() {
        closed = true;
        consumer.wakeup();
        LockSupport.unpark(thread);
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
