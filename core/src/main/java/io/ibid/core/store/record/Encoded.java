package io.ibid.core.store.record;

import io.ibid.core.value.ByteWriter;

/**
 * A document as it will be stored, all but the number of its commit. So a document can be encoded while it is being
 * decided on, when that number is not known yet, and the bytes serve the transaction's own reads as well.
 *
 * @param flags see {@link RecordFlags}
 * @param body the record behind its head
 * @param valueBytes the size of the value in it
 * @param removals how many slots hold nothing but removals
 * @param greatestActor the greatest number of an actor in it
 * @param tombstoneHour of a tombstone, the hour since 1970 from which its lifetime counts
 * @param mayHaveTokens false: there is no attachment in it, hidden or not
 */
@SuppressWarnings("ArrayRecordComponent")
public record Encoded(
        int flags,
        byte[] body,
        int valueBytes,
        int removals,
        int greatestActor,
        int tombstoneHour,
        boolean mayHaveTokens) {

    /** The record of a commit. */
    public byte[] at(long commit) {
        ByteWriter head = new ByteWriter(16).u8(flags).varint(commit);
        byte[] record = new byte[head.size() + body.length];
        head.copyTo(record, 0);
        System.arraycopy(body, 0, record, head.size(), body.length);
        return record;
    }

    boolean isVisible(boolean hideHusks) {
        return RecordFlags.isVisible(flags, hideHusks);
    }

    public boolean isTombstone() {
        return RecordFlags.has(flags, RecordFlags.TOMBSTONE);
    }
}
