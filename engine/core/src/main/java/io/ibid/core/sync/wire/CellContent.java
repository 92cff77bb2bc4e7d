package io.ibid.core.sync.wire;

import io.ibid.core.crdt.Cell;
import io.ibid.core.crdt.Dot;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the content of a cell in an entry. A counter's epoch takes one byte if it is the cell's own dot, or
 * the <i>expected</i> one, which is {@link Dot#ZERO} outside of a difference. Stateless.
 */
final class CellContent {
    private static final int EPOCH_EXPECTED = 0;
    private static final int EPOCH_OWN = 1;
    private static final int EPOCH_OTHER = 2;

    private CellContent() {}

    static void write(ByteWriter out, DictionaryWriter dictionaries, Cell cell, Dot own, Dot expectedEpoch) {
        switch (cell) {
            case Cell.Register register -> Cbor.write(out, register.value());
            case Cell.Attachment attachment -> Cbor.write(out, attachment.token());
            case Cell.PnCounter counter -> Cbor.write(out, counter.increment());
            case Cell.Counter counter -> {
                if (counter.epoch().equals(expectedEpoch)) {
                    out.u8(EPOCH_EXPECTED);
                } else if (counter.epoch().equals(own)) {
                    out.u8(EPOCH_OWN);
                } else {
                    out.u8(EPOCH_OTHER);
                    dictionaries.dot(out, counter.epoch());
                }
                out.zigzag(counter.base()).zigzag(counter.increment());
            }
            case Cell.MapMarker marker -> {}
            case Cell.Exists exists -> {}
            case Cell.Tomb tomb -> {}
        }
    }

    static Cell read(
            ByteReader in,
            DictionaryReader dictionaries,
            ParseBudget budget,
            @Nullable FieldType type,
            Dot own,
            Dot expectedEpoch) {
        if (type == null) {
            return Cell.EXISTS;
        }
        return switch (type) {
            case REGISTER -> new Cell.Register(Cbor.read(in, budget));
            case ATTACHMENT -> {
                if (Cbor.read(in, budget) instanceof Value.Struct token) {
                    yield new Cell.Attachment(token);
                }
                throw invalidToken();
            }
            case PN_COUNTER -> new Cell.PnCounter(Cbor.read(in, budget));
            case COUNTER -> {
                Dot epoch = switch (in.u8()) {
                    case EPOCH_EXPECTED -> expectedEpoch;
                    case EPOCH_OWN -> own;
                    case EPOCH_OTHER -> dictionaries.dot(in);
                    default -> throw new ProtocolException("CHUNK with a counter of an unknown epoch");
                };
                yield new Cell.Counter(epoch, in.zigzag(), in.zigzag());
            }
            case MAP -> Cell.MAP_MARKER;
        };
    }

    static ProtocolException invalidToken() {
        return new ProtocolException("CHUNK with an attachment token that is not an object");
    }
}
