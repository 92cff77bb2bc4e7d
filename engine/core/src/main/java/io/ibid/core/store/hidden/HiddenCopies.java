package io.ibid.core.store.hidden;

import io.ibid.core.storage.Cursor;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.References;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.image.SignedVersion;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the hidden copies of one snapshot. A document has at most one copy for each holder. The <i>retained</i> copies
 * are those that sync offers, which are all but the delivered ones; methods that name no holder read only those. A
 * copy's {@link Record#commit} is the commit that evicted it, which differs among the retained copies of one document.
 * Confined to one thread.
 */
public final class HiddenCopies {
    private final Image image;

    /** Read on first use. Nearly always empty, which spares the lookups of single documents. */
    private @Nullable SortedMap<String, Size> sizes;

    private @Nullable SortedSet<Integer> users;
    private int presentUser = -1;

    /** The number and size of some copies. */
    public record Size(long documents, long bytes) {
        public static final Size NONE = new Size(0, 0);

        public static Size of(Record record) {
            return new Size(1, record.sizeBytes());
        }

        public Size plus(Size other) {
            return new Size(documents + other.documents, bytes + other.bytes);
        }

        public Size minus(Size other) {
            return new Size(documents - other.documents, bytes - other.bytes);
        }

        public byte[] encode() {
            return new ByteWriter(20).varint(documents).varint(bytes).toByteArray();
        }
    }

    /** A retained copy, and its place in the order of evictions. */
    public record Entry(long commit, DocumentKey key) {}

    /** One holder's copy of a document. */
    public record Copy(int user, Record record) {
        /** Whether the copy has no undelivered change of a user of this device, but perhaps those of other devices. */
        public boolean isCarried() {
            return user == HiddenKeys.CARRIED;
        }

        public Entry entry() {
            return new Entry(record.commit(), record.key());
        }
    }

    /** A copy that is suspended. */
    public record Suspended(DocumentKey key, Suspension suspension) {}

    public HiddenCopies(Image image) {
        this.image = image;
    }

    /** Returns the sizes by collection, only for collections with retained documents. */
    public SortedMap<String, Size> sizes() {
        SortedMap<String, Size> known = sizes;
        if (known == null) {
            known = readSizes();
            sizes = known;
        }
        return known;
    }

    private SortedMap<String, Size> readSizes() {
        SortedMap<String, Size> found = new TreeMap<>();
        byte[] prefix = HiddenKeys.prefix(HiddenKeys.SIZE);
        try (Cursor cursor = image.snapshot().scan(prefix, Keys.after(prefix), false)) {
            while (cursor.next()) {
                Corruption.guard(cursor.key(), () -> {
                    int collection = Keys.reader(cursor.key()).skip(1).varint(Integer.MAX_VALUE);
                    ByteReader in = new ByteReader(cursor.value());
                    found.put(image.names().collections.name(collection), new Size(in.varint(), in.varint()));
                    in.expectEnd();
                });
            }
        }
        return found;
    }

    public long count() {
        long count = 0;
        for (Size size : sizes().values()) {
            count += size.documents();
        }
        return count;
    }

    /** Returns the number of retained copies that are not carried. It scans the keys of those that are. */
    public long countOfUsers() {
        long[] count = {count()};
        forEach(HiddenKeys.copies(HiddenKeys.CARRIED), cursor -> count[0]-- > 0);
        return count[0];
    }

    public int presentUser() {
        if (presentUser < 0) {
            presentUser = LoginTable.presentNumber(image);
        }
        return presentUser;
    }

    /** Returns the holders of the retained copies: users, and {@link HiddenKeys#CARRIED}. */
    public SortedSet<Integer> users() {
        SortedSet<Integer> known = users;
        if (known == null) {
            known = new TreeSet<>();
            if (hasCopies(0)) {
                known.add(0);
            }
            byte[] prefix = HiddenKeys.prefix(HiddenKeys.USER_COPY);
            try (Cursor cursor = image.snapshot().scan(prefix, Keys.after(prefix), false)) {
                while (cursor.next()) {
                    known.add(HiddenKeys.holder(cursor.key()));
                    cursor.seek(Keys.after(Arrays.copyOf(cursor.key(), HiddenKeys.documentOffset(cursor.key()))));
                }
            }
            users = known;
        }
        return known;
    }

    public boolean hasCopies(int user) {
        return !forEach(HiddenKeys.copies(user), cursor -> false);
    }

    /** Returns the present user's copy of a document, or null. */
    public @Nullable Record get(DocumentKey key) {
        return sizes().containsKey(key.collection()) ? read(presentUser(), key) : null;
    }

    public @Nullable Record get(int user, DocumentKey key) {
        return sizes().containsKey(key.collection()) ? read(user, key) : null;
    }

    public @Nullable Record carried(DocumentKey key) {
        return get(HiddenKeys.CARRIED, key);
    }

    /**
     * Returns the copy that a document is merged with when a remote peer brings it back: the present user's, unless it
     * is suspended.
     */
    public @Nullable Record toMerge(DocumentKey key) {
        Record copy = get(key);
        return copy == null || suspension(presentUser(), key) != null ? null : copy;
    }

