package io.ibid.bridge.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.runtime.calls.Calls;
import io.ibid.testkit.Wait;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Uses a {@link CallHost} as an SDK would, and keeps the messages of each call. */
final class TestClient implements AutoCloseable {
    private final Map<Long, Sent> sent = new ConcurrentHashMap<>();
    private final AtomicLong lastId = new AtomicLong();
    final Connection connection;

    TestClient(Path directory, Value.Struct options) {
        this(directory, options, Connection.Direct::open);
    }

    TestClient(Path directory, Value.Struct options, Connection.Opener opener) {
        Value.Struct all = options.with("callsVersion", Value.of(Calls.VERSION))
                .with("databaseID", Value.of("shop"))
                .with("directory", Value.of(directory.toString()));
        connection = opener.open(
                all,
                (client, id, kind, cbor) -> Objects.requireNonNull(sent.get(id)).receive(kind, Cbor.decodeAny(cbor)));
    }

    CallHost host() {
        return ((Connection.Direct) connection).host();
    }

    /** Decodes rows and ids, and shows other bytes as {@code {"$text": …}}. */
    private static Value readable(String field, Value value) {
        if (value instanceof Value.Binary binary) {
            return switch (field) {
                case "rows" -> rows(new ByteReader(binary.bytes()));
                case "ids" -> Cbor.decodeAny(binary.bytes());
                default ->
                    Value.Struct.EMPTY.with("$text", Value.of(new String(binary.bytes(), StandardCharsets.UTF_8)));
            };
        }
        if (!(value instanceof Value.Struct struct)) {
            return value;
        }
        Value.Struct.Builder decoded = Value.Struct.builder();
        for (int i = 0; i < struct.size(); i++) {
            decoded.put(struct.name(i), readable(struct.name(i), struct.value(i)));
        }
        return decoded.build();
    }

    private static Value rows(ByteReader in) {
        List<Value> rows = new ArrayList<>();
        while (in.remaining() > 0) {
            rows.add(readable("", Cbor.decodeAny(in.bytes(in.fixed32()))));
        }
        return new Value.Array(rows);
    }

    /** Returns whether a value matches a pattern, by the rules in {@code engine/calls/README.md}. */
    static boolean matches(Value value, Value pattern) {
        if (pattern.equals(Value.of("*"))) {
            return !(value instanceof Value.Missing);
        }
        if (pattern instanceof Value.Array wanted) {
            return value instanceof Value.Array found
                    && found.elements().size() == wanted.elements().size()
                    && IntStream.range(0, wanted.elements().size())
                            .allMatch(i -> matches(
                                    found.elements().get(i), wanted.elements().get(i)));
        }
        if (!(pattern instanceof Value.Struct wanted)) {
            return value.equals(pattern);
        }
        if (wanted.get("$contains") instanceof Value.Array parts) {
            return value instanceof Value.Text(String text)
                    && parts.elements().stream().allMatch(part -> text.contains(((Value.Text) part).value()));
        }
        return value instanceof Value.Struct found
                && IntStream.range(0, wanted.size()).allMatch(i -> matches(found.get(wanted.name(i)), wanted.value(i)));
    }

    /** Sends a call whose arguments are JSON with single quotes for double ones, and backticks for single ones. */
    Sent send(String method, String arguments) {
        return send("a", method, json(arguments));
    }

    static Value json(String text) {
        return Json.parse(text.replace('\'', '"').replace('`', '\''));
    }

    Sent send(String client, String method, Value arguments) {
        return send(client, method, arguments, message -> {});
    }

    /** @param listener receives each message with its bytes as they are, and must not block */
    Sent send(String client, String method, Value arguments, Consumer<Value> listener) {
        Sent call = new Sent(client, lastId.incrementAndGet(), listener);
        sent.put(call.id, call);
        connection.call(client, call.id, method, Cbor.encode(arguments));
        return call;
    }

    @Override
    public void close() {
        connection.close();
    }

    /** A call, and the messages that it has received. */
    final class Sent {
        private record End(Calls.Kind kind, Value value) {}

        final String client;
        final long id;
        private final List<Value> events = new CopyOnWriteArrayList<>();
        private final Consumer<Value> listener;
        private int eventsSeen;
        private volatile @Nullable End end;

        private Sent(String client, long id, Consumer<Value> listener) {
            this.listener = listener;
            this.client = client;
            this.id = id;
        }

        private void receive(Calls.Kind kind, Value message) {
            listener.accept(message);
            Value value = readable("", message);
            if (kind == Calls.Kind.EVENT) {
                events.add(value);
            } else {
                end = new End(kind, value);
            }
        }

        boolean hasEnded() {
            return end != null;
        }

        Value reply() {
            return awaitEnd(Calls.Kind.REPLY);
        }

        Value.Struct error() {
            return (Value.Struct) awaitEnd(Calls.Kind.ERROR);
        }

        private Value awaitEnd(Calls.Kind kind) {
            Wait.until("the call has ended", this::hasEnded);
            End found = Objects.requireNonNull(end);
            assertThat(found.kind()).as(() -> Json.write(found.value())).isEqualTo(kind);
            return found.value();
        }

        /** Waits for the next event that matches, and skips the others. */
        Value event(Value pattern) {
            while (true) {
                Wait.until("an event like " + Json.write(pattern), () -> hasEnded() || events.size() > eventsSeen);
                assertThat(events).as("the call has ended: %s", end).hasSizeGreaterThan(eventsSeen);
                Value next = events.get(eventsSeen++);
                if (matches(next, pattern)) {
                    return next;
                }
            }
        }

        Value event(String pattern) {
            return event(json(pattern));
        }

        void cancel() {
            connection.cancel(client, id);
        }
    }
}
