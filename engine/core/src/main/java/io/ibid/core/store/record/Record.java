package io.ibid.core.store.record;

import io.ibid.core.crdt.Arrivals;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Hint;
import io.ibid.core.crdt.LocalSeed;
import io.ibid.core.crdt.Slots;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Typing;
import io.ibid.core.value.BinaryWriter;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.OrderedKey;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.View;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of one document: the value that readers see, in the binary encoding, followed by the causal metadata.
 * The metadata is decoded only to merge, to extract a delta, or to read hidden values. Immutable; keeps no snapshot
 * open.
 */
public final class Record {

    private static final View EMPTY = new View(emptyMap());

    private final Names names;
    private final String collection;
    private final Supplier<byte[]> storedKey;
    private final int idAt;
    private final byte[] bytes;
    private final int end;
    private final int flags;
    private final long commit;
    private final int bodyAt;
    private @Nullable DocumentId id;
    private @Nullable View view;

    /** Set once a scan of the value has found no attachment. A race scans twice, which is harmless. */
    private boolean lacksTokens;

    private Record(
            Names names,
            String collection,
            Supplier<byte[]> storedKey,
            int idAt,
            @Nullable DocumentId id,
            byte[] bytes,
            int end,
            int flags,
            long commit,
            int bodyAt) {
        this.names = names;
        this.collection = collection;
        this.storedKey = storedKey;
        this.idAt = idAt;
        this.id = id;
        this.bytes = bytes;
        this.end = end;
        this.flags = flags;
        this.commit = commit;
        this.bodyAt = bodyAt;
    }

    /** Returns the key of a record that is not stored. */
    private static byte[] noKey() {
        return new byte[0];
    }

    private static byte[] emptyMap() {
        ByteWriter out = new ByteWriter();
        new BinaryWriter(out).beginMap(0).endMap();
        return out.toByteArray();
    }

    /** Returns the record of a document that was looked up. */
    public static Record read(Names names, byte[] storedKey, DocumentKey key, byte[] value) {
        int idAt = storedKey.length - key.id().orderedKey().length;
        return read(names, storedKey, key.collection(), idAt, key.id(), value);
    }

    /** Returns the record for a cursor's entry. */
    public static Record read(
            Names names, byte[] storedKey, String collection, int idAt, @Nullable DocumentId id, byte[] value) {
        return read(names, () -> storedKey, collection, idAt, id, value, value.length);
    }

    /**
     * Returns the record at the beginning of an array.
     *
     * @param storedKey called only when the key is needed
     */
    public static Record read(
            Names names,
            Supplier<byte[]> storedKey,
            String collection,
            int idAt,
            @Nullable DocumentId id,
            byte[] bytes,
            int end) {
        if (end < 3 || (bytes[0] & ~RecordFlags.ALL) != 0) {
            throw Corruption.of(storedKey.get(), "its record flags are invalid", null);
        }
        ByteReader in = new ByteReader(bytes, 1, end);
        long commit = Corruption.read(storedKey, in::varint);
        return new Record(names, collection, storedKey, idAt, id, bytes, end, bytes[0], commit, in.position());
    }

    /** Returns a copy that owns its key and bytes. */
    public Record kept() {
        byte[] key = storedKey.get();
        return new Record(
                names, collection, () -> key, idAt, id, Arrays.copyOf(bytes, end), end, flags, commit, bodyAt);
    }

    /** Returns the record of a document that is being written and has no commit yet. */
    public static Record pending(Names names, DocumentKey key, Encoded encoded) {
        return new Record(
                names,
                key.collection(),
                Record::noKey,
                0,
                key.id(),
                encoded.body(),
                encoded.body().length,
                encoded.flags(),
                Arrivals.PENDING,
                0);
    }

    /** Returns the record that a document would have, for reading a document that is not stored. */
    public static Record of(DocumentKey key, Document document) {
        Names names = new Names();
        return pending(names, key, new RecordWriter(names).encode(document.copy(), Arrivals.PENDING, 0));
    }

    public DocumentKey key() {
        return new DocumentKey(collection, id());
    }

    public DocumentId id() {
        DocumentId known = id;
        if (known == null) {
            // A race computes it twice, which is harmless.
            known = Corruption.read(storedKey, () -> DocumentId.readOrderedKey(idReader()));
            id = known;
        }
        return known;
    }

    /** Returns the id as a value, without creating a {@link DocumentId}. */
    Value idValue() {
        DocumentId known = id;
        return known == null ? Corruption.read(storedKey, () -> OrderedKey.read(idReader())) : known.value();
    }

