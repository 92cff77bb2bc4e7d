package io.ibid.core.store.record;

import io.ibid.core.crdt.Arrivals;
import io.ibid.core.crdt.Cell;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.Slots;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.BinaryWriter;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.MapAssembler;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes documents as records (docs/internals/storage.md): flags, commit, value and tail.
 *
 * <p>The cells that readers see <em>are</em> the value. So the tail stores only the event that wrote each leaf, in the
 * order of the leaves, and omits even that if one event wrote everything. Cells that the value cannot express
 * (siblings, removals, hidden variants, counters, and markers of empty maps) follow in full.
 *
 * <p>Nearly all documents are <i>plain</i>: every slot holds one value, and no slot hides another. Their slots are
 * already the leaves of the value, in order, so the value is written without computing a {@code Reading} first.
 *
 * <p>Confined to one thread. Encoding may add to the dictionary of actors.
 */
public final class RecordWriter {

    private static final int HOUR_MS = 3_600_000;

    private final ByteWriter body = new ByteWriter(1024);
    private final BinaryWriter value = new BinaryWriter(body);
    private final TailWriter tail;

    /** Null until a received document is encoded. */
    private @Nullable MapAssembler assembler;

    public RecordWriter(Names names) {
        this.tail = new TailWriter(body, names);
    }

    /**
     * Encodes a document.
     *
     * @param commit the commit that is being made, {@link Arrivals#PENDING} before it has a number
     * @param nowHlc the hybrid clock of the change: a tombstone's age counts from there at the latest
     */
    public Encoded encode(Document document, long commit, long nowHlc) {
        return encode(document, commit, nowHlc, () -> {});
    }

    /** @param onField lets a statement check its deadline while a document that is not plain is encoded */
    public Encoded encode(Document document, long commit, long nowHlc, Runnable onField) {
        if (commit == Arrivals.PENDING) {
            document.stamp(Arrivals.PENDING);
        }
        body.clear();
        return isPlain(document) ? plain(document, commit) : other(document, commit, nowHlc, onField);
    }

    /**
     * Encodes a document whose inserting event also writes these fields. The bytes are the same as if the fields had
     * become cells first, for a fraction of the work.
     *
     * @param document a document that has only EXIST so far
     * @param fields must be {@link TypedFields#arePlain plain}; the {@code _id} is left out
     * @param typing decides which objects become maps
     */
    public Encoded inserted(Document document, Value.Struct fields, Typing typing) {
        document.stamp(Arrivals.PENDING);
        body.clear();
        int own = fields.get(DocumentRow.ID) instanceof Value.Missing ? fields.size() : fields.size() - 1;
        boolean isTyped = false;
        value.beginMap(own);
        for (int i = 0; i < fields.size(); i++) {
            if (!fields.name(i).equals(DocumentRow.ID)) {
                value.key(fields.name(i));
                isTyped |= field(fields.name(i), fields.value(i), typing.shape(), typing.objects());
            }
        }
        value.endMap();
        int valueBytes = body.size();
        tail.plain(document, Arrivals.PENDING);
        int flags = RecordFlags.EXISTS | (own > 0 ? RecordFlags.FIELDS : 0) | (isTyped ? RecordFlags.TYPED : 0);
        return new Encoded(flags, takeBody(), valueBytes, 0, tail.greatestActor(), 0, false);
    }

    /**
     * Encodes a document that is new here: the same bytes as if it had been merged into an empty one first.
     *
     * @param purge purges the removals that are due. It may be given a document that lacks live slots
     */
    public Encoded encode(PlainDocument document, Consumer<Document> purge) {
        MapAssembler map = assembler == null ? new MapAssembler(body) : assembler;
        assembler = map;
        body.clear();
        map.begin();
        return document instanceof PlainDocument.Registers registers
                ? registers(registers, map)
                : cells((PlainDocument.Cells) document, map, purge);
    }

    private Encoded registers(PlainDocument.Registers document, MapAssembler map) {
        ByteReader shape = document.shape().reader();
        int size = shape.count(2);
        byte[] paths = shape.buffer();
        byte[] leaves = document.leaves().buffer();
        for (int i = 0, path = shape.position(), leaf = document.leaves().position(); i < size; i++) {
            path = map.field(paths, path);
            leaf = map.leaf(false, leaves, leaf);
        }
        int flags = endValue(map, false);
        int valueBytes = body.size();
        tail.plain(document.vv(), Arrivals.NONE.of(document.dots()), document.dots());
        return new Encoded(flags, takeBody(), valueBytes, 0, tail.greatestActor(), 0, false);
    }

