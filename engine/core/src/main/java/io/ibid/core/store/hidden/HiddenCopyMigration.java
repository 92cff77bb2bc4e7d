package io.ibid.core.store.hidden;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.DeltaCodec;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.image.Eviction;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Encoded;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.RecordWriter;
import io.ibid.core.value.ByteReader;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Converts the copies that releases up to 0.6.0 have kept as deltas: the delivered ones, and those in stubs. Retained
 * copies keep their form, so no undelivered work is rewritten, and those releases still open the store. They do not see
 * the converted copies, and the next opening converts what they add. Each page is one batch, so a crash loses nothing.
 */
public final class HiddenCopyMigration {
    private static final byte FORMER_DELIVERY = 6;
    private static final byte FORMER_COPY = 7;
    private static final int PAGE_BYTES = 1 << 20;

    /** A store with more evictions records that it has searched their stubs. */
    private static final int SEARCHED_EVICTIONS_MAX = 1_000;

    private final Image image;
    private final HiddenCopies copies;
    private final long commit;
    private final Batch batch = new Batch();
    private final DeliveredEditor editor;

    private HiddenCopyMigration(Image image) {
        this.image = image;
        this.copies = new HiddenCopies(image);
        this.commit = image.head().commit();
        this.editor = new DeliveredEditor(image, put -> put.writeTo(batch, commit));
    }

    public static boolean hasFormerRows(Snapshot snapshot) {
        try (Cursor cursor = scan(snapshot, HiddenKeys.prefix(FORMER_DELIVERY))) {
            return cursor.next();
        }
    }

    /** Returns the next writes, which are empty once nothing is left to convert. */
    public static Batch nextPage(Image image) {
        HiddenCopyMigration page = new HiddenCopyMigration(image);
        byte[] marker = HiddenKeys.prefix(HiddenKeys.MIGRATED);
        page.fill(HiddenKeys.prefix(FORMER_DELIVERY), page::convertDelivered);
        if (page.batch.isEmpty() && image.evictions() > 0 && image.snapshot().get(marker) == null) {
            page.fill(new byte[] {Keys.EVICTED}, page::convertStub);
            if (page.batch.isEmpty() && image.evictions() > SEARCHED_EVICTIONS_MAX) {
                page.batch.put(marker, new byte[0]);
            }
        }
        page.editor.finish();
        return page.batch;
    }

    private static Cursor scan(Snapshot snapshot, byte[] prefix) {
        return snapshot.scan(prefix, Keys.after(prefix), false);
    }

    private void fill(byte[] prefix, BiConsumer<byte[], byte[]> converter) {
        try (Cursor cursor = scan(image.snapshot(), prefix)) {
            while (batch.weight() < PAGE_BYTES && cursor.next()) {
                converter.accept(cursor.key(), cursor.value());
            }
        }
    }

    private void convertDelivered(byte[] key, byte[] value) {
        DocumentKey document = copies.document(key);
        DeliveredEviction former = HiddenCopies.decode(key, value, in -> DeliveredEviction.read(document, in));
        byte[] copyKey = copies.key(FORMER_COPY, document);
        byte[] copy = image.snapshot().get(copyKey);
        batch.remove(key);
        batch.remove(copyKey);
        editor.resize(HiddenCopies.Size.NONE.minus(DeliveredEviction.sizeOf(former)));
        store(former, copy == null ? null : HiddenCopies.decode(copyKey, copy, DeltaCodec::read));
    }

    /** The copy is all that follows the stub. Only a document without another copy needs it. */
    private void convertStub(byte[] key, byte[] value) {
        Eviction eviction = Corruption.read(key, () -> Eviction.decode(new ByteReader(value)));
        byte[] withoutCopy = eviction.encode();
        if (withoutCopy.length == value.length) {
            return;
        }
        batch.put(key, withoutCopy);
        DocumentKey document = image.documentKey(key, 1);
        DeliveredEviction known = copies.delivered(document);
        if (copies.copies(document).isEmpty() && (known == null || !known.hasCopy())) {
            long writtenMs = HybridClock.milliseconds(eviction.stub().ownHlc());
            DeliveredEviction unconfirmed = new DeliveredEviction(
                    document, writtenMs, 0, false, VersionVector.EMPTY, DeliveredEviction.Copy.NONE, null);
            ByteReader rest = new ByteReader(value, withoutCopy.length, value.length);
            store(known == null ? unconfirmed : known, Corruption.read(key, () -> DeltaCodec.decode(rest.blob())));
        }
    }

    /** Stores an entry in place of any that the document has, whose version it takes over. */
    private void store(DeliveredEviction entry, @Nullable Delta delta) {
        DeliveredEviction replaced = copies.delivered(entry.key());
        Record copy = delta == null ? null : putCopy(entry.key(), delta);
        DeliveredEviction.Copy kept = copy == null
                ? DeliveredEviction.Copy.NONE
                : new DeliveredEviction.Copy(
                        copy.vv(),
                        copy.sizeBytes(),
                        entry.copy().blobs(),
                        entry.copy().blobBytes());
        VersionVector events =
                replaced == null ? entry.version() : entry.version().join(replaced.version());
        editor.replace(
                entry.key(),
                replaced,
                new DeliveredEviction(
                        entry.key(),
                        entry.evictedAtMs(),
                        entry.commit(),
                        entry.hasDeliveredWork(),
                        HiddenCopyWriter.beyond(events, kept.version()),
                        kept,
                        entry.author()));
    }

    /** Returns null if the store has lost the name of an actor. Only a commit may add one, since replicas share them. */
    private @Nullable Record putCopy(DocumentKey key, Delta delta) {
        Document document = new Document();
        document.merge(delta, commit);
        Encoded encoded = new RecordWriter(image.names().overlay())
                .encode(document, commit, image.head().hlc());
        if (encoded.greatestActor() > image.names().actors.size()) {
            return null;
        }
        byte[] stored = copies.key(HiddenKeys.DELIVERED_COPY, key);
        byte[] value = encoded.at(commit);
        batch.put(stored, value);
        return copies.record(stored, value);
    }
}
