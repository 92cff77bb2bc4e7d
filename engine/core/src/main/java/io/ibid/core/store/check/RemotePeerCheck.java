package io.ibid.core.store.check;

import io.ibid.core.store.image.Acknowledgement;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.SavedSegment;
import io.ibid.core.store.image.StoreIdentity;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.ByteReader;

/** Checks the data about remote peers: resume tokens and acknowledgements. Used once. */
final class RemotePeerCheck {

    private final Check check;
    private final Image image;

    RemotePeerCheck(Check check, Image image) {
        this.check = check;
        this.image = image;
    }

    void token(byte[] key, byte[] value) {
        check.expect(key.length == 1 + StoreId.LENGTH, "tokens", key, "its key is not a store id");
        long ownCommit = new ByteReader(value).varint();
        check.expect(
                ownCommit >= 0 && ownCommit <= image.head().commit(),
                "tokens",
                key,
                "it was written at commit " + ownCommit + ", but the newest commit is "
                        + image.head().commit());
    }

    void acknowledgement(byte[] key, byte[] value) {
        ByteReader in = Keys.reader(key);
        switch (in.u8()) {
            case Keys.ACKNOWLEDGED -> acknowledged(key, in, value);
            case Keys.REPAIR -> repair(key, value);
            case Keys.REFUSAL_REPORT -> Acknowledgement.readRefusalReport(value);
            case Keys.SAVED_SEGMENT -> SavedSegment.read(key, value);
            case Keys.SAVED_BLOCK ->
                check.expect(
                        image.snapshot().get(Keys.savedSegment(SavedSegment.idOf(key))) != null,
                        "acknowledgements",
                        key,
                        "its segment is missing");
            default -> check.add("acknowledgements", key, "its kind is unknown");
        }
    }

    private void repair(byte[] key, byte[] value) {
        image.documentKey(key, 2 + StoreId.LENGTH);
        long commit = new ByteReader(value).varint();
        check.expect(
                commit >= 0 && commit <= image.head().commit(),
                "acknowledgements",
                key,
                "it was recorded at commit " + commit + ", but the newest commit is "
                        + image.head().commit());
    }

    private void acknowledged(byte[] key, ByteReader in, byte[] value) {
        byte[] peerKey = in.bytes(StoreIdentity.KEY_LENGTH);
        in.expectEnd();
        Acknowledgement row = Acknowledgement.read(peerKey, value);
        check.expect(
                row.commit() >= 0 && row.commit() <= image.head().commit(),
                "acknowledgements",
                key,
                "it acknowledges commit " + row.commit() + ", but the newest commit is "
                        + image.head().commit());
    }
}
