package io.ibid.runtime.calls;

import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Value;
import io.ibid.runtime.logging.Excerpt;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;

/** Routes the calls of clients to their handlers, and tracks the calls that have not ended. Loop only. */
public final class Calls {
    /**
     * The version of the calls. It changes when an existing call changes, and not when a call or an optional field is
     * added.
     */
    public static final int VERSION = 1;

    /** Bounds the calls that have not ended. A page keeps at most 250,000. */
    private static final int OPEN_CALLS_MAX = 1_000_000;

    /**
     * The most memory that the decoded arguments of one call may take. It is a quarter of the heap that the Wasm plans
     * with.
     */
    private static final long PARSED_BYTES_MAX = 256 << 20;

    private static final Logger LOG = Logs.of(Calls.class);

    /** The kind of a message to a client. Other languages see the ordinal. */
    public enum Kind {
        REPLY,
        ERROR,
        EVENT
    }

    /** Carries messages to clients. It must not block, and on a host with threads any thread may call it. */
    public interface Outbox {
        /** @param ticket the call's id, unless it was started with another ticket */
        void post(String client, long ticket, Kind kind, byte[] cbor);
    }

    private record Key(String client, long id) {}

    private final Outbox outbox;
    private final Map<String, Consumer<Call>> handlers = new LinkedHashMap<>();
    private final Map<Key, OpenCall> open = new LinkedHashMap<>();
    private final List<Consumer<String>> disconnectListeners = new ArrayList<>();
    private Runnable beforeEach = () -> {};

    public Calls(Outbox outbox) {
        this.outbox = outbox;
    }

    /** Sets the handler of a call. An exception of the handler fails the call. */
    public void register(String method, Consumer<Call> handler) {
        if (handlers.put(method, handler) != null) {
            throw new AssertionError("two handlers for " + method);
        }
    }

    /** Returns the names of the registered calls. */
    public SortedSet<String> names() {
        return new TreeSet<>(handlers.keySet());
    }

    /** Wraps the handler of a call. The interceptor either answers the call itself, or runs its second argument. */
    public void intercept(String method, BiConsumer<Call, Runnable> interceptor) {
        Consumer<Call> handler = Objects.requireNonNull(handlers.get(method), method);
        handlers.put(method, call -> interceptor.accept(call, () -> handler.accept(call)));
    }

    /** Sets the action that runs before the handler of every call. */
    void beforeEach(Runnable action) {
        beforeEach = action;
    }

    /** Adds a listener that receives each client that has disconnected, after its calls were cancelled. */
    public void onDisconnect(Consumer<String> listener) {
        disconnectListeners.add(listener);
    }

    /** Starts a call, unless it is running already. */
    public void start(String client, long id, String method, byte[] arguments) {
        start(client, id, id, method, () -> decode(arguments));
    }

    /**
     * Starts a call whose arguments the host decodes. An exception of the supplier fails the call.
     *
     * @param ticket addresses the call's messages. A host that lets a client use an id again gives each call another
     *     ticket, because a thread may still post an event of a call that has just ended
     */
    public void start(String client, long id, long ticket, String method, Supplier<Value.Struct> arguments) {
        OpenCall call = new OpenCall(new Key(client, id), ticket);
        if (open.putIfAbsent(call.key, call) != null) {
            return;
        }
        try {
            Consumer<Call> handler = handlers.get(method);
            if (handler == null) {
                throw new IbidException(
                        ErrorCode.SDK_UNSUPPORTED, "This database does not have the call " + Excerpt.of(method));
            }
            if (open.size() > OPEN_CALLS_MAX) {
                throw new IbidException(
                        ErrorCode.VALIDATION,
                        "More than " + OPEN_CALLS_MAX + " calls are in flight; wait for replies, or cancel watches");
            }
            call.arguments = arguments.get();
            beforeEach.run();
            handler.accept(call);
        } catch (RuntimeException | Error e) {
            call.fail(e);
        }
    }

