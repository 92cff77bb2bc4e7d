package io.ibid.core.store.image;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What is known of a partner between its sessions. Per node and written lazily: losing the newest one costs nothing but a stale row
 * of {@code system:data_sync_info}. Immutable.
 *
 * @param peerKey the partner's device key, 33 bytes; owned by this record
 * @param storeId the store that acknowledged
 * @param isServer whether its role was server
 * @param commit our greatest commit that it acknowledged as durable
 * @param lastReceivedMs when the last unit with content from it was applied, milliseconds since 1970, 0 for never
 * @param lastMetMs when it was last heard of in a session, milliseconds since 1970, 0 when that is not known
 * @param oversized documents that were too large to be sent to it, each with its commit at that time
 */
@SuppressWarnings("ArrayRecordComponent")
public record Acknowledgement(
        byte[] peerKey,
        StoreId storeId,
        boolean isServer,
        long commit,
        long lastReceivedMs,
        long lastMetMs,
        SortedMap<DocumentKey, Long> oversized) {
    private static final StoreId NO_STORE = new StoreId(0, 0);

    /** What stays of servers whose rows are gone: that there was one. */
    public static Acknowledgement formerServer() {
        return new Acknowledgement(new byte[StoreIdentity.KEY_LENGTH], NO_STORE, true, 0, 0, 0, new TreeMap<>());
    }

    /** Whether this is {@link #formerServer}, and no partner. */
    public boolean isFormerServer() {
        return storeId.equals(NO_STORE);
    }

    /** Removes the row of this partner. */
    public static SidePut removal(byte[] peerKey) {
        return new SidePut(Keys.acknowledgement(peerKey), null);
    }

    /** Writes this row with a change. */
    public SidePut put() {
        ByteWriter out = new ByteWriter(32);
        out.bytes(storeId.bytes())
                .u8(isServer ? 1 : 0)
                .varint(commit)
                .varint(lastReceivedMs)
                .varint(lastMetMs);
        oversized.forEach(
                (key, at) -> out.text(key.collection()).blob(key.id().bytes()).varint(at));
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
        SortedMap<DocumentKey, Long> oversized = new TreeMap<>();
        while (in.remaining() > 0) {
            oversized.put(new DocumentKey(in.text(), DocumentId.ofBytes(in.blob())), in.varint());
        }
        return new Acknowledgement(peerKey, storeId, isServer, commit, lastReceivedMs, lastMetMs, oversized);
    }
}
