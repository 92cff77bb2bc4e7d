package io.ibid.cluster.replica;

import static io.ibid.core.threshold.StoreThreshold.LOG_TIMEOUT_MS;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.replication.Replication;
import io.ibid.core.replication.Term;
import io.ibid.core.replication.TermHistory;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.StoreCheckpoint;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.threshold.DiskThreshold;
import io.ibid.peer.runtime.thread.SecureRandomness;
import io.ibid.peer.runtime.thread.SystemClock;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Fills a new log, which no replica follows yet, with the entries of an existing store. It acts as a leader without an
 * address, and discards the records that it reads back. Confined to one thread.
 */
public final class LogImport implements AutoCloseable {
    private final ReplicationLog log;
    private final SystemClock clock = new SystemClock();
    private final Replication protocol;
    /** The mark of this import's term, which is the only write that the import adds to those of the source. */
    private Batch.@Nullable Operation lastMark;

    /**
     * Creates an import.
     *
     * @param log an empty log, which is closed with this import
     */
    public LogImport(ReplicationLog log) {
        this.log = log;
        this.protocol = new Replication("", log, clock, new SecureRandomness());
    }

    /**
     * Appends a batch, and blocks while too many are unconfirmed. Omits the source's log position and location marker.
     *
     * @throws IbidException {@code cluster/unavailable} if the log stops responding; the import must begin again in a
     *     new log
     */
    public void write(Batch batch) {
        Batch data = new Batch();
        batch.operations().stream()
                .filter(operation -> !Metadata.isBookkeeping(operation.key()))
                .forEach(data::add);
        Term term = term();
        read(Duration.ZERO);
        readUntil(term::acceptsWrite);
        term.write(data);
    }

    /** Appends a whole store, as {@link #write(Batch)} does. */
    public void write(Snapshot store) {
        Batch[] batch = {new Batch()};
        StoreCheckpoint.forEachRawEntry(store, (key, value) -> {
            if (DiskThreshold.SALVAGE_BATCH_BYTES.isReachedBy(batch[0].weight())) {
                write(batch[0]);
                batch[0] = new Batch();
            }
            batch[0].put(key, value);
        });
        write(batch[0]);
    }

    /**
     * Waits until the log has confirmed all batches.
     *
     * @return the batch that turns the source store into a replica at the end of the log
     */
    public Batch finish() {
        Term term = term();
        long ticket = term.flush();
        readUntil(() -> term.endReason() != null || term.isDurable(ticket));
        term.checkAvailable();
        Batch batch = new Batch();
        if (lastMark != null) {
            batch.add(lastMark);
        }
        Objects.requireNonNull(protocol.position()).markReplica(batch);
        return batch;
    }

    private Term term() {
        if (protocol.position() == null) {
            claim();
        }
        return Objects.requireNonNull(protocol.term());
    }

    private void claim() {
        if (log.bounds().end() > 0) {
            throw new IbidException(ErrorCode.VALIDATION, "cannot import into " + log.name() + ": it is not empty");
        }
        log.seek(protocol.attach(new MemoryStorage(), 0, 0));
        protocol.lead();
        protocol.tick();
        long deadlineMs = clock.monotonicMs() + 3 * LOG_TIMEOUT_MS.value(); // a new topic may have no leader yet
        readUntil(() -> protocol.term() != null || clock.monotonicMs() > deadlineMs);
        if (protocol.term() == null) {
            protocol.detach("the import has failed");
            throw new IbidException(
                    ErrorCode.CLUSTER_UNAVAILABLE,
                    "cannot import into " + log.name() + ": "
                            + Objects.requireNonNullElse(log.appendFailure(), "the log does not respond"));
        }
    }

    private void readUntil(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            read(Duration.ofMillis(Monitor.TICK_MS));
        }
    }

    private void read(Duration timeout) {
        try {
            log.poll(timeout).forEach(entry -> protocol.read(entry.offset(), entry.bytes()));
        } catch (ReplicationLog.OutOfRangeException e) {
            throw new IbidException(
                    ErrorCode.CLUSTER_UNAVAILABLE, "cannot import into " + log.name() + ": " + e.getMessage(), e);
        }
        for (Batch.Operation operation : protocol.takeWrites().operations()) {
            lastMark = TermHistory.isMark(operation.key()) ? operation : lastMark;
        }
        protocol.applied();
        protocol.tick();
    }

    @Override
    public void close() {
        log.close();
    }
}
