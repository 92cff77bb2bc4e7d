package io.ibid.cluster.feed;

import io.ibid.cluster.KafkaErrors;
import io.ibid.cluster.KafkaSettings;
import io.ibid.cluster.TopicCreation;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.server.feed.FeedSource;
import io.ibid.server.feed.Sink;
import io.ibid.server.feed.SinkException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/**
 * Appends events to a topic with {@code acks=all}, keyed by document. {@code requeryRequired} goes to every partition,
 * because each may have another consumer.
 *
 * <p>No record overtakes one that fails: each broker has one request in flight, and the first failure closes the
 * producer from its own thread.
 */
final class KafkaSink implements Sink {
    private static final byte[] REQUERY_KEY = "{\"type\":\"requeryRequired\"}".getBytes(StandardCharsets.UTF_8);

    /** The largest record. An event holds both the old and the new version of a document. */
    private static final int RECORD_BYTES_MAX = 64 << 20;

    /** The largest record that hosted services commonly allow. */
    private static final int HOSTED_RECORD_BYTES_MAX = 8 << 20;

    private static final int BATCH_BYTES = 64 << 10;

    private final KafkaSettings settings;
    private final String topic;
    private final int partitions;
    private final FeedSource source;
    private @Nullable Producer<byte[], byte[]> producer;

    /**
     * True until a new producer has sent its first event. It sends that event alone, so that retrying an event that
     * Kafka rejects does not repeat other events.
     */
    private boolean isProbing;

    KafkaSink(KafkaSettings settings, String topic, int partitions, FeedSource source) {
        this.settings = settings;
        this.topic = topic;
        this.partitions = partitions;
        this.source = source;
    }

    @Override
    public void connect() throws SinkException, InterruptedException {
        if (producer != null) {
            return;
        }
        try {
            createTopicIfAbsent();
            Map<String, Object> config = settings.producer("feed-" + topic);
            config.put("max.in.flight.requests.per.connection", 1);
            config.putIfAbsent("max.request.size", RECORD_BYTES_MAX);
            config.putIfAbsent("buffer.memory", (long) RECORD_BYTES_MAX);
            config.putIfAbsent("batch.size", BATCH_BYTES);
            config.putIfAbsent("max.block.ms", 10_000);
            config.putIfAbsent("delivery.timeout.ms", Math.max(15_000, 2 * requestTimeoutMs(config)));
            producer = new KafkaProducer<>(config);
            isProbing = true;
        } catch (InterruptException e) {
            throw new InterruptedException();
        } catch (ExecutionException | KafkaException | IllegalArgumentException e) {
            throw failure("open", e);
        }
    }

    private static int requestTimeoutMs(Map<String, Object> config) {
        String name = "request.timeout.ms";
        return (Integer) ConfigDef.parseType(name, config.get(name), ConfigDef.Type.INT);
    }