    private ByteReader idReader() {
        byte[] key = storedKey.get();
        return new ByteReader(key, idAt, key.length);
    }

    /** Returns the commit of the last change, or {@link Arrivals#PENDING} if the record is not committed. */
    public long commit() {
        return commit;
    }

    public int flags() {
        return flags;
    }

    /** Returns the approximate stored size. */
    public int sizeBytes() {
        return end + storedKey.get().length;
    }

    /** Whether the document was deleted, and none of its fields has survived. */
    public boolean isTombstone() {
        return RecordFlags.has(flags, RecordFlags.TOMBSTONE);
    }

    /** Whether readers see the document. */
    public boolean isVisible(boolean hideHusks) {
        return RecordFlags.isVisible(flags, hideHusks);
    }

    /** Returns the shown fields as a map, without {@code _id}. A tombstone's map is empty. */
    public View view() {
        if (isTombstone()) {
            return EMPTY;
        }
        View known = view;
        if (known == null) {
            known = Corruption.read(storedKey, () -> View.within(bytes, bodyAt, end));
            view = known;
        }
        return known;
    }

    /** Returns false if the document has no attachment, not even a hidden one. */
    public boolean mayHaveTokens() {
        if (RecordFlags.has(flags, RecordFlags.HIDDEN)) {
            return true;
        }
        lacksTokens =
                lacksTokens || !RecordFlags.has(flags, RecordFlags.TYPED) || !guarded(() -> view().hasAttachment());
        return !lacksTokens;
    }

    /** Returns the version vector, without decoding the rest of the metadata. */
    public boolean isLocalSeed() {
        return LocalSeed.is(vv());
    }

    public VersionVector vv() {
        return Corruption.read(storedKey, () -> tail().vv());
    }

    /** Returns the last values that a tombstone keeps, or null if there are none. */
    public @Nullable Hint hint() {
        return isTombstone()
                ? Corruption.read(storedKey, () -> readTombstone(reader()).hint())
                : null;
    }

    /** Returns the hour since 1970 from which a tombstone's lifetime counts. */
    public int tombstoneHour() {
        return Corruption.read(storedKey, () -> readTombstone(reader()).hour());
    }

    /** Decodes the CRDT document. Each call returns a new one, which the caller may change. */
    public Document document() {
        return document(() -> {});
    }

    /** @param check precedes the decoding of each field, and stops a long decoding by throwing */
    public Document document(Runnable check) {
        return Corruption.read(storedKey, () -> {
            ByteReader in = reader();
            if (isTombstone()) {
                Hint hint = readTombstone(in).hint();
                return new TailReader(in, names, commit).document(null, hint);
            }
            return tail(in).checking(check).document(view(), null);
        });
    }

    /** Decodes the slots, except for the registers that the value expresses, which are most of a document. */
    public Slots typedSlots() {
        return Corruption.read(storedKey, () -> tail().typedSlots(view()));
    }

    /** Decodes a live document without the slots that its value expresses. It has all removals, and is never stored. */
    public Document withoutValue() {
        return withoutValue(() -> {});
    }

    /** @param check see {@link #document(Runnable)} */
    public Document withoutValue(Runnable check) {
        return guarded(() -> tail().checking(check).documentWithout(view(), Path.ROOT, new Dot[view().leafCount()]));
    }

    TailReader tail() {
        return tail(reader());
    }

    private ByteReader reader() {
        return new ByteReader(bytes, bodyAt, end);
    }

    private TailReader tail(ByteReader in) {
        if (isTombstone()) {
            readTombstone(in);
        } else {
            in.skip(view().end() - bodyAt);
        }
        return new TailReader(in, names, commit);
    }

    private record Tombstone(int hour, @Nullable Hint hint) {}

    private static Tombstone readTombstone(ByteReader in) {
        int hour = in.varint(Integer.MAX_VALUE);
        if (in.varint(1) == 0) {
            return new Tombstone(hour, null);
        }
        if (Cbor.read(in) instanceof Value.Struct fields) {
            return new Tombstone(hour, new Hint(fields));
        }
        throw new MalformedException("The routing hint is not an object");
    }

    /** Returns the document as it is seen by a statement without declarations and outside strict mode. */
    public Row row() {
        return row(Typing.FLEXIBLE);
    }

    /** Returns the document as it is seen by a statement with this typing. */
    public Row row(Typing typing) {
        return DocumentRow.of(this, typing);
    }

    /** Runs a decoder on a part of the record, and reports its failure as corruption of the record's key. */
    public <T> T guarded(Supplier<T> reading) {
        return Corruption.read(storedKey, reading);
    }
}
