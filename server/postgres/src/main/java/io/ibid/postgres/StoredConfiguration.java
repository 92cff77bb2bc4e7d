package io.ibid.postgres;

import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.FeedWork;
import io.ibid.core.store.image.FeedDefinition;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.feed.FeedStore;
import io.ibid.postgres.table.Table;
import io.ibid.server.http.Fields;
import java.util.List;
import java.util.Objects;

/** A connector's settings in the definition of its feed, with what it has learned about PostgreSQL. Thread-safe. */
final class StoredConfiguration {
    private static final String SHAPES = "shapes";
    private static final String HAS_LEDGER = "hasLedger";

    private final FeedStore feeds;
    private final int feed;

    StoredConfiguration(FeedStore feeds, int feed) {
        this.feeds = feeds;
        this.feed = feed;
    }

    Fields fields() {
        FeedDefinition stored = feeds.feeds().definitions().get(feed);
        return new Fields(
                Objects.requireNonNull(stored, "the connector is deleted").sink());
    }

    /** Returns the shape that each table had at the last copy or backfill, by collection. */
    Value.Struct shapes() {
        return fields().object(SHAPES);
    }

    void storeShapes(List<Table> tables) throws InterruptedException {
        Value.Struct.Builder shapes = Value.Struct.builder();
        tables.forEach(table -> shapes.put(table.collection(), table.shape()));
        store(SHAPES, shapes.build());
    }

    void extendShape(Table table) throws InterruptedException {
        Value.Struct shapes = shapes();
        store(SHAPES, shapes.with(table.collection(), table.shapeExtending(shapes.get(table.collection()))));
    }

    /** Whether pushes are recorded in the {@link Ledger}. In a restored store, this holds since the backup. */
    boolean hasLedger() {
        return fields().get(HAS_LEDGER).equals(Value.of(true));
    }

    void storeHasLedger(boolean hasLedger) throws InterruptedException {
        if (hasLedger != hasLedger()) {
            store(HAS_LEDGER, Value.of(hasLedger));
        }
    }

    private void store(String name, Value value) throws InterruptedException {
        feeds.write(head -> {
            FeedDefinition stored = head.newest().image().feeds().definitions().get(feed);
            return stored == null
                    ? Change.NOTHING
                    : FeedWork.update(head, feed, stored.withSink(stored.sink().with(name, value)));
        });
    }
}
