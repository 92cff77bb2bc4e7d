package io.ibid.legacy;

import io.ibid.core.query.legacy.LegacySelection;
import io.ibid.runtime.sync.Subscription;

/**
 * A subscription to documents of other peers. It is active until it is cancelled or the database is closed, even if the
 * application keeps no reference to it.
 */
public final class DittoSubscription implements AutoCloseable {
    private final Engine engine;
    private final LegacySelection selection;
    private final Subscription subscription;

    private DittoSubscription(Engine engine, LegacySelection selection, Subscription subscription) {
        this.engine = engine;
        this.selection = selection;
        this.subscription = subscription;
    }

    static DittoSubscription open(Engine engine, LegacySelection selection) {
        DittoSubscription open = new DittoSubscription(
                engine, selection, engine.subscribe(selection.subscription(), selection.arguments()));
        engine.opened(open);
        return open;
    }

    /** Returns the condition as it was given; empty if there is none. */
    public String getQuery() {
        return selection.query();
    }

    /** Returns the name of the subscribed collection. */
    public String getCollectionName() {
        return selection.collection();
    }

    /** Returns whether this subscription or its database was closed. */
    public boolean isCancelled() {
        return subscription.isClosed();
    }

    /** Cancels the subscription. Documents already received are kept. Idempotent. */
    public void cancel() {
        subscription.close();
        engine.closed(this);
    }

    /** The same as {@link #cancel()}. */
    @Override
    public void close() {
        cancel();
    }
}
