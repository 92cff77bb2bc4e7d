package io.ibid.core.store.image;

import io.ibid.core.env.PeerKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Value;

/**
 * How much of this store a remote peer had received at the time of a write that it has sent. A version vector tells
 * what an author knew of one document, and a receipt what it knew of the others. Immutable.
 *
 * @param commit the newest commit of this store that the sender had; 0 for none
 */
public record SenderReceipt(PeerKey sender, StoreId store, long commit) {

    Value encode() {
        return new Value.Binary(new ByteWriter(64)
                .bytes(sender.bytes())
                .bytes(store.bytes())
                .varint(commit)
                .toByteArray());
    }

    static SenderReceipt decode(Value.Binary stored) {
        ByteReader in = new ByteReader(stored.bytes());
        return new SenderReceipt(
                PeerKey.of(in.bytes(StoreIdentity.KEY_LENGTH)), StoreId.of(in.bytes(StoreId.LENGTH)), in.varint());
    }
}
