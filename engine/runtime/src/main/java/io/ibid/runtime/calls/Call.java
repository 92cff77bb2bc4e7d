package io.ibid.runtime.calls;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;

/**
 * One call of a page. A request ends with {@link #reply} or {@link #fail}. A watch has events, until it fails or is
 * cancelled. Whatever is sent after the end is dropped.
 */
public interface Call {
    /** Names the page's connection. It stays the same when the leader changes. */
    String client();

    /** Unique within the client. A call that is sent again to a new leader keeps its id. */
    long id();

    Value.Struct arguments();

    void reply(Value result);

    /**
     * The page gets the code and message of an {@link IbidException}, and the code {@code internal} for anything else.
     */
    void fail(Throwable cause);

    /** Sends an event. Unlike the other methods, any thread may call it. */
    void emit(Value event);

    /**
     * Adds an action for when the page cancels the call, its client disconnects or the database closes. Runs it at once
     * if that has happened.
     */
    void onCancel(Runnable action);

    /** A required argument. */
    default String text(String name) {
        if (arguments().get(name) instanceof Value.Text text) {
            return text.value();
        }
        throw invalid(name, "a string");
    }

    /** A required argument. */
    default long integer(String name) {
        if (arguments().get(name) instanceof Value.Int number) {
            return number.value();
        }
        throw invalid(name, "an integer");
    }

    /** A required argument. */
    default byte[] bytes(String name) {
        if (arguments().get(name) instanceof Value.Binary binary) {
            return binary.bytes();
        }
        throw invalid(name, "a Uint8Array");
    }

    /** False if the argument is absent. */
    default boolean flag(String name) {
        return Value.TRUE.equals(arguments().get(name));
    }

    /** Empty if the argument is absent or null. */
    default Value.Struct struct(String name) {
        return switch (arguments().get(name)) {
            case Value.Struct struct -> struct;
            case Value.Missing absent -> Value.Struct.EMPTY;
            case Value.Null absent -> Value.Struct.EMPTY;
            default -> throw invalid(name, "an object");
        };
    }

    /** Returns the arguments of a statement: the field {@code args}, which is an object or the CBOR of one. */
    default Value.Struct queryArguments() {
        return arguments().get("args") instanceof Value.Binary cbor ? Calls.decode(cbor.bytes()) : struct("args");
    }

    private static IbidException invalid(String name, String expected) {
        return new IbidException(ErrorCode.VALIDATION, "`" + name + "` must be " + expected);
    }
}
