package io.ibid.core.sync.wire;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Cell;
import io.ibid.core.crdt.CellCodec;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Hint;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.SlotKey;
import io.ibid.core.crdt.Slots;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.PlainDocument;
import io.ibid.core.store.record.VersionSignature;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.CborReader;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.ParseLimitException;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Decodes what {@link EntryWriter} writes. It returns only valid deltas, so that merging them cannot fail. */
final class EntryReader {
    /** The memory of an entry, a cell or an epoch, without its values and its path. */
    static final int ITEM_BYTES = 96;

    /** No byte of an entry is charged more memory than this. A slot of two bytes can name a long path. */
    private static final int MEMORY_PER_BYTE = 256;

    /** No byte of a base is charged more memory than this. An actor can be in three vectors of the entry. */
    private static final int MEMORY_PER_BASE_BYTE = 3;

    private final ParseBudget budget;
    private final LaneBases bases;
    private DictionaryReader dictionaries;
    private Dot previousDot = Dot.ZERO;

    /** Null until an entry of the present CHUNK starts like a plain document. */
    private @Nullable PlainSlots plainSlots;

    private int chunkBytes;

    /** The size of the bases that the entries of the present CHUNK have named so far. */
    private long chunkBaseBytes;

    /** Null unless the present entry is a difference. */
    private @Nullable DifferenceReader difference;

    EntryReader(DictionaryReader dictionaries, LaneBases bases) {
        this.bases = bases;
        this.dictionaries = dictionaries;
        this.budget = dictionaries.budget();
    }

    /**
     * Reads the entries that end in one CHUNK. If their values exceed the limit of the budget, the largest entry is
     * {@linkplain Message.Entry#isSkipped skipped}.
     */
    List<Message.Entry> read(List<ByteReader> bodies) {
        chunkBytes = 0;
        for (ByteReader body : bodies) {
            chunkBytes += body.remaining();
        }
        long baseBytesMax = Math.max(bases.bytes(), SyncThreshold.CHUNK_BASES_BYTES.value());
        if ((long) MEMORY_PER_BYTE * chunkBytes + MEMORY_PER_BASE_BYTE * baseBytesMax <= budget.limitBytes()) {
            return readAll(bodies, -1);
        }
        DictionaryReader before = new DictionaryReader(dictionaries);
        List<EntryBase> basesBefore = bases.snapshot();
        long usedBefore = budget.usedBytes();
        try {
            return readAll(bodies.stream().map(EntryReader::duplicate).toList(), -1);
        } catch (ParseLimitException exceeded) {
            if (exceeded.isTemporary()) {
                throw exceeded;
            }
            budget.refund(budget.usedBytes() - usedBefore);
            dictionaries = before;
            bases.restore(basesBefore);
            difference = null;
            plainSlots = null;
            ByteReader largest = Collections.max(bodies, Comparator.comparingInt(ByteReader::remaining));
            chunkBytes -= largest.remaining();
            return readAll(bodies, bodies.indexOf(largest));
        }
    }

    private static ByteReader duplicate(ByteReader in) {
        return new ByteReader(in.buffer(), in.position(), in.position() + in.remaining());
    }

    /** @param skipped the index of the entry to skip; -1 for none */
    private List<Message.Entry> readAll(List<ByteReader> bodies, int skipped) {
        List<Message.Entry> entries = new ArrayList<>(bodies.size());
        chunkBaseBytes = 0;
        for (ByteReader body : bodies) {
            boolean skips = entries.size() == skipped;
            entries.add(body.peek() == EntryWriter.SIGNED ? readSigned(body, skips) : read(body, skips));
        }
        plainSlots = null;
        return entries;
    }

    private Message.Entry readSigned(ByteReader in, boolean skips) {
        VersionSignature signature = VersionSignature.decode(in.skip(1).blob());
        Message.Entry entry = read(in, skips);
        PlainDocument plain = entry.plain();
        if (!signature.fits(plain == null ? entry.delta().vv() : plain.vv())) {
            throw new ProtocolException("CHUNK with a signature that does not fit its entry");
        }
        return entry.withSignature(signature);
    }

    private Message.Entry read(ByteReader in, boolean skips) {
        boolean isDifference = in.peek() == EntryWriter.DIFFERENCE;
        int head = in.skip(isDifference ? 1 : 0).u8();
        int kind = head & EntryWriter.KIND_MASK;
        if (head >= (isDifference ? EntryWriter.IS_FRESH : EntryWriter.SIGNED) || kind > EntryWriter.KIND_DIGEST) {
            throw new ProtocolException("CHUNK with an entry of the unknown kind " + head);
        }
        if (kind == EntryWriter.KIND_DIGEST && (head & ~EntryWriter.IS_FRESH) != kind) {
            throw new ProtocolException("CHUNK with a digest that has content");
        }
        return isDifference ? readDifference(in, head, skips) : readInFull(in, head, skips);
    }

