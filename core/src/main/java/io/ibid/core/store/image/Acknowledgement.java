package io.ibid.core.store.image;

import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;

/**
 * What is known of a remote peer between its sessions. Per node and written lazily: losing the newest one costs nothing
 * but a stale row of {@code system:data_sync_info}. Immutable.
 *
 * @param peerKey the remote peer's device key, 33 bytes; owned by this record
 * @param storeId the store that acknowledged
 * @param isServer whether its role was server
 * @param commit our greatest commit that it acknowledged as durable
 * @param lastReceivedMs when the last unit with content from it was applied, milliseconds since 1970, 0 for never
 * @param lastMetMs when it was last heard of in a session, milliseconds since 1970, 0 when that is not known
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

    /** What stays of servers whose rows are gone: that there was one. */
    public static Acknowledgement formerServer() {
        return new Acknowledgement(new byte[StoreIdentity.KEY_LENGTH], NO_STORE, true, 0, 0, 0, new byte[0]);
    }

    /** Whether this is {@link #formerServer}, and no remote peer. */
    public boolean isFormerServer() {
        return storeId.equals(NO_STORE);
    }

    /** Removes the row of this remote peer. */
    public static SidePut removal(byte[] peerKey) {
        return new SidePut(Keys.acknowledgement(peerKey), null);
    }

    /** Stores the number of our last report of refusals to this remote peer; 0 removes it. */
    public static SidePut refusalReport(byte[] peerKey, long report) {
        return new SidePut(
                Keys.refusalReport(peerKey),
                report == 0 ? null : new ByteWriter(10).varint(report).toByteArray());
    }

    /** Reads what {@link #refusalReport} has stored; 0 for nothing. */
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

    /** Writes this row with a change. */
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