    /** Returns the retained copies of all holders. */
    public List<Copy> copies(DocumentKey key) {
        return sizes().containsKey(key.collection()) ? readAll(key) : List.of();
    }

    /** Returns the copies of the users who have left. */
    public List<Copy> ofOtherUsers(DocumentKey key) {
        return copies(key).stream()
                .filter(copy -> !copy.isCarried() && copy.user() != presentUser())
                .toList();
    }

    /** As {@link #copies}, without trusting the sizes. */
    public List<Copy> readAll(DocumentKey key) {
        List<Copy> copies = new ArrayList<>(1);
        for (int user : users()) {
            Record record = read(user, key);
            if (record != null) {
                copies.add(new Copy(user, record));
            }
        }
        return copies;
    }

    @Nullable
    Record read(int user, DocumentKey key) {
        byte[] stored = HiddenKeys.copy(user, image.collection(key.collection()), key.id());
        byte[] value = image.snapshot().get(stored);
        return value == null ? null : record(stored, value);
    }

    /** Returns the copy that is stored under this key. */
    public Record record(byte[] key, byte[] value) {
        return Record.read(image.names(), key, document(key), value);
    }

    /** Returns the document that a key names. */
    public DocumentKey document(byte[] key) {
        return image.documentKey(key, HiddenKeys.documentOffset(key));
    }

    /** Visits a user's copies until the visitor returns false. */
    public void forEachCopy(int user, Predicate<Record> visitor) {
        forEach(HiddenKeys.copies(user), cursor -> visitor.test(record(cursor.key(), cursor.value())));
    }

    public @Nullable Suspension suspension(int user, DocumentKey key) {
        byte[] stored = HiddenKeys.suspension(user, image.collection(key.collection()), key.id());
        return readRow(stored, Suspension::read);
    }

    /** Visits a user's suspended copies until the visitor returns false. Returns whether all were visited. */
    public boolean forEachSuspension(int user, Predicate<Suspended> visitor) {
        return forEachSuspension(user, null, visitor);
    }

    /** As above, starting at a document, or at the first one if that is null. */
    public boolean forEachSuspension(int user, @Nullable DocumentKey from, Predicate<Suspended> visitor) {
        byte[] prefix = HiddenKeys.suspensions(user);
        byte[] start =
                from == null ? prefix : HiddenKeys.suspension(user, image.collection(from.collection()), from.id());
        return forEach(prefix, start, cursor -> {
            byte[] key = cursor.key();
            Suspension suspension = decode(key, cursor.value(), Suspension::read);
            return visitor.test(new Suspended(document(key), suspension));
        });
    }

    private boolean forEach(byte[] prefix, Predicate<Cursor> visitor) {
        return forEach(prefix, prefix, visitor);
    }

