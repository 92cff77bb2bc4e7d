package io.ibid.core.store.check;

import io.ibid.core.error.IbidException;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.References;
import io.ibid.core.store.image.RetainedDocuments;
import io.ibid.core.store.image.RetainedDocuments.Size;
import io.ibid.core.store.image.Suspension;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DeliveredKeys;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.RecordWriter;
import io.ibid.core.store.record.RetainedKeys;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Checks each retained copy by itself, and that the table's order, references and sizes agree with the copies. Used
 * once.
 */
final class RetainedCheck {
    static final String TABLE = "retained";

    private final Check check;
    private final Image image;
    private final RetainedDocuments retained;
    private final RecordWriter writer;
    private final DeliveredCheck delivered;
    private final SortedMap<String, Size> found = new TreeMap<>();

    RetainedCheck(Check check, Image image) {
        this.check = check;
        this.image = image;
        this.retained = new RetainedDocuments(image);
        this.writer = new RecordWriter(image.names());
        this.delivered = new DeliveredCheck(check, image);
    }

    void entry(byte[] key, byte[] value) {
        if (DeliveredKeys.contains(key)) {
            delivered.row(key);
            return;
        }
        switch (key.length > 1 ? key[1] : -1) {
            case RetainedKeys.COPY, RetainedKeys.USER_COPY -> copy(key, value);
            case RetainedKeys.SUSPENSION -> {
                Suspension.read(value);
                check.expect(
                        retained.readAll(retained.document(key)).stream()
                                .anyMatch(copy -> copy.user() == RetainedKeys.user(key)),
                        TABLE,
                        key,
                        "the suspended copy is missing");
            }
            case RetainedKeys.ORDER -> {
                RetainedDocuments.Entry entry = retained.entry(key);
                check.expect(
                        retained.readAll(entry.key()).stream()
                                .anyMatch(copy -> copy.entry().equals(entry)),
                        TABLE,
                        key,
                        "no copy was retained at that commit");
            }
            case RetainedKeys.REFERENCE -> {
                AttachmentId id = BlobTable.idOf(key);
                DocumentKey document = image.documentKey(key, 2 + AttachmentId.LENGTH);
                check.expect(
                        RetainedDocuments.references(retained.readAll(document)).contains(id),
                        TABLE,
                        key,
                        "the copy has no token for the attachment " + id);
            }
            case RetainedKeys.SIZE -> {} // compared in finish
            default -> check.add(TABLE, key, "its kind is unknown");
        }
    }

    private void copy(byte[] key, byte[] value) {
        DocumentKey document = retained.document(key);
        int collection = image.collection(document.collection());
        Record copy = Record.read(image.names(), key, document, value);
        found.merge(document.collection(), Size.of(copy), Size::plus);
        check.expect(copy.commit() <= image.head().commit(), TABLE, key, "its commit is ahead of the newest one");
        check.expect(
                Arrays.equals(
                        value,
                        writer.encode(copy.document(), copy.commit(), DocumentCheck.timeOfEncoding(copy))
                                .at(copy.commit())),
                TABLE,
                key,
                "its value does not match its causal metadata");
        check.expect(
                image.snapshot().get(RetainedKeys.order(copy.commit(), collection, copy.id())) != null,
                TABLE,
                key,
                "it is missing from the eviction queue, so it would never be sent");
        for (AttachmentId id : References.of(copy)) {
            check.expect(
                    image.snapshot().get(RetainedKeys.reference(id, collection, copy.id())) != null,
                    TABLE,
                    key,
                    "its token for " + id + " is not recorded");
        }
    }

    void finish() {
        delivered.finish();
        byte[] sizes = RetainedKeys.prefix(RetainedKeys.SIZE);
        try {
            check.expect(
                    retained.sizes().equals(found),
                    TABLE,
                    sizes,
                    "it counts " + retained.sizes() + ", but there are " + found);
        } catch (IbidException e) {
            check.add(TABLE, sizes, String.valueOf(e.getMessage()));
        }
    }
}