    private Message.Entry readDifference(ByteReader in, int head, boolean skips) {
        EntryBase base = base(in);
        DifferenceReader reader = new DifferenceReader(in, dictionaries, base, skips);
        VersionVector vv = reader.vv();
        previousDot = reader.greatestNamed();
        if (head == EntryWriter.KIND_DIGEST) {
            in.expectEnd();
            bases.put(base.after(vv));
            return new Message.Entry(base.key(), Delta.digest(vv).requireValid()).withBaseBytes(base.bytes());
        }
        VersionVector reap = (head & EntryWriter.HAS_REAP) == 0 ? base.reap() : reader.reap(in);
        budget.charge(EntryBase.bytesOf(reap));
        SortedMap<Path, Dot> epochs = (head & EntryWriter.HAS_EPOCHS) == 0 ? base.epochs() : epochs(in);
        if ((head & EntryWriter.HAS_EPOCHS) == 0) {
            epochs.keySet().forEach(path -> budget.charge(ITEM_BYTES + path.chars()));
        }
        Preamble preamble = new Preamble(head, base.key(), vv, reap, base.vv());
        difference = reader;
        Message.Entry entry = skips ? skipContent(in, preamble) : readContent(in, preamble, epochs);
        difference = null;
        bases.put(reader.nextBase(reap, epochs));
        return entry.withBaseBytes(base.bytes());
    }

    private EntryBase base(ByteReader in) {
        long age = in.varint();
        if (age == 0) {
            return EntryBase.empty(dictionaries.document(in).key());
        }
        EntryBase base = bases.ofAge(age);
        if (chunkBaseBytes > 0 && SyncThreshold.CHUNK_BASES_BYTES.isExceededBy(chunkBaseBytes + base.bytes())) {
            throw new ProtocolException(
                    FaultCode.LIMIT,
                    "CHUNK whose entries name bases of more than " + SyncThreshold.CHUNK_BASES_BYTES.value()
                            + " bytes");
        }
        chunkBaseBytes += base.bytes();
        return base;
    }

    private Message.Entry readInFull(ByteReader in, int head, boolean skips) {
        Dictionary.Document document = dictionaries.document(in);
        boolean isFresh = (head & EntryWriter.IS_FRESH) != 0;
        VersionVector knownVv = isFresh ? VersionVector.EMPTY : document.vv();
        VersionVector knownReap = isFresh ? VersionVector.EMPTY : document.reap();
        VersionVector changed = dictionaries.vector(in);
        VersionVector vv = knownVv.join(changed);
        // The entry is charged for the vectors that the dictionary supplies, however short it is on the wire.
        budget.charge(ITEM_BYTES + (long) DictionaryReader.ACTOR_BYTES * (knownVv.size() + knownReap.size()));
        previousDot = changed.greatest();
        if ((head & EntryWriter.KIND_MASK) == EntryWriter.KIND_DIGEST) {
            in.expectEnd();
            document.remember(vv, knownReap);
            return new Message.Entry(document.key(), Delta.digest(vv).requireValid());
        }
        VersionVector reap = (head & EntryWriter.HAS_REAP) == 0 ? knownReap : knownReap.join(dictionaries.vector(in));
        document.remember(vv, reap);
        Preamble preamble = new Preamble(head, document.key(), vv, reap, knownVv);
        if (skips) {
            skipEpochs(in, head);
            return skipContent(in, preamble);
        }
        return readContent(in, preamble, (head & EntryWriter.HAS_EPOCHS) == 0 ? Delta.NO_EPOCHS : epochs(in));
    }

    /** The fields of an entry before its epochs, and the vector that the document was last sent with. */
    private record Preamble(int head, DocumentKey key, VersionVector vv, VersionVector reap, VersionVector knownVv) {}

