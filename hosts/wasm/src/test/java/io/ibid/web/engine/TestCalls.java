package io.ibid.web.engine;

import io.ibid.core.value.Cbor;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.runtime.calls.Calls;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Simulates the pages of one {@link Calls}. */
public final class TestCalls {
    public static final String CLIENT = "page";

    private final TestLoop host;
    private final Map<String, Sent> sent = new HashMap<>();
    private final Calls calls = new Calls((client, id, kind, cbor) ->
            Objects.requireNonNull(sent.get(client + "/" + id)).receive(kind, Cbor.decode(cbor)));
    private long lastId;

    public TestCalls(TestLoop host) {
        this.host = host;
    }

    public Calls calls() {
        return calls;
    }

    /** Posts a call without running the loop. */
    public Sent send(String method, String json) {
        return send(method, (Value.Struct) Json.parse(json));
    }

    public Sent send(String method, Value.Struct arguments) {
        return send(CLIENT, ++lastId, method, arguments);
    }

    public Sent send(String client, long id, String method, Value.Struct arguments) {
        Sent call = new Sent(client, id);
        sent.put(client + "/" + id, call);
        host.loop().execute(() -> calls.start(client, id, method, Cbor.encode(arguments)));
        return call;
    }

    public void disconnect(String client) {
        host.loop().execute(() -> calls.disconnect(client));
        host.settle();
    }

    /** A call, and the messages that it has received. */
    public final class Sent {
        private final String client;
        private final long id;
        private final List<Value> events = new ArrayList<>();
        private @Nullable Value reply;
        private @Nullable Value error;

        private Sent(String client, long id) {
            this.client = client;
            this.id = id;
        }

        private void receive(Calls.Kind kind, Value value) {
            switch (kind) {
                case REPLY -> reply = value;
                case ERROR -> error = value;
                case EVENT -> events.add(value);
            }
        }

        public long id() {
            return id;
        }

        /** Waits for the end of the call. */
        public boolean fails() {
            host.await(this::hasEnded);
            return error != null;
        }

        public boolean hasEnded() {
            return reply != null || error != null;
        }

        /** Runs the loop until the reply is there. */
        public Value reply() {
            host.await(this::hasEnded);
            return Objects.requireNonNull(reply, () -> "the call failed: " + error);
        }

        /** Runs the loop until the call fails, and returns {@code code: message}. */
        public String error() {
            host.await(this::hasEnded);
            Value.Struct failure = (Value.Struct) Objects.requireNonNull(error, () -> "the call succeeded: " + reply);
            return ((Value.Text) failure.get("code")).value() + ": " + ((Value.Text) failure.get("message")).value();
        }

        /** The events so far, once the loop is idle. */
        public List<Value> events() {
            host.settle();
            return List.copyOf(events);
        }

        public void cancel() {
            host.loop().execute(() -> calls.cancel(client, id));
            host.settle();
        }
    }
}