    /** Decodes the arguments that a client has encoded. */
    public static Value.Struct decode(byte[] arguments) {
        try {
            Value decoded = Cbor.decodeAny(arguments, ParseBudget.upTo("one call", PARSED_BYTES_MAX));
            if (decoded instanceof Value.Struct struct) {
                return struct;
            }
            if (decoded instanceof Value.Null) {
                return Value.Struct.EMPTY;
            }
            throw new IbidException(ErrorCode.VALIDATION, "Invalid arguments: they must be an object");
        } catch (MalformedException e) {
            throw new IbidException(ErrorCode.VALIDATION, "Invalid arguments: " + e.getMessage(), e);
        }
    }

    public void cancel(String client, long id) {
        OpenCall call = open.get(new Key(client, id));
        if (call != null) {
            call.cancel();
        }
    }

    /** Cancels the calls of a client. The client may come back and send them again, as a frozen tab does. */
    public void disconnect(String client) {
        disconnect(client, id -> false);
    }

    /** As {@link #disconnect(String)}, but the calls whose ids match {@code isSpared} continue and get responses. */
    public void disconnect(String client, Predicate<Long> isSpared) {
        for (OpenCall call : List.copyOf(open.values())) {
            if (call.client().equals(client) && !isSpared.test(call.id())) {
                call.cancel();
            }
        }
        disconnectListeners.forEach(listener -> listener.accept(client));
    }

    /** Cancels all calls without a message. */
    public void cancelAll() {
        List.copyOf(open.values()).forEach(OpenCall::cancel);
    }

    /** Returns a failure as clients receive it: {@code {code, message}}. */
    public static Value.Struct describe(Throwable cause) {
        if (cause instanceof IbidException known) {
            return error(known.code().text(), String.valueOf(known.getMessage()));
        }
        LOG.error("A call failed unexpectedly", cause);
        return error("internal", cause.toString());
    }

    private static Value.Struct error(String code, String message) {
        return Value.Struct.builder()
                .put("code", Value.of(code))
                .put("message", Value.of(message))
                .build();
    }

    private enum Phase {
        OPEN,
        ANSWERED,
        CANCELLED
    }

    private final class OpenCall implements Call {
        private final Key key;
        private final long ticket;
        private final List<Runnable> cancelActions = new ArrayList<>(0);
        private Value.Struct arguments = Value.Struct.EMPTY;
        private Consumer<Throwable> onFailure = cause -> {};
        private volatile Phase phase = Phase.OPEN;

        OpenCall(Key key, long ticket) {
            this.key = key;
            this.ticket = ticket;
        }

        @Override
        public String client() {
            return key.client();
        }

        @Override
        public long id() {
            return key.id();
        }

        @Override
        public Value.Struct arguments() {
            return arguments;
        }

        @Override
        public void reply(Value result) {
            send(Kind.REPLY, result);
        }

        @Override
        public void fail(Throwable cause) {
            try {
                if (phase != Phase.ANSWERED) {
                    onFailure.accept(cause);
                }
            } finally {
                send(Kind.ERROR, describe(cause));
            }
        }

        @Override
        public void onFailure(Consumer<Throwable> listener) {
            onFailure = listener;
        }

        @Override
        public void emit(Value event) {
            send(Kind.EVENT, event);
        }

        private void send(Kind kind, Value value) {
            if (phase != Phase.OPEN) {
                return;
            }
            byte[] cbor = Cbor.encode(value);
            if (kind != Kind.EVENT) {
                phase = Phase.ANSWERED;
                open.remove(key);
            }
            outbox.post(key.client(), ticket, kind, cbor);
        }

        @Override
        public void onCancel(Runnable action) {
            if (phase == Phase.CANCELLED) {
                action.run();
            } else {
                cancelActions.add(action);
            }
        }

        void cancel() {
            if (phase == Phase.OPEN) {
                phase = Phase.CANCELLED;
                open.remove(key);
                cancelActions.forEach(Runnable::run);
            }
        }
    }
}