    private boolean forEach(byte[] prefix, byte[] start, Predicate<Cursor> visitor) {
        try (Cursor cursor = image.snapshot().scan(start, Keys.after(prefix), false)) {
            while (cursor.next()) {
                if (!visitor.test(cursor)) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Returns the blobs that any of these copies refers to. */
    public static SortedSet<AttachmentId> references(List<Copy> copies) {
        SortedSet<AttachmentId> ids = new TreeSet<>();
        copies.forEach(copy -> ids.addAll(References.of(copy.record())));
        return ids;
    }

    /**
     * Returns the next entries in the order of their eviction.
     *
     * @param last the entry after which to start; null starts at the first
     */
    public List<Entry> after(@Nullable Entry last, int max) {
        byte[] prefix = HiddenKeys.prefix(HiddenKeys.ORDER);
        byte[] from = last == null
                ? prefix
                : Keys.after(HiddenKeys.order(last.commit, image.collection(last.key.collection()), last.key.id()));
        List<Entry> entries = new ArrayList<>();
        try (Cursor cursor = image.snapshot().scan(from, Keys.after(prefix), false)) {
            while (entries.size() < max && cursor.next()) {
                entries.add(entry(cursor.key()));
            }
        }
        return entries;
    }

    /** Returns the wall time at which a carried copy was evicted, or null if the entry is that of a user's copy. */
    public @Nullable Long carriedSinceMs(Entry entry) {
        byte[] key = HiddenKeys.order(entry.commit, image.collection(entry.key.collection()), entry.key.id());
        byte[] value = image.snapshot().get(key);
        return value == null || value.length == 0 ? null : Corruption.read(key, () -> new ByteReader(value).zigzag());
    }

    /** Returns the value of a carried copy's entry in the order of evictions. */
    public static byte[] carriedSince(long wallMs, List<SignedVersion> signed) {
        ByteWriter out = new ByteWriter(10).zigzag(wallMs);
        SignedVersion.writeAll(out, signed);
        return out.toByteArray();
    }

    /** Returns the signed versions that a carried copy has kept. Other copies have none. */
    public List<SignedVersion> signedVersions(Copy copy) {
        if (!copy.isCarried()) {
            return List.of();
        }
        Record record = copy.record();
        byte[] key =
                HiddenKeys.order(record.commit(), image.collection(record.key().collection()), record.id());
        byte[] value = image.snapshot().get(key);
        return value == null || value.length == 0
                ? List.of()
                : Corruption.read(key, () -> {
                    ByteReader in = new ByteReader(value);
                    in.zigzag();
                    return SignedVersion.readAll(in);
                });
    }

    /** Visits the documents whose copies were retained after this commit. */
    public void forEachAfter(long commit, Consumer<DocumentKey> visitor) {
        byte[] prefix = HiddenKeys.prefix(HiddenKeys.ORDER);
        byte[] from = new ByteWriter().bytes(prefix).fixed64(commit + 1).toByteArray();
        try (Cursor cursor = image.snapshot().scan(from, Keys.after(prefix), false)) {
            while (cursor.next()) {
                visitor.accept(entry(cursor.key()).key());
            }
        }
    }

    /** Returns the entry that a key of the order of evictions stands for. */
    public Entry entry(byte[] key) {
        long commit = Corruption.read(key, () -> Keys.reader(key).skip(1).fixed64());
        return new Entry(commit, document(key));
    }

    // ---- delivered copies

    /** Returns the number of delivered evictions, and the size of their copies with their blobs. */
    public Size deliveredSize() {
        Size size = readRow(HiddenKeys.prefix(HiddenKeys.DELIVERED_SIZE), in -> new Size(in.varint(), in.varint()));
        return size == null ? Size.NONE : size;
    }

    public @Nullable Record deliveredCopy(DocumentKey key) {
        return read(HiddenKeys.DELIVERED, key);
    }

    /** Returns the signed versions that a {@linkplain DeliveredEviction#isRelayed relayed} copy has kept. */
    public List<SignedVersion> deliveredSignatures(DocumentKey key) {
        List<SignedVersion> versions = readRow(key(HiddenKeys.DELIVERED_SIGNATURES, key), SignedVersion::readAll);
        return versions == null ? List.of() : versions;
    }

    SidePut putDeliveredSignatures(DocumentKey key, List<SignedVersion> versions) {
        ByteWriter out = new ByteWriter();
        SignedVersion.writeAll(out, versions);
        return new SidePut(key(HiddenKeys.DELIVERED_SIGNATURES, key), versions.isEmpty() ? null : out.toByteArray());
    }

    public @Nullable DeliveredEviction delivered(DocumentKey key) {
        return readRow(key(HiddenKeys.DELIVERY, key), in -> DeliveredEviction.read(key, in));
    }

    public void forEachDelivered(Consumer<DeliveredEviction> visitor) {
        forEach(HiddenKeys.prefix(HiddenKeys.DELIVERY), cursor -> {
            visitor.accept(
                    decode(cursor.key(), cursor.value(), in -> DeliveredEviction.read(document(cursor.key()), in)));
            return true;
        });
    }

    /** Returns null unless a server may have lost the document's delivered changes. */
    public @Nullable DeliveryDoubt doubt(DocumentKey key) {
        return readRow(key(HiddenKeys.DOUBT, key), DeliveryDoubt::read);
    }

    /**
     * Visits the delivered evictions in doubt until the visitor returns false.
     *
     * @param last the document after which to start; null starts at the first
     */
    public void forEachInDoubt(@Nullable DocumentKey last, Predicate<DeliveredEviction> visitor) {
        byte[] prefix = HiddenKeys.prefix(HiddenKeys.DOUBT);
        forEach(prefix, last == null ? prefix : Keys.after(key(HiddenKeys.DOUBT, last)), cursor -> {
            DeliveredEviction entry = delivered(document(cursor.key()));
            return entry == null || visitor.test(entry);
        });
    }

    /** @param doubt null ends the doubt */
    public SidePut putDoubt(DocumentKey key, @Nullable DeliveryDoubt doubt) {
        return new SidePut(key(HiddenKeys.DOUBT, key), doubt == null ? null : doubt.encode());
    }

    /** Returns the store id that this server had in the last session, or null if there was no session. */
    public @Nullable StoreId storeOf(byte[] server) {
        return readRow(HiddenKeys.server(server), in -> StoreId.of(in.bytes(StoreId.LENGTH)));
    }

    byte[] key(byte kind, DocumentKey document) {
        return HiddenKeys.of(kind, image.collection(document.collection()), document.id());
    }

    private <T> @Nullable T readRow(byte[] key, Function<ByteReader, T> reader) {
        byte[] value = image.snapshot().get(key);
        return value == null ? null : decode(key, value, reader);
    }

    /** Decodes the value of a {@link SidePut}. */
    static <T> T decode(byte[] key, byte[] value, Function<ByteReader, T> reader) {
        return Corruption.read(key, () -> {
            ByteReader in = new ByteReader(value);
            in.varint(); // the commit
            T decoded = reader.apply(in);
            in.expectEnd();
            return decoded;
        });
    }
}
