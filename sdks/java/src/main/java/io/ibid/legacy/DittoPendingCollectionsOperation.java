package io.ibid.legacy;

import io.ibid.core.live.Difference;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A query for the collections that have documents in the local store, sorted by name. Use it on one thread until it
 * runs.
 */
public final class DittoPendingCollectionsOperation {
    private final Engine engine;
    private DittoSortDirection direction = DittoSortDirection.Ascending;
    private int limit = -1;
    private int offset;

    DittoPendingCollectionsOperation(Engine engine) {
        this.engine = engine;
    }

    /** Sets the direction in which the names are sorted. */
    public DittoPendingCollectionsOperation sort(DittoSortDirection names) {
        direction = Objects.requireNonNull(names, "direction");
        return this;
    }

    /** Limits the number of collections. A negative limit means all. */
    public DittoPendingCollectionsOperation limit(int most) {
        limit = most;
        return this;
    }

    /** Skips this many collections. */
    public DittoPendingCollectionsOperation offset(int leftOut) {
        offset = leftOut;
        return this;
    }

    private String statement() {
        return "SELECT name AS _id FROM system:collections ORDER BY name"
                + (direction == DittoSortDirection.Descending ? " DESC" : "")
                + (limit < 0 ? "" : " LIMIT " + limit)
                + (offset <= 0 ? "" : " OFFSET " + offset);
    }

    /** Returns the current collections. */
    public List<DittoCollection> exec() {
        return collections(engine.run(statement(), Value.Struct.EMPTY).rows());
    }

    private List<DittoCollection> collections(List<ResultRow> rows) {
        return rows.stream()
                .map(row -> new DittoCollection(
                        engine, DittoDocumentId.of(row.value()).toString()))
                .toList();
    }

    /** Calls the callback with the collections soon after registration, and again whenever the list changes. */
    public DittoLiveQuery observeLocal(DittoCollectionsCallback callback) {
        Objects.requireNonNull(callback, "callback");
        return observeLocalWithNextSignal((event, signalNext) -> {
            callback.update(event);
            signalNext.signalNext();
        });
    }

    /** Like {@link #observeLocal}, but each further call waits for the callback's signal. */
    public DittoLiveQuery observeLocalWithNextSignal(DittoCollectionsWithNextSignalCallback callback) {
        Objects.requireNonNull(callback, "callback");
        return DittoLiveQuery.start(
                engine,
                statement(),
                Value.Struct.EMPTY,
                new DittoLiveQuery.Names("", "system:collections"),
                null,
                new Delivery(callback));
    }

    /** Remembers the collections of the previous callback. It is called by one thread at a time. */
    private final class Delivery implements DittoLiveQuery.Receiver {
        private final DittoCollectionsWithNextSignalCallback callback;
        private List<DittoCollection> previous = List.of();

        Delivery(DittoCollectionsWithNextSignalCallback callback) {
            this.callback = callback;
        }

        @Override
        public void changed(List<ResultRow> rows, @Nullable Difference difference, DittoSignalNextCallback signalNext)
                throws Exception {
            List<DittoCollection> old = previous;
            previous = collections(rows);
            Difference since = difference == null ? Difference.NONE : difference;
            callback.update(
                    new DittoCollectionsEvent(
                            difference == null,
                            previous,
                            old,
                            since.insertions(),
                            since.deletions(),
                            since.updates(),
                            DittoLiveQueryEvent.Update.moves(since)),
                    signalNext);
        }
    }
}
