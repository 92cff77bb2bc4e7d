package io.ibid.core.store.record;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.DocumentBounds;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.DotCodec;
import io.ibid.core.crdt.Known;
import io.ibid.core.crdt.Slots;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.error.Ablation;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.MalformedException;
import org.jspecify.annotations.Nullable;

/**
 * A received delta that is a whole document without conflicts, counters or removals, with its value already in the stored form. A store
 * that does not have the document needs no merge: it only adds the tail. Most documents of a first sync are like this. Immutable.
 */
public final class PlainDocument {
    private final VersionVector vv;

    /** The events of EXIST and of each leaf; only one if that event wrote them all. */
    private final Dot[] dots;

    private final int flags;
    private final boolean hasTokens;
    private final byte[] value;

    PlainDocument(VersionVector vv, Dot[] dots, int flags, boolean hasTokens, byte[] value) {
        this.vv = vv;
        this.dots = dots;
        this.flags = flags;
        this.hasTokens = hasTokens;
        this.value = value;
    }

    /** Converts received deltas, and reuses its buffers. Confined to one thread. */
    public static final class Converter {
        private RecordWriter writer = newWriter();

        private static RecordWriter newWriter() {
            return new RecordWriter(new Names(), Ablation.NONE);
        }

        /** Returns null if the valid delta is not a whole, plain document within the {@link DocumentBounds}. */
        public @Nullable PlainDocument convert(Delta delta) {
            if (!isWholeAndPlain(delta)) {
                return null;
            }
            try {
                return writer.plainDocument(delta.vv(), dots(delta.slots()), delta.slots());
            } catch (MalformedException nestedTooDeeply) {
                // The merge reports it, if the document is accepted at all. The writer has stopped inside a value.
                writer = newWriter();
                return null;
            }
        }
    }

    private static boolean isWholeAndPlain(Delta delta) {
        return !delta.complete()
                && delta.floor().isEmpty()
                && delta.reap().isEmpty()
                && delta.epochs().isEmpty()
                && delta.hint() == null
                && RecordWriter.arePlain(delta.slots())
                && !StoreThreshold.PLAIN_DOCUMENT_SLOTS.isExceededBy(
                        delta.slots().size())
                && DocumentBounds.surelyFits(0, 0, delta);
    }

    private static Dot[] dots(Slots slots) {
        Dot[] dots = new Dot[slots.size()];
        boolean isOneEvent = true;
        for (int i = 0; i < dots.length; i++) {
            dots[i] = slots.slot(i).dot(0);
            isOneEvent &= dots[i].equals(dots[0]);
        }
        return isOneEvent ? new Dot[] {dots[0]} : dots;
    }

    public VersionVector vv() {
        return vv;
    }

    Dot[] dots() {
        return dots;
    }

    int flags() {
        return flags;
    }

    boolean hasTokens() {
        return hasTokens;
    }

    byte[] value() {
        return value;
    }

    /** The record that it would have, for looking at it before it is stored. */
    public Record toRecord(DocumentKey key, Ablation ablation) {
        Names names = new Names();
        return Record.pending(names, ablation, key, new RecordWriter(names, ablation).encode(this));
    }

    /** The delta that it was converted from, for a store that has to merge it after all. */
    public Delta toDelta(DocumentKey key) {
        return toRecord(key, Ablation.NONE).document().extract(Known.NOTHING);
    }

    /** Writes the form in which it is staged. That is neither sent nor kept over a restart. */
    public void write(ByteWriter out) {
        vv.write(out);
        DotCodec codec = DotCodec.within(vv);
        out.varint(dots.length);
        for (Dot dot : dots) {
            codec.write(out, dot);
        }
        out.u8(flags).u8(hasTokens ? 1 : 0).blob(value);
    }

    /** Reads what {@link #write} wrote, and trusts the value. */
    public static PlainDocument read(ByteReader in) {
        VersionVector vv = VersionVector.read(in);
        DotCodec codec = DotCodec.within(vv);
        Dot[] dots = new Dot[in.count(2)];
        for (int i = 0; i < dots.length; i++) {
            dots[i] = codec.read(in);
        }
        return new PlainDocument(vv, dots, in.u8(), in.u8() == 1, in.blob());
    }
}
