package io.ibid.runtime.calls;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.live.Difference;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.execution.Result;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Encodes results for clients. Rows travel in parts, each a message of its own, so that a client never has to decode
 * much at once. A part is a byte string in which each row has four bytes of length and then its CBOR. Every message has
 * {@code part}, which counts from 0, and {@code rows}.
 */
public final class Replies {
    static final int PART_BYTES = 128 << 10;

    private Replies() {}

    /** Sends all parts but the last as events, and returns the last. */
    static Value.Struct stream(Call call, List<ResultRow> rows) {
        return split(supplierOf(rows), call::emit);
    }

    /** As {@link #stream(Call, List)}, but keeps only the rows of one part. The supplier ends with null. */
    static Value.Struct stream(Call call, Supplier<@Nullable ResultRow> rows) {
        return split(rows, call::emit);
    }

    private static Supplier<@Nullable ResultRow> supplierOf(List<ResultRow> rows) {
        Iterator<ResultRow> rest = rows.iterator();
        return () -> rest.hasNext() ? rest.next() : null;
    }

    private static Value.Struct split(Supplier<@Nullable ResultRow> rows, Consumer<Value> fullParts) {
        ByteWriter part = new ByteWriter();
        ByteWriter cbor = new ByteWriter();
        int index = 0;
        for (ResultRow row = rows.get(); row != null; row = rows.get()) {
            if (part.size() >= PART_BYTES) {
                fullParts.accept(message(index++, part));
                part.clear();
            }
            row.appendCbor(cbor.clear());
            part.fixed32(cbor.size()).bytes(cbor, 0, cbor.size());
        }
        return message(index, part);
    }

    private static Value.Struct message(int index, ByteWriter rows) {
        return Value.Struct.builder()
                .put("part", Value.of(index))
                .put("rows", new Value.Binary(rows.toByteArray()))
                .build();
    }

    /**
     * Encodes a whole result for {@link #send}. The field {@code ids} has the CBOR of the ids that a mutation wrote.
     */
    static Value.Struct of(Result result) {
        List<Value> earlier = new ArrayList<>();
        Value.Struct reply = split(supplierOf(result.rest()), earlier::add);
        if (result.kind().isMutation()) {
            reply = reply.with("ids", new Value.Binary(Cbor.encode(new Value.Array(result.mutatedIds()))));
        }
        return earlier.isEmpty() ? reply : reply.with("earlier", new Value.Array(earlier));
    }

    /** Encodes the diff of two results. */
    public static Value.Struct of(Difference difference) {
        List<Value> moves = new ArrayList<>();
        for (Difference.Move move : difference.moves()) {
            moves.add(positions(List.of(move.from(), move.to())));
        }
        return Value.Struct.builder()
                .put("insertions", positions(difference.insertions()))
                .put("deletions", positions(difference.deletions()))
                .put("updates", positions(difference.updates()))
                .put("moves", new Value.Array(moves))
                .build();
    }

    private static Value positions(List<Integer> positions) {
        List<Value> values = new ArrayList<>();
        for (int position : positions) {
            values.add(Value.of(position));
        }
        return new Value.Array(values);
    }

    /** Encodes a failure for {@link #send}. */
    public static Value.Struct of(Throwable failure) {
        return Calls.describe(failure);
    }

    /** Returns the commit that must be durable before a reply may be sent. */
    public static long commitOf(Value.Struct reply) {
        return reply.get("commit") instanceof Value.Int commit ? commit.value() : 0;
    }

    static void send(Call call, Value.Struct reply) {
        Throwable failure = failureOf(reply);
        if (failure != null) {
            call.fail(failure);
        } else if (reply.get("earlier") instanceof Value.Array earlier) {
            earlier.elements().forEach(call::emit);
            call.reply(reply.with("earlier", Value.NULL));
        } else {
            call.reply(reply);
        }
    }

    static @Nullable Throwable failureOf(Value.Struct reply) {
        if (!(reply.get("message") instanceof Value.Text message)) {
            return null;
        }
        for (ErrorCode code : ErrorCode.values()) {
            if (reply.get("code").equals(Value.of(code.text()))) {
                return new IbidException(code, message.value());
            }
        }
        return new IllegalStateException(message.value());
    }
}
