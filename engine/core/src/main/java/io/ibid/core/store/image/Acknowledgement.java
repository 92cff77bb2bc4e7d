package io.ibid.core.store.image;

import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;

/**
 * The stored state of a remote peer between its sessions. Each node has its own, and writes it lazily: losing the
 * newest one only leaves a stale row in {@code system:data_sync_info}. Immutable.
 *
 * @param peerKey the remote peer's device key, 33 bytes; owned by this record
 * @param storeId the store that acknowledged
 * @param isServer whether the remote peer's role was server
 * @param commit the greatest commit of this store that the remote peer acknowledged as durable
 * @param lastReceivedMs when its last unit with changes was applied, in milliseconds since 1970; 0 for never
 * @param lastMetMs when it was last seen in a session, in milliseconds since 1970; 0 if that is unknown
 * @param setAside the documents that do not sync with it, as sync encodes them; owned by this record
 */
@SuppressWarnings("ArrayRecordComponent")
public record Acknowledgement(
        byte[] peerKey,
        StoreId storeId,
        boolean isServer,
        long commit,
        long lastReceivedMs,
        long lastMetMs,
        byte[] setAside) {
    private static final StoreId NO_STORE = new StoreId(0, 0);

    /** Returns the row that records that this store once had a server, after the servers' own rows have expired. */
    public static Acknowledgement formerServer() {
        return new Acknowledgement(new byte[StoreIdentity.KEY_LENGTH], NO_STORE, true, 0, 0, 0, new byte[0]);
    }

    /** Whether this is the row of {@link #formerServer}, which stands for no actual remote peer. */
    public boolean isFormerServer() {
        return storeId.equals(NO_STORE);
    }

    /** Returns the side put that removes this remote peer's row. */
    public static SidePut removal(byte[] peerKey) {
        return new SidePut(Keys.acknowledgement(peerKey), null);
    }

    /**
     * Returns the side put that stores the number of the last report of rejections to this remote peer. The number 0
     * removes it.
     */
    public static SidePut refusalReport(byte[] peerKey, long report) {
        return new SidePut(
                Keys.refusalReport(peerKey),
                report == 0 ? null : new ByteWriter(10).varint(report).toByteArray());
    }

    /** Returns the number that {@link #refusalReport} has stored, or 0 if there is none. */
    public static long lastRefusalReport(Image image, byte[] peerKey) {
        byte[] key = Keys.refusalReport(peerKey);
        byte[] value = image.snapshot().get(key);
        return value == null ? 0 : Corruption.read(key, () -> readRefusalReport(value));
    }

    public static long readRefusalReport(byte[] value) {
        ByteReader in = new ByteReader(value);
        in.varint(); // the commit of the side put
        long report = in.varint();
        in.expectEnd();
        return report;
    }

    /** Returns the side put that writes this row. */
    public SidePut put() {
        ByteWriter out = new ByteWriter(32);
        out.bytes(storeId.bytes())
                .u8(isServer ? 1 : 0)
                .varint(commit)
                .varint(lastReceivedMs)
                .varint(lastMetMs);
        out.bytes(setAside);
        return new SidePut(Keys.acknowledgement(peerKey), out.toByteArray());
    }

    public static Acknowledgement read(byte[] peerKey, byte[] value) {
        ByteReader in = new ByteReader(value);
        in.varint();
        StoreId storeId = StoreId.of(in.bytes(StoreId.LENGTH));
        boolean isServer = in.varint(1) == 1;
        long commit = in.varint();
        long lastReceivedMs = in.varint();
        // Rows of the first versions end here.
        long lastMetMs = in.remaining() == 0 ? 0 : in.varint();
        return new Acknowledgement(
                peerKey, storeId, isServer, commit, lastReceivedMs, lastMetMs, in.bytes(in.remaining()));
    }
}
