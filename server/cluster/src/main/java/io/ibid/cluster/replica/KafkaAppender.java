package io.ibid.cluster.replica;

import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.KafkaErrors;
import io.ibid.cluster.KafkaSettings;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.jspecify.annotations.Nullable;

/**
 * One Kafka producer of a log, with the records that it has yet to deliver. Thread-safe. Appending never blocks. The
 * producer itself blocks while it lacks metadata or memory, so a thread of this class feeds it.
 *
 * <p>Records have no delivery timeout, because an expired record would leave a gap in a log that is merely slow. The
 * first failure closes the appender: the producer may be in a fatal state, and the later records would follow a gap.
 */
final class KafkaAppender {
    /** When the queue is full, a new record is dropped, and the protocol sends it again. */
    private static final int QUEUED_RECORDS_MAX = 4096;

    private final KafkaSettings settings;
    private final ClusterKey key;
    private final TopicPartition partition;
    private final BlockingQueue<byte[]> queue = new ArrayBlockingQueue<>(QUEUED_RECORDS_MAX);
    private @Nullable Thread feeder;
    private boolean isClosed;
    /** Records that Kafka has neither acknowledged nor rejected. */
    private int pending;
    /** The offset after the last record that Kafka has acknowledged; 0 before the first. */
    private long acknowledgedEnd;

    private @Nullable String failure;

    /**
     * Creates an appender, whose producer starts with the first record.
     *
     * @param failure the previous appender's failure, which is reported until Kafka acknowledges a record
     */
    KafkaAppender(KafkaSettings settings, ClusterKey key, TopicPartition partition, @Nullable String failure) {
        this.settings = settings;
        this.key = key;
        this.partition = partition;
        this.failure = failure;
    }

    synchronized void append(byte[] record) {
        if (isClosed || !queue.offer(record)) {
            return;
        }
        pending++;
        if (feeder == null) {
            feeder = Thread.ofPlatform()
                    .daemon()
                    .name("ibid-append-" + partition.topic())
                    .start(this::feed);
        }
    }

    synchronized boolean isSettledBefore(long offset) {
        return (pending == 0 || isClosed) && acknowledgedEnd <= offset;
    }

    /**
     * Waits for the records that were appended, and returns the offset of the last one, or -1 after a failure or the
     * timeout.
     */
    synchronized long awaitLastOffset(Duration timeout) throws InterruptedException {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        while (pending > 0 && !isClosed && deadlineNs - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadlineNs - System.nanoTime());
        }
        return pending == 0 ? acknowledgedEnd - 1 : -1;
    }

    synchronized boolean isClosed() {
        return isClosed;
    }

    /** Returns why a record was rejected, or null once Kafka has acknowledged a later record. */
    synchronized @Nullable String failure() {
        return failure;
    }

    /** Describes what the producer waits for. The result completes the sentence "The producer ...". */
    synchronized String describe() {
        if (isClosed) {
            return "has failed (" + failure + ")";
        }
        if (pending == 0) {
            return "holds no record";
        }
        return "holds " + pending + " records, and waits for "
                + (acknowledgedEnd == 0
                        ? "the topic's leader, its producer id or its first acknowledgement"
                        : "the acknowledgement of offset " + acknowledgedEnd);
    }

    private void feed() {
        Producer<byte[], byte[]> producer = null;
        try {
            Map<String, Object> config = settings.producer("log-" + partition.topic());
            config.putIfAbsent("max.block.ms", Integer.MAX_VALUE);
            config.putIfAbsent("delivery.timeout.ms", Integer.MAX_VALUE);
            producer = new KafkaProducer<>(config);
            while (!isClosed()) {
                byte[] sealed = key.seal(partition.topic(), queue.take());
                var unused = producer.send(
                        new ProducerRecord<>(partition.topic(), partition.partition(), null, sealed),
                        this::onCompletion);
            }
        } catch (InterruptedException | InterruptException closing) {
            // The producer is closed below.
        } catch (RuntimeException e) {
            fail(e);
        } finally {
            close(); // no interrupt comes after this one
            Thread.interrupted();
            if (producer != null) {
                producer.close(Duration.ZERO);
            }
        }
    }

    private synchronized void onCompletion(RecordMetadata metadata, @Nullable Exception cause) {
        if (cause != null) {
            fail(cause);
        } else if (!isClosed) {
            pending--;
            acknowledgedEnd = Math.max(acknowledgedEnd, metadata.offset() + 1);
            failure = null;
            notifyAll();
        }
    }

    private synchronized void fail(Exception cause) {
        if (!isClosed) {
            failure = KafkaErrors.reason(cause);
            close();
        }
    }

    /** Drops the records that were not sent yet. Idempotent. */
    synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            queue.clear();
            notifyAll();
            if (feeder != null) {
                feeder.interrupt();
            }
        }
    }
}