    private Encoded cells(PlainDocument.Cells document, MapAssembler map, Consumer<Document> purge) {
        PlainValue fields = new PlainValue(document, map, value);
        if (!fields.write()) {
            Document merged = new Document();
            merged.merge(document.toDelta(), Arrivals.PENDING);
            purge.accept(merged);
            return encode(merged, Arrivals.PENDING, 0);
        }
        int flags = endValue(map, fields.hasTypedLeaves());
        int valueBytes = body.size();
        Document rest = fields.rest();
        if (removals(rest) > 0) {
            purge.accept(rest);
        }
        @Nullable Dot[] dots = fields.leafDots();
        tail.any(rest, Arrivals.pending(dots, rest.slots()), rest.slots(), dots, Arrivals.PENDING);
        return new Encoded(flags, takeBody(), valueBytes, removals(rest), tail.greatestActor(), 0, fields.hasTokens());
    }

    /** Returns the record's flags. */
    private static int endValue(MapAssembler map, boolean hasTypedLeaves) {
        return RecordFlags.EXISTS
                | (map.end() ? RecordFlags.FIELDS : 0)
                | (map.isNested() || hasTypedLeaves ? RecordFlags.TYPED : 0);
    }

    /** Encodes a document as it becomes when this event overwrites some of its fields. */
    public Encoded overwritten(Overwrite overwrite, Dot event) {
        body.clear();
        overwrite.writeValue(value);
        int valueBytes = body.size();
        overwrite.writeTail(tail, event);
        return new Encoded(
                overwrite.flags(), takeBody(), valueBytes, 0, tail.greatestActor(), 0, overwrite.hasTokens());
    }

    /** Encodes the edited document of a list, together with the entries that have stayed closed. */
    public Encoded spliced(ClosedEntries closed) {
        Document document = closed.document();
        body.clear();
        Leaves leaves = new Leaves(document, closed, () -> {});
        leaves.write(value);
        int valueBytes = body.size();
        @Nullable Dot[] dots = leaves.dots();
        tail.any(
                document, document.arrivals().retaining(dots, document.slots()), leaves.rest(), dots, Arrivals.PENDING);
        return new Encoded(leaves.flags(), takeBody(), valueBytes, removals(document), tail.greatestActor(), 0, true);
    }

    /** Writes a field as it is given, and returns whether it is a map. */
    private boolean field(String name, Value field, @Nullable FieldShape parent, FieldType objects) {
        FieldShape shape = parent != null && field instanceof Value.Struct ? parent.child(name) : null;
        if ((shape == null ? objects : shape.kind().storedAs()) != FieldType.MAP
                || !(field instanceof Value.Struct map)) {
            value.opaque(field);
            return false;
        }
        value.beginMap(map.size());
        for (int i = 0; i < map.size(); i++) {
            value.key(map.name(i));
            field(map.name(i), map.value(i), shape, objects);
        }
        value.endMap();
        return true;
    }

    private static boolean isPlain(Document document) {
        return document.epochs().isEmpty() && arePlain(document.slots());
    }

    /** Whether the slots are, besides EXIST, exactly the leaves of the value. */
    private static boolean arePlain(Slots slots) {
        int size = slots.size();
        if (size == 0 || slots.key(0).type() != null) {
            return false;
        }
        for (int i = 0; i < size; i++) {
            Slot slot = slots.slot(i);
            if (slot.size() != 1) {
                return false;
            }
            Cell cell = slot.cell(0);
            if (i == 0 ? !slot.isLive() : !(cell instanceof Cell.Register || cell instanceof Cell.Attachment)) {
                return false;
            }
            // Slots are sorted by path, so a slot at or below a path directly follows that path's slot.
            if (i > 1 && leadsTo(slots.key(i - 1).path(), slots.key(i).path())) {
                return false;
            }
        }
        return true;
    }

    private static boolean leadsTo(Path prefix, Path path) {
        int depth = prefix.depth();
        if (path.depth() < depth) {
            return false;
        }
        for (int i = depth - 1; i >= 0; i--) {
            if (!prefix.key(i).equals(path.key(i))) {
                return false;
            }
        }
        return true;
    }

