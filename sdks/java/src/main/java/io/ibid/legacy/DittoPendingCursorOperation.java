package io.ibid.legacy;

import io.ibid.core.env.Logs;
import io.ibid.core.live.Difference;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.legacy.LegacySelection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A query that a collection's {@code find} returns. {@link #sort}, {@link #limit} and {@link #offset} modify this
 * operation and return it, and all other methods run it. Without a sort, documents are ordered by id. Use it on one
 * thread until it runs.
 */
public final class DittoPendingCursorOperation {
    private static final Logger LOG = Logs.of("io.ibid.legacy");

    private final Engine engine;
    private LegacySelection selection;

    DittoPendingCursorOperation(Engine engine, LegacySelection selection) {
        this.engine = engine;
        this.selection = selection;
    }

    LegacySelection selection() {
        return selection;
    }

    /** Sorts by a path, such as {@code owner.name}. A later sort breaks the ties of this one. */
    public DittoPendingCursorOperation sort(String path, DittoSortDirection direction) {
        Objects.requireNonNull(direction, "direction");
        selection = engine.translated(() -> selection.sorted(path, direction == DittoSortDirection.Descending));
        return this;
    }

    /** Limits the number of documents. A negative limit means all. */
    public DittoPendingCursorOperation limit(int limit) {
        selection = selection.limited(limit);
        return this;
    }

    /** Skips this many documents. */
    public DittoPendingCursorOperation offset(int offset) {
        selection = selection.offset(offset);
        return this;
    }

    /** Returns the documents that currently match. */
    public List<DittoDocument> exec() {
        return DittoDocument.listOf(
                engine.run(selection.select(), selection.arguments()).rows());
    }

    /**
     * Updates the matching documents in one transaction. Returns the changes of each document, which are empty for an
     * unchanged one.
     */
    public Map<DittoDocumentId, List<DittoUpdateResult>> update(DittoMutableDocumentsUpdater changes) {
        return Writes.update(engine, selection, documents -> Thrown.call(() -> changes.update(documents)));
    }

    /** Deletes the matching documents on all peers, and returns their ids. */
    public List<DittoDocumentId> remove() {
        return Writes.ids(engine.run(selection.delete(), selection.arguments()));
    }

    /**
     * Evicts the matching documents from this device, and returns their ids. They come back while a subscription
     * selects them, so cancel that first.
     */
    public List<DittoDocumentId> evict() {
        return Writes.ids(engine.run(selection.evict(), selection.arguments()));
    }

    /**
     * Subscribes to the matching documents of other peers, until the subscription is cancelled. Sort, limit and offset
     * are ignored.
     */
    public DittoSubscription subscribe() {
        String warning = selection.subscriptionWarning();
        if (warning != null) {
            LOG.warn(warning);
        }
        return DittoSubscription.open(engine, selection);
    }

    /**
     * Calls the callback with the matching documents soon after registration, and again after each local or remote
     * change of them.
     */
    public DittoLiveQuery observeLocal(DittoLiveQueryCallback callback) {
        return live(null, returning(callback));
    }

    /** Like {@link #observeLocal}, but each further call waits for the callback's signal. */
    public DittoLiveQuery observeLocalWithNextSignal(DittoLiveQueryWithNextSignalCallback callback) {
        return live(null, callback);
    }

    /** Combines {@link #subscribe} and {@link #observeLocal}. Stopping the live query ends both. */
    public DittoLiveQuery observe(DittoLiveQueryCallback callback) {
        return subscribedAndLive(returning(callback));
    }

    /** Combines {@link #subscribe} and {@link #observeLocalWithNextSignal}. Stopping the live query ends both. */
    public DittoLiveQuery observeWithNextSignal(DittoLiveQueryWithNextSignalCallback callback) {
        return subscribedAndLive(Objects.requireNonNull(callback, "callback"));
    }

    private static DittoLiveQueryWithNextSignalCallback returning(DittoLiveQueryCallback callback) {
        Objects.requireNonNull(callback, "callback");
        return (documents, event, signalNext) -> {
            callback.update(documents, event);
            signalNext.signalNext();
        };
    }

    private DittoLiveQuery subscribedAndLive(DittoLiveQueryWithNextSignalCallback callback) {
        return live(subscribe(), callback);
    }

    private DittoLiveQuery live(
            @Nullable DittoSubscription subscription, DittoLiveQueryWithNextSignalCallback callback) {
        Objects.requireNonNull(callback, "callback");
        return DittoLiveQuery.start(
                engine,
                selection.select(),
                selection.arguments(),
                new DittoLiveQuery.Names(selection.query(), selection.collection()),
                subscription,
                new Delivery(callback));
    }

    /** Remembers the documents of the previous callback. It is called by one thread at a time. */
    private static final class Delivery implements DittoLiveQuery.Receiver {
        private final DittoLiveQueryWithNextSignalCallback callback;
        private List<DittoDocument> previous = List.of();

        Delivery(DittoLiveQueryWithNextSignalCallback callback) {
            this.callback = callback;
        }

        @Override
        public void changed(List<ResultRow> rows, @Nullable Difference difference, DittoSignalNextCallback signalNext)
                throws Exception {
            List<DittoDocument> old = previous;
            List<DittoDocument> documents = DittoDocument.listOf(rows);
            previous = documents;
            DittoLiveQueryEvent event = difference == null
                    ? DittoLiveQueryEvent.Initial.EVENT
                    : new DittoLiveQueryEvent.Update(old, difference);
            callback.update(documents, event, signalNext);
        }
    }
}