    private Message.Entry readContent(ByteReader in, Preamble preamble, SortedMap<Path, Dot> epochs) {
        int head = preamble.head;
        VersionVector vv = preamble.vv;
        VersionVector reap = preamble.reap;
        boolean isComplete = (head & EntryWriter.KIND_MASK) == EntryWriter.KIND_COMPLETE;
        int size = in.count(1);
        boolean isWhole =
                (head & (EntryWriter.HAS_FLOOR | EntryWriter.HAS_HINT)) == 0 && (isComplete || reap.isEmpty());
        Slots slots;
        if (isWhole && mayBePlain(in, size, vv)) {
            PlainSlots leaves = plainSlots == null ? new PlainSlots(chunkBytes) : plainSlots;
            plainSlots = leaves;
            int entryBytes = in.remaining();
            Delta rest = new Delta(vv, reap, epochs, split(in, size, leaves), isComplete, VersionVector.EMPTY, null);
            in.expectEnd();
            PlainDocument plain = leaves.toDocument(rest.requireValid(), in.buffer(), entryBytes);
            if (plain != null) {
                return new Message.Entry(preamble.key, plain);
            }
            slots = leaves.toSlots(rest.slots(), in.buffer());
        } else {
            slots = slots(in, size);
        }
        VersionVector floor = isComplete ? VersionVector.EMPTY : reap;
        if ((head & EntryWriter.HAS_FLOOR) != 0) {
            floor = floor.join(floor(in, preamble));
        }
        Hint hint = (head & EntryWriter.HAS_HINT) == 0 ? null : hint(in);
        in.expectEnd();
        Delta delta = new Delta(vv, reap, epochs, slots, isComplete, floor, hint);
        if (!Ablation.ACCEPT_UNCOVERED_CELLS.isOn()) {
            delta.requireValid();
        }
        return new Message.Entry(preamble.key, delta);
    }

    private SortedMap<Path, Dot> epochs(ByteReader in) {
        int size = in.count(3);
        SortedMap<Path, Dot> epochs = new TreeMap<>();
        for (int i = 0; i < size; i++) {
            Path path = path(in).path;
            epochs.put(path, dictionaries.dot(in));
        }
        return epochs;
    }

    /** Whether the slots begin with EXIST, and are few enough for a plain document. */
    private static boolean mayBePlain(ByteReader in, int size, VersionVector vv) {
        return size > 0
                && (in.peek() & EntryWriter.RANK_MASK) == SlotKey.EXIST.rank()
                && !StoreThreshold.PLAIN_DOCUMENT_SLOTS.isExceededBy(size)
                && vv.size() <= StoreThreshold.DOCUMENT_ACTORS.value()
                && !Ablation.ACCEPT_UNCOVERED_CELLS.isOn();
    }

    /** Reads all slots. It only validates the leaves, and returns EXIST and the exceptions. */
    private Slots split(ByteReader in, int size, PlainSlots leaves) {
        Slots rest = new Slots();
        rest.append(SlotKey.EXIST, slot(in, SlotKey.EXIST, in.u8()));
        leaves.begin(size - 1);
        CborReader values = new CborReader(in, budget);
        for (int i = 1; i < size; i++) {
            int tag = in.u8();
            int rank = tag & EntryWriter.RANK_MASK;
            if (rank == 0) {
                throw new ProtocolException("CHUNK with an entry that has EXIST twice");
            }
            ReceivedPath path = path(in);
            if (isLeaf(tag) && path.depth > 0) {
                Dot dot = dot(in, tag);
                if (rank == FieldType.ATTACHMENT.rank() && !values.isAtStruct()) {
                    throw CellContent.invalidToken();
                }
                int start = in.position();
                int depth = values.validate();
                leaves.addLeaf(path, rank, dot, start, in.position(), depth);
            } else {
                SlotKey key = CellCodec.key(path.path, rank);
                rest.appendTrusted(key, slot(in, key, tag)); // PlainSlots checks the order of all slots
                leaves.addException(path, rank);
            }
        }
        return rest;
    }

    /**
     * Reads the path of a slot or an epoch. It is charged in full even if the wire has only its number, because staging
     * spells it out.
     */
    private ReceivedPath path(ByteReader in) {
        ReceivedPath path = dictionaries.path(in);
        budget.charge(ITEM_BYTES + path.chars);
        return path;
    }

    /** Whether the tag is that of a register or an attachment with one cell, which is no removal. */
    private static boolean isLeaf(int tag) {
        int rank = (tag & ~EntryWriter.SAME_DOT) ^ EntryWriter.ONE_CELL;
        return rank == FieldType.REGISTER.rank() || rank == FieldType.ATTACHMENT.rank();
    }

    /** Returns the dot of a slot with one cell. */
    private Dot dot(ByteReader in, int tag) {
        if ((tag & EntryWriter.SAME_DOT) == 0) {
            previousDot = dictionaries.dot(in);
        }
        return previousDot;
    }

    private Slots slots(ByteReader in, int size) {
        Slots slots = new Slots(Math.min(size, 1024));
        while (slots.size() < size) {
            int tag = in.u8();
            int rank = tag & EntryWriter.RANK_MASK;
            SlotKey key = rank == 0 ? SlotKey.EXIST : CellCodec.key(path(in).path, rank);
            slots.append(key, slot(in, key, tag));
        }
        return slots;
    }

