package io.ibid.core.replication;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.store.change.PartCodec;
import io.ibid.core.value.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * Turns the records of the log into writes. The result depends on the log alone, so all replicas agree on it.
 *
 * <p>A CLAIM counts if it replaces the latest one that counted. A fragment counts if it belongs to that CLAIM and has
 * the next sequence number. Everything else is skipped: duplicates, records that a deposed leader still sends, and
 * records after a gap, until the gap is sent again. An entry takes effect with its last fragment, and never if a CLAIM
 * comes first.
 */
final class Replay {
    private LogPosition position;
    /** The latest position that does not lie between the fragments of an entry. Only such a position can be stored. */
    private LogPosition boundary;

    private LogPosition stored;
    /** The payloads of an unfinished entry. */
    private @Nullable ByteWriter fragments;
    /** The writes between {@link #stored} and {@link #boundary}. */
    private Batch writes = new Batch();

    Replay(LogPosition stored) {
        this.position = stored;
        this.boundary = stored;
        this.stored = stored;
    }

    LogPosition position() {
        return position;
    }

    /**
     * @param offset the position's offset, or the one before it, which verifies that this is the log which the store
     *     has followed
     * @param record null for one that no server of the cluster has written
     */
    void read(long offset, @Nullable LogRecord record) {
        long fingerprint = record == null ? 0 : record.fingerprint();
        if (offset == position.offset() - 1) {
            verify(fingerprint);
            return;
        }
        if (offset != position.offset()) {
            throw new IbidException(
                    ErrorCode.STORE_CORRUPT,
                    "the log continues at offset " + offset + " instead of " + position.offset()
                            + "; it must never be compacted");
        }
        if (record instanceof LogRecord.Claim claim && claim.replaces() == position.claim()) {
            fragments = null;
            position = position.after(claim);
        } else if (record instanceof LogRecord.Fragment fragment
                && fragment.claim() == position.claim()
                && fragment.sequence() == position.sequence()) {
            position = position.after(fragment, assemble(fragment));
        } else {
            position = position.skipping(fingerprint);
        }
        if (fragments == null) {
            boundary = position;
        }
    }

    private void verify(long fingerprint) {
        if (fingerprint != position.fingerprint()) {
            throw new DivergenceException("the record at offset " + (position.offset() - 1)
                    + " is not the one that this replica has applied, so the log has lost records");
        }
    }

    /** Returns whether the fragment completes an entry that has writes. */
    private boolean assemble(LogRecord.Fragment fragment) {
        if (!fragment.endsEntry()) {
            fragments = (fragments == null ? new ByteWriter() : fragments).bytes(fragment.payload());
            return false;
        }
        byte[] entry = fragments == null
                ? fragment.payload()
                : fragments.bytes(fragment.payload()).toByteArray();
        fragments = null;
        PartCodec.read(entry).forEach(writes::add);
        return entry.length > 0;
    }

    /**
     * Returns the writes of the entries that were completed since the last call, together with the position after them.
     * The batch is empty if the position has not moved.
     */
    Batch take() {
        Batch taken = writes;
        writes = new Batch();
        if (boundary.offset() > stored.offset()) {
            if (stored.offset() == 0) {
                boundary.markReplica(taken);
            } else {
                boundary.putInto(taken);
            }
            stored = boundary;
        }
        return taken;
    }
}
