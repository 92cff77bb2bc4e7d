package io.ibid.core.store.record;

import io.ibid.core.crdt.CellCodec;
import io.ibid.core.crdt.DeltaCodec;
import io.ibid.core.crdt.DotCodec;
import io.ibid.core.query.data.Row;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.CborReader;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.MapAssembler;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/**
 * A {@link PlainDocument} as the condition of a subscription sees it. A field that is absent, or that is one leaf, is
 * read from the received bytes. Anything else makes the row build the document's record.
 */
final class PlainRow implements Row {
    private final DocumentKey key;
    private final PlainDocument document;
    private @Nullable Row built;

    PlainRow(DocumentKey key, PlainDocument document) {
        this.key = key;
        this.document = document;
    }

    private Row built() {
        if (built == null) {
            built = document.toRecord(key).row();
        }
        return built;
    }

    @Override
    public Value field(Path path) {
        if (path.depth() > StoreThreshold.FIELD_PATH_KEYS.value()) {
            return built().field(path); // it can only lead into a register
        }
        ByteWriter encoded = new ByteWriter();
        CellCodec.writePath(encoded, path);
        byte[] wanted = encoded.toByteArray();
        Value value = document instanceof PlainDocument.Registers registers
                ? find(registers, wanted)
                : find((PlainDocument.Cells) document, wanted);
        return value == null ? built().field(path) : value;
    }

    private static @Nullable Value find(PlainDocument.Registers document, byte[] wanted) {
        ByteReader shape = document.shape().reader();
        int size = shape.count(2);
        byte[] paths = shape.buffer();
        for (int i = 0, at = shape.position(); i < size; i++, at = MapAssembler.pathEnd(paths, at)) {
            if (overlaps(paths, at, wanted)) {
                ByteReader in = document.leaves().copy();
                CborReader values = new CborReader(in, ParseBudget.unlimited());
                for (int earlier = 0; earlier < i; earlier++) {
                    values.discard();
                }
                return paths[at] == wanted[0] ? Cbor.read(in) : null;
            }
        }
        return Value.MISSING;
    }

    private static @Nullable Value find(PlainDocument.Cells document, byte[] wanted) {
        ByteReader in = document.slots();
        byte[] bytes = in.buffer();
        CborReader values = new CborReader(in, ParseBudget.unlimited());
        DotCodec dots = DotCodec.within(document.vv());
        for (int left = in.count(4); left > 0; left--) {
            int at = in.position();
            int valueAt = PlainValue.leafValueAt(bytes, MapAssembler.pathEnd(bytes, at));
            if (bytes[at] > 0 && overlaps(bytes, at, wanted)) {
                if (valueAt < 0 || bytes[at] != wanted[0]) {
                    return null;
                }
                Value value = Cbor.read(in.skip(valueAt - at));
                // Any other variant of the field would come next.
                return left > 1 && overlaps(bytes, in.position(), wanted) ? null : value;
            } else if (valueAt < 0) {
                DeltaCodec.readSlot(in, CellCodec.readKey(in), dots);
            } else {
                in.skip(valueAt - at);
                values.discard();
            }
        }
        return Value.MISSING;
    }

    /** Whether one of two encoded paths begins with the other. */
    private static boolean overlaps(byte[] bytes, int at, byte[] wanted) {
        int length = Math.min(MapAssembler.pathEnd(bytes, at) - at, wanted.length);
        for (int i = 1; i < length; i++) {
            if (bytes[at + i] != wanted[i]) {
                return false;
            }
        }
        return true;
    }

    @Override
    public Value id() {
        return key.id().value();
    }

    @Override
    public DocumentId documentId() {
        return key.id();
    }

    @Override
    public Value.Struct document() {
        return built().document();
    }

    @Override
    public void appendJson(StringBuilder out) {
        built().appendJson(out);
    }

    @Override
    public Value siblings(Path path) {
        return built().siblings(path);
    }

    @Override
    public Value fieldTypes() {
        return built().fieldTypes();
    }

    @Override
    public Value mergeState() {
        return built().mergeState();
    }

    @Override
    public Value conflicts() {
        return built().conflicts();
    }

    @Override
    public int memoryBytes() {
        return built().memoryBytes();
    }
}