    private void createTopicIfAbsent() throws ExecutionException, InterruptedException {
        Map<String, Object> config = settings.admin("feed-" + topic);
        config.putIfAbsent("default.api.timeout.ms", requestTimeoutMs(config));
        Admin admin = Admin.create(config);
        try {
            if (!succeeds(
                    admin.describeTopics(List.of(topic)).allTopicNames(), UnknownTopicOrPartitionException.class)) {
                int replicas = Math.clamp(admin.describeCluster().nodes().get().size(), 1, 3);
                Map<String, String> wanted = Map.of(
                        "min.insync.replicas",
                        replicas == 3 ? "2" : "1",
                        "max.message.bytes",
                        String.valueOf(RECORD_BYTES_MAX));
                Map<String, String> fallbacks = Map.of("max.message.bytes", String.valueOf(HOSTED_RECORD_BYTES_MAX));
                new TopicCreation(topic, partitions, replicas, wanted, fallbacks).run(admin);
            }
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    /** Waits for a call, and returns false if it fails with the expected exception. */
    private static boolean succeeds(Future<?> call, Class<? extends KafkaException> expected)
            throws ExecutionException, InterruptedException {
        try {
            call.get();
            return true;
        } catch (ExecutionException e) {
            if (expected.isInstance(e.getCause())) {
                return false;
            }
            throw e;
        }
    }

    /**
     * Returns the addresses that the brokers advertise. Kafka's client sends to these, whichever addresses it was
     * given.
     */
    @Override
    public List<String> referredHosts() throws SinkException, InterruptedException {
        try {
            return Objects.requireNonNull(producer).partitionsFor(topic).stream()
                    .flatMap(partition ->
                            Stream.concat(Stream.ofNullable(partition.leader()), Stream.of(partition.replicas())))
                    .filter(broker -> !broker.isEmpty())
                    .map(broker -> (broker.host().contains(":") ? "[" + broker.host() + "]" : broker.host()) + ":"
                            + broker.port())
                    .distinct()
                    .toList();
        } catch (InterruptException e) {
            throw new InterruptedException();
        } catch (KafkaException e) {
            close();
            throw failure("open", e);
        }
    }

    @Override
    public int send(List<FeedEvent> events) throws SinkException, InterruptedException {
        connect();
        AtomicReference<@Nullable Exception> firstFailure = new AtomicReference<>();
        List<List<Future<RecordMetadata>>> sent = append(
                Objects.requireNonNull(producer),
                events.subList(0, isProbing ? 1 : upToFirstLarge(events)),
                firstFailure);
        int confirmed = 0;
        try {
            for (; confirmed < sent.size(); confirmed++) {
                for (Future<RecordMetadata> record : sent.get(confirmed)) {
                    record.get();
                }
            }
        } catch (ExecutionException e) {
            firstFailure.compareAndSet(null, e);
        }
        isProbing = false;
        Exception failure = firstFailure.get();
        if (failure != null) {
            close();
            if (confirmed == 0) { // else the next call begins with the failed event
                throw failure("write to", failure);
            }
        }
        return confirmed;
    }

    /**
     * Returns how many events to send together: all up to and including the first large one. A record must not join the
     * batch of a large one, because if the topic rejects that batch, Kafka's client splits and resends it in a tight
     * loop.
     */
    private static int upToFirstLarge(List<FeedEvent> events) {
        long small = events.stream()
                .takeWhile(event -> event.sizeBytes() <= BATCH_BYTES)
                .count();
        return (int) Math.min(small + 1, events.size());
    }

    /** Queues the events up to the first failure, and returns the records of each. */
    private List<List<Future<RecordMetadata>>> append(
            Producer<byte[], byte[]> open, List<FeedEvent> events, AtomicReference<@Nullable Exception> firstFailure)
            throws InterruptedException {
        Thread sender = Thread.currentThread();
        Callback onCompletion = (metadata, failure) -> {
            // A record that fails at once, on the sender's thread, has no later records that could overtake it.
            if (failure != null
                    && firstFailure.compareAndSet(null, failure)
                    && !sender.equals(Thread.currentThread())) {
                open.close(Duration.ZERO);
            }
        };
        List<List<Future<RecordMetadata>>> sent = new ArrayList<>();
        try {
            for (int i = 0; i < events.size() && firstFailure.get() == null; i++) {
                sent.add(records(open, events.get(i)).stream()
                        .map(record -> open.send(record, onCompletion))
                        .toList());
            }
        } catch (InterruptException e) {
            throw new InterruptedException();
        } catch (KafkaException | IllegalStateException e) { // the latter once the callback has closed the producer
            firstFailure.compareAndSet(null, e);
        }
        return sent;
    }

    private List<ProducerRecord<byte[], byte[]>> records(Producer<byte[], byte[]> open, FeedEvent event) {
        if (!event.isRequeryRequired()) {
            return List.of(record(null, event.key(), event));
        }
        return open.partitionsFor(topic).stream()
                .map(partition -> record(partition.partition(), REQUERY_KEY, event))
                .toList();
    }

    /** @param partition null to choose it by the key */
    private ProducerRecord<byte[], byte[]> record(@Nullable Integer partition, byte[] key, FeedEvent event) {
        ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(topic, partition, key, event.json());
        record.headers()
                .add(FeedSource.SERVER_HEADER, source.server().getBytes(StandardCharsets.UTF_8))
                .add(FeedSource.FEED_HEADER, source.feed().getBytes(StandardCharsets.UTF_8));
        return record;
    }

    private SinkException failure(String operation, Exception cause) {
        return new SinkException(
                "cannot " + operation + " the topic " + topic + " at " + settings + ": " + KafkaErrors.reason(cause),
                isAboutRecord(cause));
    }

    private static boolean isAboutRecord(@Nullable Throwable failure) {
        return failure instanceof RecordTooLargeException
                || failure instanceof RecordBatchTooLargeException
                || failure instanceof InvalidRecordException
                || (failure != null && isAboutRecord(failure.getCause()));
    }

    @Override
    public void close() {
        Producer<byte[], byte[]> open = producer;
        producer = null;
        if (open != null) {
            open.close(Duration.ZERO);
        }
    }
}