    private Encoded plain(Document document, long commit) {
        Slots slots = document.slots();
        map(slots, 1, slots.size(), 0);
        int valueBytes = body.size();
        tail.plain(document, commit);
        return new Encoded(plainFlags(slots), takeBody(), valueBytes, 0, tail.greatestActor(), 0, hasTokens(slots));
    }

    private static int plainFlags(Slots slots) {
        int flags = RecordFlags.EXISTS | (slots.size() > 1 ? RecordFlags.FIELDS : 0);
        for (int i = 1; i < slots.size(); i++) {
            if (slots.slot(i).cell(0) instanceof Cell.Attachment
                    || slots.key(i).path().depth() > 1) {
                return flags | RecordFlags.TYPED;
            }
        }
        return flags;
    }

    private static boolean hasTokens(Slots slots) {
        for (int i = 1; i < slots.size(); i++) {
            if (slots.slot(i).cell(0) instanceof Cell.Attachment) {
                return true;
            }
        }
        return false;
    }

    /** Writes the map of the slots [from, to), whose paths agree in their first {@code depth} keys. */
    private void map(Slots slots, int from, int to, int depth) {
        int count = 0;
        for (int i = from; i < to; i++) {
            count += i == from || !shareMap(slots, i - 1, i, depth) ? 1 : 0;
        }
        value.beginMap(count);
        for (int i = from; i < to; ) {
            Path path = slots.key(i).path();
            value.key(path.key(depth));
            if (path.depth() == depth + 1) {
                leaf(slots.slot(i).cell(0));
                i++;
                continue;
            }
            int end = i + 1;
            while (end < to && shareMap(slots, i, end, depth)) {
                end++;
            }
            map(slots, i, end, depth + 1);
            i = end;
        }
        value.endMap();
    }

    /** Whether two slots of one map lie in the same nested map. */
    private static boolean shareMap(Slots slots, int i, int j, int depth) {
        Path a = slots.key(i).path();
        Path b = slots.key(j).path();
        return a.depth() > depth + 1 && b.depth() > depth + 1 && a.key(depth).equals(b.key(depth));
    }

    private void leaf(Cell cell) {
        switch (cell) {
            case Cell.Register register -> value.opaque(register.value());
            case Cell.Attachment attachment -> value.attachment(attachment.token());
            default -> throw new AssertionError("a plain document with " + cell);
        }
    }

    private Encoded other(Document document, long commit, long nowHlc, Runnable onField) {
        Leaves leaves = new Leaves(document, null, onField);
        int flags = leaves.flags();
        int valueBytes = 0;
        int hour = 0;
        if (RecordFlags.has(flags, RecordFlags.TOMBSTONE)) {
            hour = tombstone(document, nowHlc);
        } else {
            leaves.write(value);
            flags = leaves.flags();
            valueBytes = body.size();
        }
        tail.any(document, document.arrivals(), leaves.rest(), leaves.dots(), commit);
        return new Encoded(flags, takeBody(), valueBytes, removals(document), tail.greatestActor(), hour, true);
    }

    private static int removals(Document document) {
        int removals = 0;
        for (int i = 0; i < document.slots().size(); i++) {
            removals += document.slots().slot(i).isLive() ? 0 : 1;
        }
        return removals;
    }

    private byte[] takeBody() {
        byte[] bytes = body.toByteArray();
        if (StoreThreshold.REUSED_RECORD_BUFFER_BYTES.isExceededBy(bytes.length)) {
            body.discardBuffer();
        }
        return bytes;
    }

    private int tombstone(Document document, long nowHlc) {
        long removedAt = document.reap().isEmpty()
                ? document.vv().maxHlc()
                : document.reap().maxHlc();
        // A time from the future must not keep a tombstone for ever.
        long age = Long.compareUnsigned(removedAt, nowHlc) < 0 ? removedAt : nowHlc;
        int hour = Math.toIntExact(HybridClock.milliseconds(age) / HOUR_MS);
        body.varint(hour);
        body.u8(document.hint() == null ? 0 : 1);
        if (document.hint() != null) {
            Cbor.write(body, document.hint().fields());
        }
        return hour;
    }
}
