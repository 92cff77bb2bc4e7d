package io.ibid.core.store.image;

import io.ibid.core.env.PeerKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;

/**
 * How much of this store a remote peer had received at the time of a write that it has sent. A version vector tells
 * what an author knew of one document, and a receipt what it knew of the others. Immutable.
 *
 * @param commit the newest commit of this store that the sender had; 0 for none
 */
public record SenderReceipt(PeerKey sender, StoreId store, long commit) {

    void write(ByteWriter out) {
        out.bytes(sender.bytes()).bytes(store.bytes()).varint(commit);
    }

    static SenderReceipt read(ByteReader in) {
        return new SenderReceipt(
                PeerKey.of(in.bytes(StoreIdentity.KEY_LENGTH)), StoreId.of(in.bytes(StoreId.LENGTH)), in.varint());
    }
}
