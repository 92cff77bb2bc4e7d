package io.ibid.core.store.image;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.DeltaCodec;
import io.ibid.core.storage.Cursor;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.DeliveredKeys;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.RetainedKeys;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain DeliveredEviction delivered evictions} of one snapshot. No statement and no session sees them. An
 * entry is <i>in doubt</i> from the moment that a server may have lost it, until it is sent again or the server has
 * responded about it. Confined to one thread.
 */
public final class DeliveredEvictions {
    private final Image image;

    /** @param bytes the size of the copies and their attachments */
    public record Totals(long documents, long bytes) {
        public static final Totals NONE = new Totals(0, 0);

        public Totals plus(@Nullable DeliveredEviction entry) {
            return entry == null
                    ? this
                    : new Totals(documents + 1, bytes + entry.copy().bytes());
        }

        public Totals minus(@Nullable DeliveredEviction entry) {
            return entry == null
                    ? this
                    : new Totals(documents - 1, bytes - entry.copy().bytes());
        }
    }

    public DeliveredEvictions(Image image) {
        this.image = image;
    }

    // ---- reading

    public Totals totals() {
        Totals totals = read(DeliveredKeys.totals(), in -> new Totals(in.varint(), in.varint()));
        return totals == null ? Totals.NONE : totals;
    }

    public @Nullable DeliveredEviction get(DocumentKey document) {
        return read(key(DeliveredKeys.ENTRY, document), in -> DeliveredEviction.read(document, in));
    }

    /** Returns the whole document, or null if no copy is kept. */
    public @Nullable Delta copy(DocumentKey document) {
        return read(key(DeliveredKeys.COPY, document), DeltaCodec::read);
    }

    public boolean isInDoubt(DocumentKey document) {
        return image.snapshot().get(key(DeliveredKeys.IN_DOUBT, document)) != null;
    }

    /** Returns the store id that this server had in the last session, or null if there was no session. */
    public @Nullable StoreId storeOf(byte[] server) {
        return read(DeliveredKeys.server(server), in -> StoreId.of(in.bytes(StoreId.LENGTH)));
    }

    public void forEach(Consumer<DeliveredEviction> visitor) {
        byte[] prefix = RetainedKeys.prefix(DeliveredKeys.ENTRY);
        try (Cursor cursor = image.snapshot().scan(prefix, Keys.after(prefix), false)) {
            while (cursor.next()) {
                DocumentKey document = image.documentKey(cursor.key(), DeliveredKeys.DOCUMENT_OFFSET);
                visitor.accept(decode(cursor.key(), cursor.value(), in -> DeliveredEviction.read(document, in)));
            }
        }
    }

    /**
     * Visits the entries in doubt until the visitor returns false.
     *
     * @param last the document after which to start; null starts at the first
     */
    public void forEachInDoubt(@Nullable DocumentKey last, Predicate<DeliveredEviction> visitor) {
        byte[] prefix = RetainedKeys.prefix(DeliveredKeys.IN_DOUBT);
        byte[] from = last == null ? prefix : Keys.after(key(DeliveredKeys.IN_DOUBT, last));
        try (Cursor cursor = image.snapshot().scan(from, Keys.after(prefix), false)) {
            while (cursor.next()) {
                DeliveredEviction entry = get(image.documentKey(cursor.key(), DeliveredKeys.DOCUMENT_OFFSET));
                if (entry != null && !visitor.test(entry)) {
                    return;
                }
            }
        }
    }

    private <T> @Nullable T read(byte[] key, Function<ByteReader, T> reader) {
        byte[] value = image.snapshot().get(key);
        return value == null ? null : decode(key, value, reader);
    }

    private static <T> T decode(byte[] key, byte[] value, Function<ByteReader, T> reader) {
        return Corruption.read(key, () -> {
            ByteReader in = new ByteReader(value);
            in.varint(); // the commit of the side put
            T decoded = reader.apply(in);
            in.expectEnd();
            return decoded;
        });
    }

    private byte[] key(byte kind, DocumentKey document) {
        return DeliveredKeys.of(kind, number(document), document.id());
    }

    private int number(DocumentKey document) {
        return image.collection(document.collection());
    }

    // ---- writing

    public SidePut doubt(DocumentKey document, boolean isInDoubt) {
        return new SidePut(key(DeliveredKeys.IN_DOUBT, document), isInDoubt ? new byte[0] : null);
    }

    public static SidePut server(byte[] server, StoreId store) {
        return new SidePut(DeliveredKeys.server(server), store.bytes());
    }

    /** Changes entries, each at most once, and keeps their copies, references and totals consistent. */
    public final class Editor {
        private final Consumer<SidePut> output;
        private @Nullable Totals changed;

        private Editor(Consumer<SidePut> output) {
            this.output = output;
        }

        /** Stores the copy that the document's next entry describes. */
        public void putCopy(DocumentKey document, byte[] delta) {
            output.accept(new SidePut(key(DeliveredKeys.COPY, document), delta));
        }

        /** @param after null removes the entry */
        public void replace(
                DocumentKey document, @Nullable DeliveredEviction before, @Nullable DeliveredEviction after) {
            output.accept(new SidePut(key(DeliveredKeys.ENTRY, document), after == null ? null : after.encode()));
            if (after == null && isInDoubt(document)) {
                output.accept(doubt(document, false));
            }
            if (before != null && before.hasCopy() && (after == null || !after.hasCopy())) {
                output.accept(new SidePut(key(DeliveredKeys.COPY, document), null));
            }
            DeliveredEviction.Copy old = before == null ? DeliveredEviction.Copy.NONE : before.copy();
            DeliveredEviction.Copy now = after == null ? DeliveredEviction.Copy.NONE : after.copy();
            writeReferences(document, old, now, null);
            writeReferences(document, now, old, new byte[0]);
            changed = (changed == null ? totals() : changed).minus(before).plus(after);
        }

        /** Writes the value for each blob that only the first copy keeps. */
        private void writeReferences(
                DocumentKey document,
                DeliveredEviction.Copy copy,
                DeliveredEviction.Copy other,
                byte @Nullable [] value) {
            copy.blobs().stream()
                    .filter(id -> !other.blobs().contains(id))
                    .forEach(id -> output.accept(
                            new SidePut(DeliveredKeys.reference(id, number(document), document.id()), value)));
        }

        public void finish() {
            if (changed != null) {
                byte[] value = new ByteWriter(20)
                        .varint(changed.documents)
                        .varint(changed.bytes)
                        .toByteArray();
                output.accept(new SidePut(DeliveredKeys.totals(), changed.documents == 0 ? null : value));
            }
        }
    }

    public Editor edit(Consumer<SidePut> output) {
        return new Editor(output);
    }
}
