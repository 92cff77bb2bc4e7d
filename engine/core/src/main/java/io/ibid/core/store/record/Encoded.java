package io.ibid.core.store.record;

import io.ibid.core.value.ByteWriter;

/**
 * An encoded document without its commit number. That number is still unknown while a change is decided, and this form
 * lets the transaction's own reads and {@code Apply} share the same bytes.
 *
 * @param flags see {@link RecordFlags}
 * @param body the record after its flags and commit
 * @param valueBytes the size of the value within the body
 * @param removals the number of slots that hold only removals
 * @param greatestActor the greatest actor number in the body
 * @param tombstoneHour for a tombstone, the hour since 1970 from which its lifetime counts
 * @param mayHaveTokens false if the document has no attachment, not even a hidden one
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

    /** Returns the stored record for a commit. */
    public byte[] at(long commit) {
        byte[] record = new byte[1 + ByteWriter.varintLength(commit) + body.length];
        record[0] = (byte) flags;
        System.arraycopy(body, 0, record, ByteWriter.putVarint(record, 1, commit), body.length);
        return record;
    }

    boolean isVisible(boolean hideHusks) {
        return RecordFlags.isVisible(flags, hideHusks);
    }

    public boolean isTombstone() {
        return RecordFlags.has(flags, RecordFlags.TOMBSTONE);
    }
}
