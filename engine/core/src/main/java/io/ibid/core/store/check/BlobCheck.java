package io.ibid.core.store.check;

import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.ReferenceTrust;
import io.ibid.core.store.image.References;
import io.ibid.core.store.image.UndeliveredBlobTable;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.ByteReader;

/**
 * Checks the rows of the attachment table. The blobs' bytes are verified elsewhere, by the code that stores them. Used
 * once.
 */
final class BlobCheck {
    private static final String TABLE = "attachments";

    private final Check check;
    private final Image image;

    BlobCheck(Check check, Image image) {
        this.check = check;
        this.image = image;
    }

    void entry(byte[] key, byte[] value) {
        if (key[1] == Keys.REFERENCE) {
            reference(key, BlobTable.idOf(key));
            return;
        }
        ByteReader in = new ByteReader(value);
        long commit = in.varint();
        check.expect(
                commit >= 0 && commit <= image.head().commit(),
                TABLE,
                key,
                "it was written at commit " + commit + ", but the newest commit is "
                        + image.head().commit());
        switch (key[1]) {
            case Keys.BLOB_HEAD -> BlobTable.Head.decode(in);
            case Keys.UNCONFIRMED -> ReferenceTrust.referenceOf(key);
            case Keys.UNDELIVERED_BY_CONTENT, Keys.UNDELIVERED_BY_DOCUMENT, Keys.UNDELIVERED_BY_COMMIT ->
                UndeliveredBlobTable.Entry.read(in);
            case Keys.UNDELIVERED_AUDIT -> in.expectEnd();
            case Keys.BLOB_LEAVES, Keys.BLOB_CONTENT, Keys.BLOB_PRESENT, Keys.UPLOAD ->
                check.expect(
                        image.snapshot().get(Keys.attachment(Keys.BLOB_HEAD, BlobTable.idOf(key))) != null,
                        TABLE,
                        key,
                        "there is no header for the attachment " + BlobTable.idOf(key));
            default -> check.add(TABLE, key, "its kind is unknown");
        }
    }

    private void reference(byte[] key, AttachmentId id) {
        DocumentKey document = image.documentKey(key, 2 + AttachmentId.LENGTH);
        check.expect(
                References.of(image.record(document)).contains(id),
                TABLE,
                key,
                "the document " + document + " has no token for the attachment " + id);
    }

    /** Checks that the attachment table lists every token of a document. */
    void document(byte[] key, int collection, Record record) {
        for (AttachmentId id : References.of(record)) {
            check.expect(
                    image.snapshot().get(Keys.reference(id, collection, record.id())) != null,
                    "documents",
                    key,
                    "its token for " + id + " is missing from the attachment table");
        }
    }
}
