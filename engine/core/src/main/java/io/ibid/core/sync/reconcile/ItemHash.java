package io.ibid.core.sync.reconcile;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;

/** Hashes documents with a key that only the two peers of one session share. Not thread-safe. */
public final class ItemHash {
    private static final int KEY_BYTES = 16;

    private final SipHash hash;
    private final ByteWriter input = new ByteWriter(64);
    private String lastCollection = "";
    private byte[] lastName = new byte[0];

    /** @param dialerNonce the nonce of the peer that dialed */
    public ItemHash(byte[] dialerNonce, byte[] listenerNonce) {
        MessageDigest sha256 = Sha256.digest();
        sha256.update(dialerNonce);
        hash = new SipHash(Arrays.copyOf(sha256.digest(listenerNonce), KEY_BYTES));
    }

    public Item item(DocumentKey document, VersionVector vv) {
        long keyHash = hash(document);
        input.clear().fixed64(keyHash);
        vv.write(input);
        hash.hash(input.toByteArray());
        return new Item(new SortKey(vv.maxHlc(), keyHash), hash.first(), hash.second());
    }

    /** Returns the {@link SortKey#hash} of the document. */
    public long hash(DocumentKey document) {
        if (!document.collection().equals(lastCollection)) {
            lastCollection = document.collection();
            lastName = lastCollection.getBytes(StandardCharsets.UTF_8);
        }
        input.clear().blob(lastName).bytes(document.id().bytes());
        return hash.hash(input.toByteArray()).first();
    }
}
