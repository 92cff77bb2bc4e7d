package io.ibid.legacy;

import io.ibid.core.live.Difference;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.legacy.LegacySelection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A query that a collection's {@code findById} returns. It selects one document, or none. */
public final class DittoPendingIdSpecificOperation {
    private final Engine engine;
    private final LegacySelection selection;

    DittoPendingIdSpecificOperation(Engine engine, LegacySelection selection) {
        this.engine = engine;
        this.selection = selection;
    }

    /** Returns the current document, or null if it does not exist. */
    public @Nullable DittoDocument exec() {
        return Writes.single(engine, selection);
    }

    /** Updates the document in a transaction. Returns the changes, which are empty if the document does not exist. */
    public List<DittoUpdateResult> update(DittoSingleMutableDocumentUpdater changes) {
        return Writes.updateSingle(engine, selection, changes);
    }

    /** Deletes the document on all peers. Returns false if it does not exist. */
    public boolean remove() {
        return !engine.run(selection.delete(), selection.arguments()).ids().isEmpty();
    }

    /** Evicts the document from this device. Returns false if it does not exist. */
    public boolean evict() {
        return !engine.run(selection.evict(), selection.arguments()).ids().isEmpty();
    }

    /** Subscribes to the document, until the subscription is cancelled. */
    public DittoSubscription subscribe() {
        return DittoSubscription.open(engine, selection);
    }

    /**
     * Calls the callback with the document soon after registration, and again after each local or remote change of it.
     */
    public DittoLiveQuery observeLocal(DittoSingleDocumentLiveQueryCallback callback) {
        return live(null, returning(callback));
    }

    /** Like {@link #observeLocal}, but each further call waits for the callback's signal. */
    public DittoLiveQuery observeLocalWithNextSignal(DittoSingleDocumentLiveQueryWithNextSignalCallback callback) {
        return live(null, callback);
    }

    /** Combines {@link #subscribe} and {@link #observeLocal}. Stopping the live query ends both. */
    public DittoLiveQuery observe(DittoSingleDocumentLiveQueryCallback callback) {
        return subscribedAndLive(returning(callback));
    }

    private static DittoSingleDocumentLiveQueryWithNextSignalCallback returning(
            DittoSingleDocumentLiveQueryCallback callback) {
        Objects.requireNonNull(callback, "callback");
        return (document, event, signalNext) -> {
            callback.update(document, event);
            signalNext.signalNext();
        };
    }

    private DittoLiveQuery subscribedAndLive(DittoSingleDocumentLiveQueryWithNextSignalCallback callback) {
        return live(subscribe(), callback);
    }

    private DittoLiveQuery live(
            @Nullable DittoSubscription subscription, DittoSingleDocumentLiveQueryWithNextSignalCallback callback) {
        Objects.requireNonNull(callback, "callback");
        return DittoLiveQuery.start(
                engine,
                selection.select(),
                selection.arguments(),
                new DittoLiveQuery.Names(selection.query(), selection.collection()),
                subscription,
                new Delivery(callback));
    }

    /** Remembers the document of the previous callback. It is called by one thread at a time. */
    private static final class Delivery implements DittoLiveQuery.Receiver {
        private final DittoSingleDocumentLiveQueryWithNextSignalCallback callback;
        private @Nullable DittoDocument previous;

        Delivery(DittoSingleDocumentLiveQueryWithNextSignalCallback callback) {
            this.callback = callback;
        }

        @Override
        public void changed(List<ResultRow> rows, @Nullable Difference difference, DittoSignalNextCallback signalNext)
                throws Exception {
            DittoDocument old = previous;
            DittoDocument document = rows.isEmpty() ? null : new DittoDocument(rows.getFirst());
            previous = document;
            callback.update(
                    document, new DittoSingleDocumentLiveQueryEvent(difference == null, old, document), signalNext);
        }
    }
}
