package io.ibid.cluster.archive;

import io.ibid.cluster.replica.LogRange;
import io.ibid.cluster.replica.ReplicationLog;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.replication.TermHistory;
import io.ibid.core.storage.Batch;
import io.ibid.peer.runtime.folder.Leadership;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The term in which a server of a cluster archives a database. Thread-safe.
 *
 * @param log opens a further reader of the database's log
 */
record ArchivedTerm(Leadership leadership, ReplayPoints points, Supplier<ReplicationLog> log) {
    /**
     * Returns once it is certain that no later term had begun before this call.
     *
     * @throws IbidException {@code store/closed} if the term has ended
     */
    void confirm() {
        try {
            leadership.barrier();
        } catch (IbidException e) {
            throw new IbidException(ErrorCode.STORE_CLOSED, "this server no longer leads: " + e.getMessage(), e);
        }
    }

    /**
     * Spools the writes of earlier terms that follow an archived state, with their original times. Returns false if the log no longer has them, or the spool has no room.
     */
    boolean spoolFromLog(Succession.Replay replay, Spool spool, BooleanSupplier isCancelled) {
        long last = points.termStart().write();
        Position reached = replay.archived().end().position();
        try (ReplicationLog reader = log.get()) {
            LogRange range = LogRange.open(
                    reader, replay.from(), points.termStart().position().offset());
            while (range != null && range.hasNext() && !spool.isStopped()) {
                if (isCancelled.getAsBoolean()) {
                    throw new IbidException(ErrorCode.STORE_CLOSED, "the database is closed");
                }
                reached = spoolWrites(range.next(), reached, last, spool);
            }
        } finally {
            spool.cut(reached);
        }
        return reached.write() == last && !spool.isStopped();
    }

    /** Splits whole entries of the log into writes, and returns the position after the last one that it has spooled. */
    private static Position spoolWrites(Batch entries, Position before, long last, Spool spool) {
        Position reached = before;
        Batch write = new Batch();
        for (Batch.Operation operation : entries.operations()) {
            if (!TermHistory.isMark(operation.key())) {
                write.add(operation);
            }
            if (operation instanceof Batch.Put put && Arrays.equals(put.key(), ArchiveKeys.POSITION)) {
                Stamp stamp = ArchiveKeys.stampOf(put.value());
                if (stamp.write() == reached.write() + 1 && stamp.write() <= last) {
                    spool.append(reached, write, stamp.timeUs());
                    reached = stamp.position();
                }
                write = new Batch();
            }
        }
        return reached;
    }
}
