package io.ibid.core.store.check;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.hidden.DeliveredEviction;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.hidden.HiddenCopies.Size;
import io.ibid.core.store.hidden.HiddenCopyMigration;
import io.ibid.core.store.hidden.MergeMarks;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.References;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.RecordWriter;
import java.util.Arrays;
import java.util.Collection;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Checks each hidden copy by itself, and that the table's order, references and sizes agree with the copies. Used
 * once.
 */
final class HiddenCopyCheck {
    static final String TABLE = "retained";

    private final Check check;
    private final Image image;
    private final HiddenCopies retained;
    private final RecordWriter writer;

    /** Whether the delivered copies are still in the form of release 0.6.0, which the next opening converts. */
    private final boolean awaitsMigration;

    private Size foundDelivered = Size.NONE;
    private final SortedMap<String, Size> found = new TreeMap<>();

    HiddenCopyCheck(Check check, Image image) {
        this.check = check;
        this.image = image;
        this.retained = new HiddenCopies(image);
        this.writer = new RecordWriter(image.names());
        this.awaitsMigration = HiddenCopyMigration.hasFormerRows(image.snapshot());
    }

    void entry(byte[] key, byte[] value) {
        if (awaitsMigration && HiddenKeys.isOfDelivered(key)) {
            return;
        }
        switch (key.length > 1 ? key[1] : -1) {
            case HiddenKeys.COPY, HiddenKeys.USER_COPY -> retained(key, copy(key, value));
            case HiddenKeys.DELIVERED_COPY -> {
                VersionVector version = copy(key, value).vv();
                expectDelivered(key, entry -> entry.copy().version().equals(version));
            }
            case HiddenKeys.DELIVERED_SIGNATURES ->
                expectDelivered(
                        key,
                        entry -> entry.isRelayed()
                                && !retained.deliveredSignatures(entry.key()).isEmpty());
            case HiddenKeys.DELIVERY -> delivered(key);
            case HiddenKeys.DOUBT -> expectDelivered(key, entry -> retained.doubt(entry.key()) != null);
            case HiddenKeys.DELIVERED_REFERENCE ->
                expectDelivered(key, entry -> entry.copy().blobs().contains(BlobTable.idOf(key)));
            case HiddenKeys.SERVER -> retained.storeOf(Arrays.copyOfRange(key, 2, key.length));
            case HiddenKeys.SUSPENSION -> {
                retained.suspension(HiddenKeys.holder(key), retained.document(key));
                check.expect(
                        retained.readAll(retained.document(key)).stream()
                                .anyMatch(copy -> copy.user() == HiddenKeys.holder(key)),
                        TABLE,
                        key,
                        "the suspended copy is missing");
            }
            case HiddenKeys.ORDER -> {
                HiddenCopies.Entry entry = retained.entry(key);
                check.expect(
                        retained.readAll(entry.key()).stream()
                                .anyMatch(copy -> copy.entry().equals(entry)),
                        TABLE,
                        key,
                        "no copy was retained at that commit");
            }
            case HiddenKeys.REFERENCE -> {
                AttachmentId id = BlobTable.idOf(key);
                DocumentKey document = retained.document(key);
                check.expect(
                        HiddenCopies.references(retained.readAll(document)).contains(id),
                        TABLE,
                        key,
                        "the copy has no token for the attachment " + id);
            }
            case HiddenKeys.SIZE, HiddenKeys.DELIVERED_SIZE -> {} // compared in finish
            case HiddenKeys.MERGE_MARK -> MergeMarks.commitOf(image, retained.document(key));
            case HiddenKeys.MIGRATED -> {}
            default -> check.add(TABLE, key, "its kind is unknown");
        }
    }

    private Record copy(byte[] key, byte[] value) {
        Record copy = retained.record(key, value);
        check.expect(copy.commit() <= image.head().commit(), TABLE, key, "its commit is ahead of the newest one");
        check.expect(
                Arrays.equals(
                        value,
                        writer.encode(copy.document(), copy.commit(), DocumentCheck.timeOfEncoding(copy))
                                .at(copy.commit())),
                TABLE,
                key,
                "its value does not match its causal metadata");
        return copy;
    }

    private void retained(byte[] key, Record copy) {
        int collection = image.collection(copy.key().collection());
        found.merge(copy.key().collection(), Size.of(copy), Size::plus);
        check.expect(
                image.snapshot().get(HiddenKeys.order(copy.commit(), collection, copy.id())) != null,
                TABLE,
                key,
                "it is missing from the eviction queue, so it would never be sent");
        expectReferences(key, HiddenKeys.REFERENCE, References.of(copy));
    }

    private void delivered(byte[] key) {
        DeliveredEviction entry = Objects.requireNonNull(retained.delivered(retained.document(key)));
        foundDelivered = foundDelivered.plus(DeliveredEviction.sizeOf(entry));
        check.expect(
                !entry.hasCopy() || retained.deliveredCopy(entry.key()) != null, TABLE, key, "its copy is missing");
        expectReferences(key, HiddenKeys.DELIVERED_REFERENCE, entry.copy().blobs());
    }

    private void expectDelivered(byte[] key, Predicate<DeliveredEviction> accepts) {
        DeliveredEviction entry = retained.delivered(retained.document(key));
        check.expect(entry != null && accepts.test(entry), TABLE, key, "it belongs to no delivered eviction");
    }

    private void expectReferences(byte[] key, byte kind, Collection<AttachmentId> blobs) {
        DocumentKey document = retained.document(key);
        for (AttachmentId id : blobs) {
            byte[] reference = HiddenKeys.reference(kind, id, image.collection(document.collection()), document.id());
            check.expect(
                    image.snapshot().get(reference) != null, TABLE, key, "its token for " + id + " is not recorded");
        }
    }

    void finish() {
        if (!awaitsMigration) {
            expectSize(HiddenKeys.DELIVERED_SIZE, retained::deliveredSize, foundDelivered);
        }
        expectSize(HiddenKeys.SIZE, retained::sizes, found);
    }

    private <T> void expectSize(byte kind, Supplier<T> stored, T counted) {
        byte[] key = HiddenKeys.prefix(kind);
        try {
            T size = stored.get();
            check.expect(size.equals(counted), TABLE, key, "it counts " + size + ", but there are " + counted);
        } catch (IbidException e) {
            check.add(TABLE, key, String.valueOf(e.getMessage()));
        }
    }
}
