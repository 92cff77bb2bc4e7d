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
 * One Kafka producer of a log, with the records that it has yet to deliver. Thread-safe. Appending never blocks: the
 * producer does while it lacks metadata or memory, so a thread of this class feeds it.
 *
 * <p>Records do not expire, because a slow log is no reason to tear a gap into it. The first failure closes the
 * appender: the producer may be in a fatal state, and the later records lie behind a gap.
 */
final class KafkaAppender {
    /** A record that finds the queue full is lost, and the protocol sends it again. */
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

    /** @param failure that of the previous appender, which is reported until a record arrives */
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
     * Waits for the records that were appended, and returns the offset of the last one; -1 if one fails or the time
     * runs out.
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

    /** Why a record was rejected; null once a later one has arrived. */
    synchronized @Nullable String failure() {
        return failure;
    }

    /** What the producer waits for, as the predicate of a sentence. */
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
                        new ProducerRecord<>(partition.topic(), partition.partition(), null, sealed), this::settle);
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

    private synchronized void settle(RecordMetadata metadata, @Nullable Exception cause) {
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
