package io.ibid.cluster.replica;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.replication.LogRecord;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/** A log in memory, whose clients a test can cut off. */
public final class MemoryLog {
    private final List<byte @Nullable []> records = new ArrayList<>();
    private long start;

    public Client client() {
        return new Client();
    }

    public synchronized long end() {
        return records.size();
    }

    public synchronized void trimBefore(long offset) {
        start = Math.max(start, offset);
    }

    /** Loses the records from an offset on. */
    public synchronized void truncate(long offset) {
        records.subList((int) offset, records.size()).clear();
    }

    synchronized void add(byte @Nullable [] record) {
        records.add(record);
        notifyAll();
    }

    public final class Client implements ReplicationLog {
        public volatile boolean appends = true;
        public volatile boolean reads = true;
        /** The end offset that a deposed broker reports. */
        volatile long staleEnd = Long.MAX_VALUE;
        /** The records that this client has tried to append, as text. */
        final Queue<String> sent = new ConcurrentLinkedQueue<>();

        /** The calls that throw an {@link OutOfMemoryError} once. */
        final Set<String> fullHeapAt = ConcurrentHashMap.newKeySet();

        private volatile long appendedEnd;
        private long next;

        private void reach(String call) {
            if (fullHeapAt.remove(call)) {
                throw new OutOfMemoryError("planted");
            }
        }

        @Override
        public String name() {
            return "memory";
        }

        @Override
        public void append(byte[] record) {
            reach("append");
            sent.add(new String(record, StandardCharsets.ISO_8859_1));
            if (appends) {
                add(record);
                appendedEnd = end();
            }
        }

        @Override
        public boolean isSettledBefore(long offset) {
            return appendedEnd <= offset;
        }

        @Override
        public void discardUnsent() {}

        @Override
        public void reconnect(String reason) {}

        @Override
        public @Nullable String appendFailure() {
            return appends ? null : "cut off";
        }

        @Override
        public Bounds bounds() {
            if (!reads) {
                throw new IbidException(ErrorCode.CLUSTER_UNAVAILABLE, "cut off");
            }
            synchronized (MemoryLog.this) {
                return new Bounds(start, Math.min(end(), staleEnd));
            }
        }

        @Override
        public long confirmEnd() {
            synchronized (MemoryLog.this) {
                add(LogRecord.Claim.skipped(end()).encode());
                return end() - 1;
            }
        }

        @Override
        public long knownEnd() {
            reach("knownEnd");
            return end();
        }

        @Override
        public void seek(long offset) {
            next = offset;
        }

        @Override
        @SuppressWarnings("WaitNotInLoop") // an early return is a poll without records
        public List<Entry> poll(Duration timeout) {
            synchronized (MemoryLog.this) {
                if ((!reads || next == end()) && !timeout.isZero()) {
                    try {
                        MemoryLog.this.wait(timeout.toMillis());
                    } catch (InterruptedException e) {
                        throw new AssertionError(e);
                    }
                }
                List<Entry> entries = new ArrayList<>();
                if (reads && (next < start || next > end())) {
                    throw new OutOfRangeException("offset " + next);
                }
                for (; reads && next < end(); next++) {
                    entries.add(new Entry(next, records.get((int) next)));
                }
                return entries;
            }
        }

        @Override
        public void wake() {
            synchronized (MemoryLog.this) {
                MemoryLog.this.notifyAll();
            }
        }

        @Override
        public void close() {}
    }
}
