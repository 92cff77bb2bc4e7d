package io.ibid.bridge.calls;

import io.ibid.core.env.Offload;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.live.Differ;
import io.ibid.core.live.SharedRun;
import io.ibid.core.query.data.ComputedRow;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Value;
import io.ibid.peer.logging.ChangedValues;
import io.ibid.runtime.Offloaded;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.Fields;
import io.ibid.runtime.calls.Replies;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** The calls that convert and compare values, so that they look alike in all languages. */
final class ValueCalls {
    private ValueCalls() {}

    static void register(Calls calls, Offload offload) {
        calls.register("json.write", request -> request.reply(Value.of(Json.write(decode(request.bytes("cbor"))))));
        calls.register(
                "json.parse", request -> request.reply(new Value.Binary(Cbor.encode(parse(request.text("json"))))));
        calls.register(
                "results.diff", request -> Offloaded.run(offload, () -> diff(request), request::reply, request::fail));
    }

    private static Value decode(byte[] cbor) {
        try {
            return AppCbor.decode(cbor, ParseBudget.unlimited(), "");
        } catch (MalformedException e) {
            throw new IbidException(ErrorCode.INVALID_CBOR, String.valueOf(e.getMessage()), e);
        }
    }

    private static Value parse(String json) {
        try {
            Value value = Json.parse(json);
            ChangedValues.checkNumbers(json.getBytes(StandardCharsets.UTF_8));
            return value;
        } catch (MalformedException e) {
            throw new IbidException(ErrorCode.INVALID_JSON, String.valueOf(e.getMessage()), e);
        }
    }

    private static Value diff(Call request) {
        AbridgedRows before = AbridgedRows.of(request, "before");
        AbridgedRows after = AbridgedRows.of(request, "after");
        if (!before.runLengths().equals(after.runLengths())) {
            throw Fields.invalid("after", "rows that omit the same runs as those of before");
        }
        List<SharedRun> shared = new ArrayList<>();
        for (int i = 0; i < before.runLengths().size(); i++) {
            shared.add(new SharedRun(
                    before.runStarts().get(i),
                    after.runStarts().get(i),
                    before.runLengths().get(i)));
        }
        return Replies.of(Differ.around(shared, before.rows(), after.rows()));
    }

    /** A list of rows, in which a negative length stands for a run of so many rows that the other list has too. */
    private record AbridgedRows(List<ResultRow> rows, List<Integer> runStarts, List<Integer> runLengths) {
        private static final int ROWS_MAX = 1 << 24;

        static AbridgedRows of(Call request, String name) {
            AbridgedRows list = new AbridgedRows(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
            ByteReader in = new ByteReader(request.bytes(name));
            int position = 0;
            while (in.remaining() > 0) {
                int length = in.remaining() < Integer.BYTES ? Integer.MAX_VALUE : in.fixed32();
                if (length < 0) {
                    if (length < position - ROWS_MAX) {
                        throw Fields.invalid(name, "at most " + ROWS_MAX + " rows");
                    }
                    list.runStarts.add(position);
                    list.runLengths.add(-length);
                    position -= length;
                } else if (length <= in.remaining() && decode(in.bytes(length)) instanceof Value.Struct row) {
                    list.rows.add(new ComputedRow(row));
                    position++;
                } else {
                    throw Fields.invalid(name, "rows, each with 4 bytes of length and then the CBOR of an object");
                }
            }
            return list;
        }
    }
}
