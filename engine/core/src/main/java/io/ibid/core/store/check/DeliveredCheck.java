package io.ibid.core.store.check;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.image.DeliveredEviction;
import io.ibid.core.store.image.DeliveredEvictions;
import io.ibid.core.store.image.DeliveredEvictions.Totals;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DeliveredKeys;
import io.ibid.core.store.record.DocumentKey;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Checks that the copies, references, doubts and totals of the delivered evictions agree with their entries. Used once.
 */
final class DeliveredCheck {
    private final Check check;
    private final Image image;
    private final DeliveredEvictions evictions;
    private Totals found = Totals.NONE;

    DeliveredCheck(Check check, Image image) {
        this.check = check;
        this.image = image;
        this.evictions = new DeliveredEvictions(image);
    }

    void row(byte[] key) {
        switch (key[1]) {
            case DeliveredKeys.ENTRY -> entry(key);
            case DeliveredKeys.COPY -> expectEntry(key, DeliveredKeys.DOCUMENT_OFFSET, DeliveredEviction::hasCopy);
            case DeliveredKeys.IN_DOUBT -> expectEntry(key, DeliveredKeys.DOCUMENT_OFFSET, entry -> true);
            case DeliveredKeys.REFERENCE ->
                expectEntry(
                        key,
                        2 + AttachmentId.LENGTH,
                        entry -> entry.copy().blobs().contains(BlobTable.idOf(key)));
            case DeliveredKeys.SERVER -> evictions.storeOf(Arrays.copyOfRange(key, 2, key.length));
            default -> {} // the totals are compared in finish
        }
    }

    private void entry(byte[] key) {
        DocumentKey document = image.documentKey(key, DeliveredKeys.DOCUMENT_OFFSET);
        DeliveredEviction entry = Objects.requireNonNull(evictions.get(document));
        found = found.plus(entry);
        Delta copy = evictions.copy(document);
        expect(
                entry.copy().version().equals(copy == null ? VersionVector.EMPTY : copy.vv()),
                key,
                "its copy has another version");
        for (AttachmentId id : entry.copy().blobs()) {
            byte[] reference = DeliveredKeys.reference(id, image.collection(document.collection()), document.id());
            expect(image.snapshot().get(reference) != null, key, "its token for " + id + " is not recorded");
        }
    }

    private void expectEntry(byte[] key, int documentOffset, Predicate<DeliveredEviction> accepts) {
        DeliveredEviction entry = evictions.get(image.documentKey(key, documentOffset));
        expect(entry != null && accepts.test(entry), key, "it belongs to no delivered eviction");
    }

    void finish() {
        try {
            Totals stored = evictions.totals();
            expect(stored.equals(found), DeliveredKeys.totals(), "it counts " + stored + ", but there are " + found);
        } catch (IbidException e) {
            check.add(RetainedCheck.TABLE, DeliveredKeys.totals(), String.valueOf(e.getMessage()));
        }
    }

    private void expect(boolean holds, byte[] key, String problem) {
        check.expect(holds, RetainedCheck.TABLE, key, problem);
    }
}