    private Slot slot(ByteReader in, SlotKey key, int tag) {
        Slot rebuilt = difference == null ? null : difference.slot(in, key, tag);
        if (rebuilt != null) {
            return rebuilt;
        }
        return (tag & EntryWriter.ONE_CELL) != 0 ? one(in, key.type(), tag) : several(in, key.type());
    }

    private Slot one(ByteReader in, @Nullable FieldType type, int tag) {
        Dot dot = dot(in, tag);
        return Slot.of(dot, (tag & EntryWriter.ONE_TOMB) != 0 ? Cell.TOMB : content(in, type, dot));
    }

    private Slot several(ByteReader in, @Nullable FieldType type) {
        int size = in.count(3);
        budget.charge((long) ITEM_BYTES * size);
        Dot[] dots = new Dot[size];
        Cell[] cells = new Cell[size];
        for (int i = 0; i < size; i++) {
            dots[i] = dictionaries.dot(in);
            int kind = in.u8();
            if (kind != EntryWriter.CELL_TOMB && kind != (type == null ? 0 : type.rank())) {
                throw new ProtocolException("CHUNK with a cell of kind " + kind + " in a slot of " + type);
            }
            cells[i] = kind == EntryWriter.CELL_TOMB ? Cell.TOMB : content(in, type, dots[i]);
            previousDot = dots[i];
        }
        return Slot.ofSorted(dots, cells);
    }

    private Cell content(ByteReader in, @Nullable FieldType type, Dot own) {
        return CellContent.read(in, dictionaries, budget, type, own, Dot.ZERO);
    }

    private VersionVector floor(ByteReader in, Preamble preamble) {
        if (difference != null) {
            return difference.floor(in, preamble.reap);
        }
        int size = in.count(1);
        budget.charge((long) DictionaryReader.ACTOR_BYTES * size);
        Actor[] actors = new Actor[size];
        long[] hlcs = new long[size];
        for (int i = 0; i < size; i++) {
            long code = in.varint();
            actors[i] = dictionaries.actor(in, code >>> 1);
            hlcs[i] = (code & 1) == 0 ? dictionaries.floor(in) : preamble.knownVv.get(actors[i]);
        }
        return VersionVector.ofSorted(actors, hlcs);
    }

    private Hint hint(ByteReader in) {
        if (Cbor.read(in, budget) instanceof Value.Struct fields) {
            return new Hint(fields);
        }
        throw new ProtocolException("CHUNK with a routing hint that is not an object");
    }

    private void skipEpochs(ByteReader in, int head) {
        long used = budget.usedBytes();
        for (int left = (head & EntryWriter.HAS_EPOCHS) == 0 ? 0 : in.count(3); left > 0; left--) {
            dictionaries.path(in);
            dictionaries.dot(in);
            budget.refund(budget.usedBytes() - used);
        }
    }

    /** Reads the rest of an entry only as far as the dictionaries and the next base need it. */
    private Message.Entry skipContent(ByteReader in, Preamble preamble) {
        int head = preamble.head;
        long used = budget.usedBytes();
        for (int left = in.count(1); left > 0; left--) {
            skipSlot(in);
            budget.refund(budget.usedBytes() - used);
        }
        if ((head & EntryWriter.HAS_FLOOR) != 0) {
            floor(in, preamble);
        }
        if ((head & EntryWriter.HAS_HINT) != 0) {
            new CborReader(in, budget).discard();
        }
        in.expectEnd();
        return Message.Entry.skipped(preamble.key, preamble.vv);
    }

    private void skipSlot(ByteReader in) {
        int tag = in.u8();
        int rank = tag & EntryWriter.RANK_MASK;
        SlotKey key = rank == 0 ? SlotKey.EXIST : CellCodec.key(dictionaries.path(in).path, rank);
        if (difference != null && difference.slot(in, key, tag) != null) {
            return;
        }
        FieldType type = key.type();
        boolean hasOneCell = (tag & EntryWriter.ONE_CELL) != 0;
        for (int left = hasOneCell ? 1 : in.count(3); left > 0; left--) {
            Dot dot = hasOneCell ? dot(in, tag) : dictionaries.dot(in);
            boolean isTomb = hasOneCell ? (tag & EntryWriter.ONE_TOMB) != 0 : in.u8() == EntryWriter.CELL_TOMB;
            if (isTomb || type == null || type == FieldType.MAP) {
                continue;
            }
            if (type == FieldType.COUNTER) {
                content(in, type, dot);
            } else {
                new CborReader(in, budget).discard();
            }
        }
    }
}
