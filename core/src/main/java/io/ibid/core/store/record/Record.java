package io.ibid.core.store.record;

import io.ibid.core.crdt.Arrivals;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Hint;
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
import io.ibid.core.value.Value;
import io.ibid.core.value.View;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * All that a store has of one document: the value that readers are shown, in the binary form, and behind it the causal
 * part, which is decoded only when a peer merges, extracts or looks behind the value. Immutable; keeps no snapshot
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

    /** Of what is not stored. */
    private static byte[] noKey() {
        return new byte[0];
    }

    private static byte[] emptyMap() {
        ByteWriter out = new ByteWriter();
        new BinaryWriter(out).beginMap(0).endMap();
        return out.toByteArray();
    }

    /** The record of a document that was looked up. */
    public static Record read(Names names, byte[] storedKey, DocumentKey key, byte[] value) {
        int idAt = storedKey.length - key.id().orderedKey().length;
        return read(names, storedKey, key.collection(), idAt, key.id(), value);
    }

    /** The record that a cursor stands on. */
    public static Record read(
            Names names, byte[] storedKey, String collection, int idAt, @Nullable DocumentId id, byte[] value) {
        return read(names, () -> storedKey, collection, idAt, id, value, value.length);
    }

    /**
     * The record that lies at the beginning of an array.
     *
     * @param storedKey is asked for it only when it is needed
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

    /** The same with a key and bytes of its own. */
    public Record kept() {
        byte[] key = storedKey.get();
        return new Record(
                names, collection, () -> key, idAt, id, Arrays.copyOf(bytes, end), end, flags, commit, bodyAt);
    }

    /** A document that is being written and has no commit yet. */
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

    /** The record that a document would have, for looking at a document that is not stored. */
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

    /** The id, for those who have no use for a {@link DocumentId}. */
    Value idValue() {
        DocumentId known = id;
        return known == null ? Corruption.read(storedKey, () -> OrderedKey.read(idReader())) : known.value();
    }

    private ByteReader idReader() {
        byte[] key = storedKey.get();
        return new ByteReader(key, idAt, key.length);
    }

    /** The commit that changed it last, {@link Arrivals#PENDING} when it is not committed. */
    public long commit() {
        return commit;
    }

    public int flags() {
        return flags;
    }

    /** What it takes in the store, about. */
    public int sizeBytes() {
        return end + storedKey.get().length;
    }

    /** Whether it was deleted and nothing of it has survived. */
    public boolean isTombstone() {
        return RecordFlags.has(flags, RecordFlags.TOMBSTONE);
    }

    /** Whether readers see the document. */
    public boolean isVisible(boolean hideHusks) {
        return RecordFlags.isVisible(flags, hideHusks);
    }

    /** The shown fields, without {@code _id}: a map. Of a tombstone an empty one. */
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

    /** All events that it includes; read without decoding the rest. */
    public VersionVector vv() {
        return Corruption.read(storedKey, () -> tail().vv());
    }

    /** Of a tombstone, what the last values were; else null. */
    public @Nullable Hint hint() {
        return isTombstone()
                ? Corruption.read(storedKey, () -> readTombstone(reader()).hint())
                : null;
    }

    /** Of a tombstone, the hour since 1970 from which its lifetime counts. */
    public int tombstoneHour() {
        return Corruption.read(storedKey, () -> readTombstone(reader()).hour());
    }

    /** The document as the kernel knows it; the caller's own. */
    public Document document() {
        return Corruption.read(storedKey, () -> {
            ByteReader in = reader();
            if (isTombstone()) {
                Hint hint = readTombstone(in).hint();
                return new TailReader(in, names, commit).document(null, hint);
            }
            return tail(in).document(view(), null);
        });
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

    /** The document as a statement sees it that declares nothing, in strict mode off. */
    public Row row() {
        return row(Typing.FLEXIBLE);
    }

    /** The document as a statement sees it. */
    public Row row(Typing typing) {
        return DocumentRow.of(this, typing);
    }

    /** Reads a part, and blames the record's key for whatever is wrong with it. */
    public <T> T guarded(Supplier<T> reading) {
        return Corruption.read(storedKey, reading);
    }
}
