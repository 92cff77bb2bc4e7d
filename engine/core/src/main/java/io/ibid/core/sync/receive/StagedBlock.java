package io.ibid.core.sync.receive;

import io.ibid.core.crdt.DeltaCodec;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.DotCodec;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.change.IncomingUnit;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.PlainDocument;
import io.ibid.core.store.record.Shape;
import io.ibid.core.store.record.VersionSignature;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The staged entries of one CHUNK, in one array. It starts with tables of the collections, shapes and version vectors,
 * which neighbouring documents mostly share, and the entries refer to them by number. The form is never sent, but
 * {@link StagingSaver} stores it. Confined to one thread.
 */
final class StagedBlock {
    /** Stands in place of a shape's number for an entry that is a delta. */
    private static final int DELTA = 0;

    private static final byte[] UNSIGNED = {};

    private final byte[] bytes;
    private final List<String> collections;
    private final List<Shape> shapes;
    private final List<VersionVector> vectors;
    private final int[] starts;

    StagedBlock(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        this.bytes = bytes;
        this.collections = readList(in, ByteReader::text);
        this.shapes = readList(in, Shape::read);
        this.vectors = readList(in, VersionVector::read);
        this.starts = new int[in.count(1)];
        for (int i = 0; i < starts.length; i++) {
            starts[i] = in.position();
            in.skip(in.count(1));
        }
        in.expectEnd();
    }

    private static <T> List<T> readList(ByteReader in, Function<ByteReader, T> item) {
        int size = in.count(1);
        List<T> items = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            items.add(item.apply(in));
        }
        return items;
    }

    int size() {
        return starts.length;
    }

    IncomingUnit.Staged get(int index) {
        ByteReader in = new ByteReader(bytes, starts[index], index + 1 < size() ? starts[index + 1] : bytes.length);
        in.varint();
        DocumentKey key = new DocumentKey(collections.get((int) in.varint()), DocumentId.read(in, in.count(1)));
        byte[] signature = in.blob();
        return read(key, in).signed(signature.length == 0 ? null : VersionSignature.decode(signature));
    }

    private IncomingUnit.Staged read(DocumentKey key, ByteReader in) {
        int shape = (int) in.varint();
        if (shape == DELTA) {
            PlainDocument plain = PlainDocument.Cells.of(in);
            return plain == null
                    ? new IncomingUnit.Staged(key, DeltaCodec.read(in))
                    : new IncomingUnit.Staged(key, plain);
        }
        VersionVector vv = vectors.get((int) in.varint());
        DotCodec codec = DotCodec.within(vv);
        Dot[] dots = new Dot[in.count(2)];
        for (int i = 0; i < dots.length; i++) {
            dots[i] = codec.read(in);
        }
        return new IncomingUnit.Staged(key, new PlainDocument.Registers(vv, dots, shapes.get(shape - 1), in));
    }

    /** Encodes blocks, and reuses its buffers. Loop only. */
    static final class Encoder {
        private final List<String> collections = new ArrayList<>();
        private final List<Shape> shapes = new ArrayList<>();
        private final List<VersionVector> vectors = new ArrayList<>();
        private final ByteWriter entry = new ByteWriter();
        private final ByteWriter entries = new ByteWriter();

        byte[] encode(List<Message.Entry> all) {
            collections.clear();
            shapes.clear();
            vectors.clear();
            entries.clear().varint(all.size());
            for (Message.Entry next : all) {
                writeEntry(next);
                entries.varint(entry.size()).bytes(entry.from(0));
            }
            ByteWriter tables = entry.clear();
            writeList(tables, collections, ByteWriter::text);
            writeList(tables, shapes, (out, shape) -> shape.write(out));
            writeList(tables, vectors, (out, vector) -> vector.write(out));
            byte[] block = new byte[tables.size() + entries.size()];
            tables.copyTo(block, 0);
            entries.copyTo(block, tables.size());
            if (StoreThreshold.REUSED_RECORD_BUFFER_BYTES.isExceededBy(block.length)) {
                entry.discardBuffer();
                entries.discardBuffer();
                shapes.clear();
                vectors.clear();
            }
            return block;
        }

        private void writeEntry(Message.Entry next) {
            DocumentKey key = next.key();
            PlainDocument plain = next.plain();
            VersionSignature signature = next.signature();
            entry.clear()
                    .varint(numberOf(key.collection(), collections))
                    .blob(key.id().bytes())
                    .blob(signature == null ? UNSIGNED : signature.encode());
            if (plain instanceof PlainDocument.Registers registers) {
                writeRegisters(registers);
            } else if (plain instanceof PlainDocument.Cells cells) {
                entry.varint(DELTA).bytes(cells.bytes());
            } else {
                DeltaCodec.write(entry.varint(DELTA), next.delta());
            }
        }

        private void writeRegisters(PlainDocument.Registers plain) {
            entry.varint(numberOf(plain.shape(), shapes) + 1L).varint(numberOf(plain.vv(), vectors));
            DotCodec codec = DotCodec.within(plain.vv());
            entry.varint(plain.dots().length);
            for (Dot dot : plain.dots()) {
                codec.write(entry, dot);
            }
            entry.bytes(plain.leaves());
        }

        /**
         * Returns the item's number in the table, and adds the item if necessary. Searches only the last few items, so
         * that the cost stays constant even if all items of a CHUNK differ.
         */
        private static <T> int numberOf(T item, List<T> table) {
            for (int i = table.size() - 1; i >= Math.max(0, table.size() - 8); i--) {
                if (table.get(i).equals(item)) {
                    return i;
                }
            }
            table.add(item);
            return table.size() - 1;
        }

        private static <T> void writeList(ByteWriter out, List<T> items, BiConsumer<ByteWriter, T> item) {
            out.varint(items.size());
            items.forEach(next -> item.accept(out, next));
        }
    }
}
