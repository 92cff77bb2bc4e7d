package io.ibid.runtime.calls;

import io.ibid.core.value.Value;
import io.ibid.runtime.sync.SetterOrder;
import io.ibid.runtime.watch.Watched;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One call of a client. A request ends with {@link #reply} or {@link #fail}. A watch has events, until it fails or is
 * cancelled. A message that is sent after the end is dropped. Loop only, except for the getters and {@link #emit}.
 */
public interface Call extends Fields {
    /** Returns the name of the client, which stays the same when another engine takes over. */
    String client();

    /** Returns the id, which is unique within the client. A call that is sent again keeps its id. */
    long id();

    void reply(Value result);

    /** Sends the code and message of an {@link IbidException}, and the code {@code internal} for any other failure. */
    void fail(Throwable cause);

    /** Replies with null, or fails if there is a failure. */
    default void end(@Nullable Throwable failure) {
        if (failure == null) {
            reply(Value.NULL);
        } else {
            fail(failure);
        }
    }

    /**
     * Runs an action after the earlier setters, even if this call is cancelled. Later ones do not wait for what it begins.
     * An exception fails the call.
     */
    default void beginInTurn(SetterOrder order, Runnable action) {
        order.whenIdle(() -> {
            try {
                action.run();
            } catch (RuntimeException | Error e) {
                fail(e);
            }
        });
    }

    /** Replies with a value that is computed after the earlier setters. */
    default void replyInTurn(SetterOrder order, Supplier<Value> result) {
        beginInTurn(order, () -> reply(result.get()));
    }

    void emit(Value event);

    /** Emits the description of a state, and then each change of that description, until this watch is cancelled. */
    default <T> void follow(Watched<T> state, Function<T, Value> describe) {
        onCancel(state.watchView(describe, this::emit)::cancel);
    }

    /**
     * Adds an action that runs when the client cancels the call, the client disconnects or the database closes. The
     * action runs at once if that has already happened.
     */
    void onCancel(Runnable action);

    /** Sets the listener that gets the call's failure, even if the call is cancelled. */
    void onFailure(Consumer<Throwable> listener);

    /** Returns the arguments of a statement: the field {@code args}, which is an object or the CBOR of one. */
    default Value.Struct queryArguments() {
        return arguments().get("args") instanceof Value.Binary cbor ? Calls.decode(cbor.bytes()) : struct("args");
    }
}
