package io.ibid.simulation.failover;

import io.ibid.core.replication.LogPosition;
import io.ibid.core.replication.LogRecord;
import io.ibid.core.replication.Term;
import io.ibid.core.storage.Snapshot;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.network.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A log partition, with the checkpoint up to which it is trimmed. All readers see the same records, and nothing else is
 * guaranteed: an append may be lost, duplicated, or overtaken by records that were sent many seconds later.
 */
public final class SimulatedLog {
    private static final long LATENCY_US = 2_000;
    private static final long STRAGGLER_US = 20_000_000;

    private final VirtualTime time;
    private final SplittableRandom random;
    private final List<byte @Nullable []> records = new ArrayList<>();
    private final List<Runnable> readers = new ArrayList<>();
    private long start;
    private @Nullable PowerCutStorage checkpoint;
    private long lastArrivalUs;
    private int faultsPerThousand;
    private long downUntilUs;
    private long quotaBytesPerSecond;
    private long newestOpenedTerm;

    public SimulatedLog(VirtualTime time, SplittableRandom random) {
        this.time = time;
        this.random = random;
    }

    /**
     * Sets how many of a thousand appends are lost. The same number are delayed, and the same number are duplicated.
     */
    public void setFaultRate(int perThousand) {
        faultsPerThousand = perThousand;
    }

    public void goDownFor(long us) {
        downUntilUs = time.nowUs() + us;
    }

    /** Notes that a leader has opened its database, and returns whether no leader of a later term has. */
    boolean noteOpened(Term term) {
        newestOpenedTerm = Math.max(newestOpenedTerm, term.number());
        return newestOpenedTerm == term.number();
    }

    boolean isUp() {
        return time.nowUs() >= downUntilUs;
    }

    /** Limits the throughput of each producer. A quota of 0 lifts the limit. */
    public void setQuota(long bytesPerSecond) {
        quotaBytesPerSecond = bytesPerSecond;
    }

    long transferUs(byte[] record) {
        return quotaBytesPerSecond == 0 ? 0 : record.length * 1_000_000L / quotaBytesPerSecond;
    }

    /**
     * @param isSenderUp whether the sender still runs. Half of the records in flight are lost with their sender
     * @param onSettled runs when the sender learns that the record has arrived or failed. A failed record may still
     *     arrive
     */
    void append(byte[] record, BooleanSupplier isSenderUp, Runnable onSettled) {
        Runnable arrive = () -> {
            if (isUp() && (isSenderUp.getAsBoolean() || random.nextBoolean())) {
                add(record);
            }
        };
        int fate = random.nextInt(1_000);
        boolean isLost = fate < faultsPerThousand;
        boolean isLate = !isLost && fate < 2 * faultsPerThousand;
        boolean isDuplicated = !isLost && !isLate && fate < 3 * faultsPerThousand;
        if (!isLost && !isLate) {
            lastArrivalUs = Math.max(lastArrivalUs, time.nowUs() + random.nextLong(LATENCY_US));
            time.after(lastArrivalUs - time.nowUs(), () -> {
                arrive.run();
                onSettled.run();
            });
        } else {
            onSettled.run();
        }
        if (isLate || isDuplicated) {
            time.after(random.nextLong(random.nextBoolean() ? STRAGGLER_US : 10 * LATENCY_US), arrive);
        }
    }

    /** @param record null stands for a record that was not sealed with the cluster key */
    public void add(byte @Nullable [] record) {
        records.add(record);
        readers.forEach(Runnable::run);
    }

    void onAppend(Runnable reader) {
        readers.add(reader);
    }

    public long start() {
        return start;
    }

    public long end() {
        return records.size();
    }

    byte @Nullable [] get(long offset) {
        return records.get(Math.toIntExact(offset));
    }

    /**
     * Stores a copy of a replica's disk as the checkpoint, unless it is older than the log's start, and trims the log
     * up to it.
     */
    public void checkpoint(PowerCutStorage disk) {
        long offset = offsetOf(disk);
        if (offset > start) {
            checkpoint = disk.copy(random.nextLong());
            start = offset - random.nextInt(2);
        }
    }

    @Nullable
    PowerCutStorage copyOfCheckpoint() {
        return checkpoint == null ? null : checkpoint.copy(random.nextLong());
    }

    /** Loses the records from an offset on, as a wiped or badly configured Kafka would. */
    public void truncate(long offset) {
        records.subList(Math.toIntExact(offset), records.size()).clear();
    }

    static long offsetOf(PowerCutStorage disk) {
        try (Snapshot snapshot = disk.snapshot()) {
            return LogPosition.of(snapshot).offset();
        }
    }

    /** Counts the CLAIMs that directly follow a fragment which does not end its entry. */
    public int tornEntries() {
        int torn = 0;
        boolean isUnfinished = false;
        for (byte[] bytes : records) {
            LogRecord record = bytes == null ? null : LogRecord.decode(bytes);
            torn += isUnfinished && record instanceof LogRecord.Claim ? 1 : 0;
            isUnfinished = record instanceof LogRecord.Fragment fragment && !fragment.endsEntry();
        }
        return torn;
    }
}
