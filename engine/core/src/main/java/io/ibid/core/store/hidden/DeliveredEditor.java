package io.ibid.core.store.hidden;

import io.ibid.core.store.hidden.HiddenCopies.Size;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.HiddenKeys;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Changes delivered evictions, each at most once, and keeps their copies, references and size consistent. */
public final class DeliveredEditor {
    private final Image image;
    private final HiddenCopies stored;
    private final Consumer<SidePut> output;
    private @Nullable Size size;

    public DeliveredEditor(Image image, Consumer<SidePut> output) {
        this.image = image;
        this.stored = new HiddenCopies(image);
        this.output = output;
    }

    /** @param after null, or an entry without any version, removes the entry. The caller stores a new copy */
    public void replace(DocumentKey key, @Nullable DeliveredEviction before, @Nullable DeliveredEviction after) {
        DeliveredEviction kept = after == null || after.version().isEmpty() ? null : after;
        output.accept(new SidePut(stored.key(HiddenKeys.DELIVERY, key), kept == null ? null : kept.encode()));
        if (kept == null && stored.doubt(key) != null) {
            output.accept(stored.putDoubt(key, null));
        }
        if (before != null && before.hasCopy() && (kept == null || !kept.hasCopy())) {
            output.accept(new SidePut(stored.key(HiddenKeys.DELIVERED_COPY, key), null));
        }
        if (before != null && before.isRelayed() && (kept == null || !kept.isRelayed() || !kept.hasCopy())) {
            output.accept(stored.putDeliveredSignatures(key, List.of()));
        }
        writeReferences(key, blobsOf(before), blobsOf(kept), null);
        writeReferences(key, blobsOf(kept), blobsOf(before), new byte[0]);
        resize(DeliveredEviction.sizeOf(kept).minus(DeliveredEviction.sizeOf(before)));
    }

    void resize(Size difference) {
        size = (size == null ? stored.deliveredSize() : size).plus(difference);
    }

    private static List<AttachmentId> blobsOf(@Nullable DeliveredEviction entry) {
        return entry == null ? List.of() : entry.copy().blobs();
    }

    /** Writes the value for each blob that only the first list has. */
    private void writeReferences(
            DocumentKey key, List<AttachmentId> blobs, List<AttachmentId> others, byte @Nullable [] value) {
        int collection = image.collection(key.collection());
        blobs.stream()
                .filter(id -> !others.contains(id))
                .map(id -> HiddenKeys.reference(HiddenKeys.DELIVERED_REFERENCE, id, collection, key.id()))
                .forEach(reference -> output.accept(new SidePut(reference, value)));
    }

    public void finish() {
        if (size != null) {
            output.accept(new SidePut(
                    HiddenKeys.prefix(HiddenKeys.DELIVERED_SIZE), size.documents() == 0 ? null : size.encode()));
        }
    }
}
