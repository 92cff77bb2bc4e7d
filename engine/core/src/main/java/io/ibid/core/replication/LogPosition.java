package io.ibid.core.replication;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.image.Residence;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;

/**
 * A reader's state after a prefix of the log. A replica stores it in the same batch as the writes of that prefix, so
 * each write is applied exactly once, whenever the process dies.
 *
 * @param offset the offset of the next record
 * @param fingerprint the fingerprint of the record before that one
 * @param term the offset of the latest valid CLAIM, or -1
 * @param claim the id of that CLAIM, or 0
 * @param leader the address in that CLAIM, or empty
 * @param sequence the sequence number of the term's next fragment
 * @param version the offset of the last record that changed the store, or -1
 */
public record LogPosition(
        long offset, long fingerprint, long term, long claim, String leader, long sequence, long version) {

    public static final LogPosition START = new LogPosition(0, 0, -1, 0, "", 0, -1);

    /** Returns the position of a replica's store, or {@link #START} for an empty one. */
    public static LogPosition of(Snapshot store) {
        byte[] key = key();
        byte[] value = store.get(key);
        return value == null ? START : Corruption.read(key, () -> decode(new ByteReader(value)));
    }

    /**
     * Whether a store has received all its writes from a log. A replica's folder that was then opened alone or salvaged
     * has not.
     */
    public static boolean isReplica(Snapshot store) {
        return Residence.CLUSTER.mark().equals(Metadata.place(store)) && store.get(key()) != null;
    }

    private static byte[] key() {
        return Keys.meta(Keys.LOG_POSITION);
    }

    public static LogPosition decode(ByteReader in) {
        LogPosition position = new LogPosition(
                in.varint(), in.fixed64(), in.zigzag(), in.fixed64(), in.text(), in.varint(), in.zigzag());
        in.expectEnd();
        return position;
    }

    /** Adds the writes that make a store a replica at this position. */
    public void markReplica(Batch batch) {
        batch.put(
                Keys.meta(Keys.PLACE),
                new ByteWriter().text(Residence.CLUSTER.mark()).toByteArray());
        putInto(batch);
    }

    void putInto(Batch batch) {
        batch.put(key(), encode());
    }

    public byte[] encode() {
        return new ByteWriter()
                .varint(offset)
                .fixed64(fingerprint)
                .zigzag(term)
                .fixed64(claim)
                .text(leader)
                .varint(sequence)
                .zigzag(version)
                .toByteArray();
    }

    LogPosition skipping(long recordFingerprint) {
        return new LogPosition(offset + 1, recordFingerprint, term, claim, leader, sequence, version);
    }

    LogPosition after(LogRecord.Claim record) {
        return new LogPosition(offset + 1, record.fingerprint(), offset, record.id(), record.address(), 0, version);
    }

    LogPosition after(LogRecord.Fragment record, boolean changesStore) {
        return new LogPosition(
                offset + 1, record.fingerprint(), term, claim, leader, sequence + 1, changesStore ? offset : version);
    }
}
