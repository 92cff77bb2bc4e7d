package io.ibid.server.http;

import static io.ibid.server.threshold.ServerThreshold.HTTP_IDS_PIECE_BYTES;

import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * CBOR: the map of {@link JsonFormat} in canonical encoding. Keys are ordered by their encoded bytes, so the head holds
 * {@code error}, and the tail holds the members after the rows. The head can contain lengths because it is built after
 * the rows.
 */
final class CborFormat implements Format {
    private static final int ARRAY = 0x80;
    private static final int MAP = 0xA0;
    /** The tag 55799, which only marks the data as CBOR. */
    private static final byte[] SELF_DESCRIBED = {(byte) 0xD9, (byte) 0xD9, (byte) 0xF7};

    @Override
    public String mediaType() {
        return "application/cbor";
    }

    @Override
    public Value parse(byte[] body, ParseBudget budget) {
        boolean isTagged = Arrays.equals(
                body, 0, Math.min(body.length, SELF_DESCRIBED.length), SELF_DESCRIBED, 0, SELF_DESCRIBED.length);
        return Cbor.decodeAny(isTagged ? Arrays.copyOfRange(body, SELF_DESCRIBED.length, body.length) : body, budget);
    }

    @Override
    public RowEncoder rows() {
        ByteWriter out = new ByteWriter(1024);
        return row -> {
            Cbor.write(out.clear(), row.value());
            return out.toByteArray();
        };
    }

    @Override
    public byte[] head(Summary summary) {
        ByteWriter out = new ByteWriter(64);
        Long commitId = summary.commitId();
        int transactionKeys = commitId == null ? 0 : summary.type() == QueryType.MUTATION ? 2 : 1;
        prefix(out, MAP, 6 + transactionKeys);
        entry(out, "error", error(summary.failure()));
        key(out, "items");
        prefix(out, ARRAY, summary.items());
        return out.toByteArray();
    }

    @Override
    public void tail(Summary summary, Consumer<byte[]> pieces) {
        ByteWriter out = new ByteWriter(128);
        Long commitId = summary.commitId();
        if (commitId != null && summary.type() == QueryType.MUTATION) {
            entry(out, "commitId", Value.of(commitId));
        }
        entry(out, "warnings", warnings(summary.warnings()));
        entry(out, "queryType", Value.of(summary.type().text()));
        if (commitId != null) {
            entry(out, "transactionId", Value.of(commitId));
        }
        key(out, "mutatedDocumentIds");
        prefix(out, ARRAY, summary.mutatedIds().size());
        for (Value id : summary.mutatedIds()) {
            Cbor.write(out, id);
            if (HTTP_IDS_PIECE_BYTES.isReachedBy(out.size())) {
                pieces.accept(out.toByteArray());
                out.clear();
            }
        }
        entry(out, "totalWarningsCount", Value.of(summary.totalWarnings()));
        pieces.accept(out.toByteArray());
    }

    @Override
    public byte[] encode(Value value) {
        return Cbor.encode(value);
    }

    @Override
    public byte[] openList(Value.Struct members, String name, int count) {
        ByteWriter out = new ByteWriter(64);
        prefix(out, MAP, members.size() + 1);
        for (int i = 0; i < members.size(); i++) {
            entry(out, members.name(i), members.value(i));
        }
        key(out, name);
        prefix(out, ARRAY, count);
        return out.toByteArray();
    }

    @Override
    public void closeList(Consumer<byte[]> pieces) {} // the list's header has its length, so no end marker is needed

    private static Value error(@Nullable Failure failure) {
        return failure == null ? Value.Struct.EMPTY : failure.toValue();
    }

    private static Value warnings(List<Warning> warnings) {
        List<Value> elements = new ArrayList<>();
        for (Warning warning : warnings) {
            elements.add(Value.Struct.builder()
                    .put("_id", warning.id() == null ? Value.MISSING : warning.id())
                    .put("description", Value.of(warning.description()))
                    .build());
        }
        return new Value.Array(elements);
    }

    private static void entry(ByteWriter out, String name, Value value) {
        key(out, name);
        Cbor.write(out, value);
    }

    private static void key(ByteWriter out, String name) {
        Cbor.write(out, Value.of(name));
    }

    /** Writes the head of a definite-length array or map. */
    private static void prefix(ByteWriter out, int type, int count) {
        if (count < 24) {
            out.u8(type | count);
        } else if (count < 0x100) {
            out.u8(type | 24).u8(count);
        } else if (count < 0x1_0000) {
            out.u8(type | 25).u8(count >> 8).u8(count & 0xFF);
        } else {
            out.u8(type | 26).fixed32(count);
        }
    }
}
