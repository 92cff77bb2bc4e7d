package io.ibid.web.tabs;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import io.ibid.web.TestEngine;
import io.ibid.web.disk.ModelFiles;
import io.ibid.web.engine.TestCalls.Sent;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** The pages of one database, whose leader a test can replace. */
final class Tabs {
    private record Request(String client, String method, Value.Struct arguments) {}

    private final List<Request> requests = new ArrayList<>();
    private final Value.Struct options;
    ModelFiles files = new ModelFiles();
    TestEngine leader;

    Tabs() {
        this(Value.Struct.EMPTY);
    }

    Tabs(Value.Struct systemParameters) {
        options = Value.Struct.EMPTY.with("databaseID", Value.of("shop")).with("systemParameters", systemParameters);
        leader = new TestEngine(options, files);
    }

    static Value.Struct query(String text) {
        return Value.Struct.EMPTY.with("query", Value.of(text));
    }

    static Value field(Value struct, String name) {
        return ((Value.Struct) struct).get(name);
    }

    static List<Value> rows(Value message) {
        List<Value> rows = new ArrayList<>();
        ByteReader in = new ByteReader(((Value.Binary) field(message, "rows")).bytes());
        while (in.remaining() > 0) {
            rows.add(Cbor.decode(in.bytes(in.fixed32())));
        }
        return rows;
    }

    /** The field {@code n} of the only row. */
    static long n(Sent call) {
        assertThat(rows(call.reply())).hasSize(1);
        return ((Value.Int) field(rows(call.reply()).getFirst(), "n")).value();
    }

    Sent send(String client, String method, Value.Struct arguments) {
        Value.Struct stamped =
                arguments.indexOf("sentAt") < 0 ? arguments.with("sentAt", Value.of(requests.size())) : arguments;
        requests.add(new Request(client, method, stamped));
        return leader.page.send(client, requests.size(), method, stamped);
    }

    Sent resend(Sent call) {
        Request request = requests.get((int) call.id() - 1);
        return leader.page.send(
                request.client(),
                call.id(),
                request.method(),
                request.arguments().with("isRetry", Value.TRUE));
    }

    Sent execute(String text) {
        return execute("a", text);
    }

    Sent execute(String client, String text) {
        return send(client, "store.execute", query(text));
    }

    void cutPower(long seed) {
        files = files.afterPowerCut(new Random(seed));
        leader = new TestEngine(options, files);
    }
}
