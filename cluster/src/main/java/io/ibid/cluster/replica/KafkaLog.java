package io.ibid.cluster.replica;

import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.KafkaErrors;
import io.ibid.cluster.KafkaSettings;
import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.InvalidOffsetException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.WakeupException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A log in the only partition of a Kafka topic. Each record is sealed with the cluster key and bound to the topic's name.
 *
 * <p>Kafka's producer blocks while it lacks metadata or memory, so a thread of this class feeds it. A record that finds that thread's queue
 * full is dropped like one that the network loses: the protocol sends it again.
 */
public final class KafkaLog implements ReplicationLog {
    private static final Logger LOG = Logs.of(KafkaLog.class);

    private static final int QUEUED_RECORDS_MAX = 4096;
    private static final Duration BOUNDS_TIMEOUT = Duration.ofSeconds(2);

    private final KafkaSettings settings;
    private final ClusterKey key;
    private final TopicPartition partition;
    private final BlockingQueue<byte[]> outgoing = new ArrayBlockingQueue<>(QUEUED_RECORDS_MAX);
    private final Thread sender;
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private volatile @Nullable String appendFailure;
    /** Created on first use, because creating a client fails while the brokers' names do not resolve. */
    private volatile @Nullable Consumer<byte[], byte[]> consumer;

    private long knownEnd;

    /** @param topic exists, with one partition */
    public KafkaLog(KafkaSettings settings, ClusterKey key, String topic) {
        this.settings = settings;
        this.key = key;
        this.partition = new TopicPartition(topic, 0);
        this.sender = Thread.ofPlatform().daemon().name("ibid-append-" + topic).unstarted(this::sendUntilClosed);
        sender.start();
    }

    @Override
    public String name() {
        return partition.topic();
    }

    @Override
    public void append(byte[] record) {
        if (!outgoing.offer(record)) {
            appendFailure = "more than " + QUEUED_RECORDS_MAX + " records wait for Kafka's producer";
        }
    }

    @Override
    public @Nullable String appendFailure() {
        return appendFailure;
    }

    private void sendUntilClosed() {
        while (!isClosed.get()) {
            try {
                sendWithNewProducer();
            } catch (InterruptedException | InterruptException closing) {
                return;
            } catch (RuntimeException e) {
                appendFailure = KafkaErrors.reason(e);
                outgoing.clear();
            }
        }
    }

    /**
     * Returns when a record has failed, so that the producer is replaced. One that has thrown may be in a fatal state, and one whose records
     * expire can keep waiting for a paused broker for minutes after Kafka has replaced that broker.
     */
    private void sendWithNewProducer() throws InterruptedException {
        byte[] record = outgoing.take();
        Map<String, Object> config = settings.producer("log-" + name());
        config.putIfAbsent("max.block.ms", "2000");
        config.putIfAbsent("delivery.timeout.ms", deliveryTimeoutMs(config));
        Producer<byte[], byte[]> producer = new KafkaProducer<>(config);
        AtomicBoolean hasExpired = new AtomicBoolean();
        Thread feeder = Thread.currentThread();
        try {
            while (!hasExpired.get()) {
                var unused = producer.send(
                        new ProducerRecord<>(name(), partition.partition(), null, key.seal(name(), record)),
                        (metadata, failure) -> {
                            sent(failure);
                            // A failure in this thread means that the producer is still looking for a broker.
                            if (failure != null && !feeder.equals(Thread.currentThread())) {
                                hasExpired.set(true);
                            }
                        });
                record = outgoing.take();
            }
            append(record);
        } finally {
            Thread.interrupted(); // closing would fail otherwise
            producer.close(Duration.ofMillis(500));
        }
    }

    /** Two attempts. Kafka's two minutes would only keep records that the protocol has long sent again or given up. */
    private static String deliveryTimeoutMs(Map<String, Object> config) {
        long requestMs =
                Long.parseLong(String.valueOf(config.get("request.timeout.ms")).strip());
        long lingerMs = Long.parseLong(String.valueOf(config.get("linger.ms")).strip());
        return Long.toString(Math.min(Integer.MAX_VALUE, 2 * requestMs + lingerMs));
    }

    private void sent(@Nullable Exception failure) {
        appendFailure = failure == null ? null : KafkaErrors.reason(failure);
        if (failure != null) {
            LOG.debug("Cannot append to the topic {}: {}", name(), appendFailure);
        }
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
        if (existing != null) {
            return existing;
        }
        Consumer<byte[], byte[]> created = new KafkaConsumer<>(settings.consumer("log-" + name()));
        created.assign(List.of(partition));
        consumer = created;
        return created;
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
        if (isClosed.compareAndSet(false, true)) {
            sender.interrupt();
            Consumer<byte[], byte[]> existing = consumer;
            if (existing != null) {
                existing.close(CloseOptions.timeout(Duration.ZERO));
            }
        }
    }
}
