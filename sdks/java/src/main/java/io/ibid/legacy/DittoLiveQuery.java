package io.ibid.legacy;

import io.ibid.core.live.Differ;
import io.ibid.core.live.Difference;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.value.Value;
import io.ibid.runtime.observer.Observer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A running live query. It runs until it is stopped or the database is closed, even if the application keeps no
 * reference to it.
 */
public final class DittoLiveQuery implements AutoCloseable {
    private final Engine engine;
    private final String query;
    private final String collectionName;
    private final @Nullable DittoSubscription subscription;
    private @Nullable Observer observer;
    private boolean stopped;

    private DittoLiveQuery(
            Engine engine, String query, String collectionName, @Nullable DittoSubscription subscription) {
        this.engine = engine;
        this.query = query;
        this.collectionName = collectionName;
        this.subscription = subscription;
    }

    /** Receives the first result, and each later one that differs from its predecessor. */
    interface Receiver {
        /** @param difference the change from the previous result; null in the first call */
        void changed(List<ResultRow> rows, @Nullable Difference difference, DittoSignalNextCallback signalNext)
                throws Exception;
    }

    /** @param subscription is cancelled when the live query stops; null for none */
    static DittoLiveQuery start(
            Engine engine,
            String statement,
            Value.Struct arguments,
            DittoLiveQuery.Names names,
            @Nullable DittoSubscription subscription,
            Receiver receiver) {
        DittoLiveQuery live = new DittoLiveQuery(engine, names.query(), names.collection(), subscription);
        live.observe(statement, arguments, receiver);
        return live;
    }

    /** The condition and the collection that the live query's getters return. */
    record Names(String query, String collection) {}

    private synchronized void observe(String statement, Value.Struct arguments, Receiver receiver) {
        Differ differ = new Differ();
        boolean[] begun = new boolean[1]; // the calls come one at a time, each after the one before
        observer = engine.observe(statement, arguments, (result, next) -> {
            List<ResultRow> rows = result.rest();
            Difference difference = differ.difference(rows);
            if (!begun[0]) {
                begun[0] = true;
                receiver.changed(rows, null, next::run);
            } else if (difference.equals(Difference.NONE)) {
                next.run();
            } else {
                receiver.changed(rows, difference, next::run);
            }
        });
        engine.opened(this);
    }

    /** Returns the condition as it was given; empty if there is none. */
    public String getQuery() {
        return query;
    }

    /** Returns the name of the observed collection. */
    public String getCollectionName() {
        return collectionName;
    }

    /** Returns whether this live query or its database was closed. */
    public synchronized boolean isStopped() {
        return stopped;
    }

    /**
     * Stops the live query. No callback begins after this returns, but one that has begun may still be running.
     * Idempotent.
     */
    public void stop() {
        synchronized (this) {
            if (stopped) {
                return;
            }
            stopped = true;
            if (observer != null) {
                observer.close();
            }
        }
        engine.closed(this);
        if (subscription != null) {
            subscription.cancel();
        }
    }

    /** The same as {@link #stop()}. */
    @Override
    public void close() {
        stop();
    }
}
