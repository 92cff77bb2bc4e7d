package io.ibid;

import io.ibid.core.error.IbidException;
import io.ibid.core.live.Differ;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.sdk.PlainValues;
import io.ibid.runtime.observer.Observer;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The observers of one store. It adapts each kind of listener to the engine's single kind. Thread-safe. */
final class StoreObservers {
    private final OpenDatabase database;
    private final Set<DittoStoreObserver> active = ConcurrentHashMap.newKeySet();
    private final Set<ResultStream> subscriptions = ConcurrentHashMap.newKeySet();

    StoreObservers(OpenDatabase database) {
        this.database = database;
    }

    DittoStoreObserver add(String query, @Nullable Map<String, ?> arguments, DittoChangeListener listener)
            throws DittoException {
        Objects.requireNonNull(listener, "listener");
        return register(query, arguments, (execution, next) -> {
            listener.onChange(DittoQueryResult.of(execution));
            next.run();
        });
    }

    DittoStoreObserver addWithSignal(
            String query, @Nullable Map<String, ?> arguments, DittoChangeListenerWithNextSignal listener)
            throws DittoException {
        Objects.requireNonNull(listener, "listener");
        return register(query, arguments, (execution, next) -> listener.onChange(DittoQueryResult.of(execution), next));
    }

    DittoStoreObserver addWithFailures(
            String query,
            @Nullable Map<String, ?> arguments,
            DittoChangeListenerWithNextSignal listener,
            Consumer<Throwable> onFailure)
            throws DittoException {
        Objects.requireNonNull(listener, "listener");
        Objects.requireNonNull(onFailure, "onFailure");
        return register(query, arguments, new Observer.Listener() {
            @Override
            public void changed(Execution result, Runnable next) throws Exception {
                listener.onChange(DittoQueryResult.of(result), next);
            }

            @Override
            public void failed(String statement, Throwable failure) {
                onFailure.accept(failure instanceof IbidException known ? DittoException.of(known) : failure);
            }
        });
    }

    DittoStoreObserver addWithDiff(
            String query, @Nullable Map<String, ?> arguments, DittoChangeListenerWithDiff listener)
            throws DittoException {
        Objects.requireNonNull(listener, "listener");
        // One listener interface extends the other to resolve lambdas, so a listener with a signal may arrive here
        // under its supertype.
        if (listener instanceof DittoChangeListenerWithNextSignal signalled) {
            return addWithSignal(query, arguments, signalled);
        }
        Differ differ = new Differ();
        return register(query, arguments, (execution, next) -> {
            List<ResultRow> rows = execution.rest();
            listener.onChange(DittoQueryResult.of(execution, rows), new DittoDiff(differ.difference(rows)));
            next.run();
        });
    }

    DittoStoreObserver addWithDiffAndSignal(
            String query, @Nullable Map<String, ?> arguments, DittoChangeListenerWithDiffAndNextSignal listener)
            throws DittoException {
        Objects.requireNonNull(listener, "listener");
        Differ differ = new Differ();
        return register(query, arguments, (execution, next) -> {
            List<ResultRow> rows = execution.rest();
            listener.onChange(DittoQueryResult.of(execution, rows), new DittoDiff(differ.difference(rows)), next);
        });
    }

    <R> Flow.Publisher<R> publisher(
            String query, @Nullable Map<String, ?> arguments, DittoQueryResultHandler<R> transform) {
        Objects.requireNonNull(query, "query");
        Objects.requireNonNull(transform, "transform");
        return ResultPublisher.of(this, query, arguments, transform);
    }

    /** A subscription to a publisher, under a type that loads without {@link Flow}. */
    interface ResultStream {
        void complete();
    }

    void opened(ResultStream subscription) {
        subscriptions.add(subscription);
    }

    void closed(ResultStream subscription) {
        subscriptions.remove(subscription);
    }

    DittoStoreObserver register(String query, @Nullable Map<String, ?> arguments, Observer.Listener listener)
            throws DittoException {
        Objects.requireNonNull(query, "query");
        try {
            Value.Struct values = PlainValues.arguments(arguments);
            DittoStoreObserver observer = new DittoStoreObserver(
                    query,
                    arguments == null ? null : values,
                    database.observe(query, values, ExecuteOptions.STANDARD, listener),
                    active::remove);
            active.add(observer);
            return observer;
        } catch (IbidException e) {
            throw DittoException.of(e);
        }
    }

    /** Returns an unmodifiable view of the active observers. */
    Set<DittoStoreObserver> active() {
        return Collections.unmodifiableSet(active);
    }

    void close() {
        active.forEach(DittoStoreObserver::cancel);
        subscriptions.forEach(ResultStream::complete);
    }
}
