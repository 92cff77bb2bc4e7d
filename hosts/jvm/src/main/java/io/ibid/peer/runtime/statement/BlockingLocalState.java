package io.ibid.peer.runtime.statement;

import io.ibid.core.error.IbidException;
import io.ibid.core.store.LocalState;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.thread.InFlight;
import io.ibid.peer.runtime.thread.Loop;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The {@link LocalState} of an open database. Any thread may read. A write blocks until it is durable, so the loop must
 * not write here.
 */
public final class BlockingLocalState {
    private final LocalState state;
    private final Loop loop;
    private final InFlight calls;
    private final Supplier<IbidException> closed;
    private final Runnable refuseNesting;

    public BlockingLocalState(
            LocalState state, Loop loop, InFlight calls, Supplier<IbidException> closed, Runnable refuseNesting) {
        this.state = state;
        this.loop = loop;
        this.calls = calls;
        this.closed = closed;
        this.refuseNesting = refuseNesting;
    }

    /** Returns the value, or null if there is none. */
    public @Nullable Value get(String namespace, String name) {
        return state.get(namespace, name);
    }

    /** Returns a copy of the namespace's entries, by name. */
    public SortedMap<String, Value> list(String namespace) {
        return state.list(namespace);
    }

    public void put(String namespace, String name, Value value) {
        update(new LocalState.Update().put(namespace, name, value));
    }

    public void remove(String namespace, String name) {
        update(new LocalState.Update().remove(namespace, name));
    }

    /**
     * Writes several entries atomically.
     *
     * @throws IbidException {@code validation/invalid} when the state would exceed its limit, {@code store/backend},
     *     {@code store/closed}
     */
    public void update(LocalState.Update update) {
        awaitDurable(done -> state.update(update, done));
    }

    /** Starts a write of the local state on the loop, and waits until it reports null or its failure. */
    public void awaitDurable(Consumer<Consumer<@Nullable Throwable>> write) {
        refuseNesting.run();
        await(write);
    }

    /** As {@link #awaitDurable}, for a write that needs no lock of the store. A transaction may thus call it. */
    public void await(Consumer<Consumer<@Nullable Throwable>> write) {
        calls.enter(closed);
        try {
            loop.<Boolean>call(
                    durable -> write.accept(failure -> {
                        if (failure == null) {
                            durable.complete(true);
                        } else {
                            durable.completeExceptionally(failure);
                        }
                    }),
                    closed);
        } finally {
            calls.exit();
        }
    }
}
