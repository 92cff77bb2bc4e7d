package io.ibid.postgres.store;

import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.FeedWork;
import io.ibid.core.store.image.FeedDefinition;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.feed.FeedStore;
import io.ibid.server.http.Fields;
import java.util.Objects;
import java.util.function.UnaryOperator;

/** A connector's settings in the definition of its feed, with what it has learned about PostgreSQL. Thread-safe. */
public final class StoredConfiguration {
    /** The field of a stored configuration that names the replication slot. */
    public static final String SLOT = "slot";

    /** The field that has the time of the last update of the tables' options. */
    public static final String OPTIONS_VERSION = "optionsVersion";

    private static final String HAS_LEDGER = "hasLedger";
    private static final String IS_ROLLED_BACK = "isRolledBack";
    private static final String CONTACT_XID = "contactXid";
    private static final String PUBLICATION_OID = "publicationOid";
    private static final String TIMELINE = "timeline";
    private static final String RESYNCED_MS = "resyncedMs";
    private static final long RESYNCED_PRECISION_MS = 1_000;

    /** The part of the feed's retention that is added for the events of copies. */
    private static final String EXTRA_RETENTION = "extraRetentionBytes";

    private final FeedStore feeds;
    private final int feed;

    StoredConfiguration(FeedStore feeds, int feed) {
        this.feeds = feeds;
        this.feed = feed;
    }

    public Fields fields() {
        return new Fields(sink());
    }

    private Value.Struct sink() {
        FeedDefinition stored = feeds.feeds().definitions().get(feed);
        return Objects.requireNonNull(stored, "the connector is deleted").sink();
    }

    /** Returns 0 if the tables' options were never updated. */
    public long optionsVersion() {
        return fields().number(OPTIONS_VERSION, 0, Long.MAX_VALUE, 0);
    }

    public TableRecords tables() {
        return new TableRecords(sink());
    }

    /** Stores nothing unless the records change. */
    public void updateTables(UnaryOperator<TableRecords> change) throws InterruptedException {
        TableRecords present = tables();
        if (!change.apply(present).equals(present)) {
            update(stored -> stored.withSink(
                    change.apply(new TableRecords(stored.sink())).configuration()));
        }
    }

    /** Whether pushes are recorded in the {@code PushLedger}. In a restored store, this holds since the backup. */
    public boolean hasLedger() {
        return fields().get(HAS_LEDGER).equals(Value.of(true));
    }

    public void storeHasLedger(boolean hasLedger) throws InterruptedException {
        if (hasLedger != hasLedger()) {
            store(HAS_LEDGER, Value.of(hasLedger));
        }
    }

    /** Whether the pull has found a rollback of PostgreSQL since it last opened its stream. */
    public boolean isRolledBack() {
        return fields().get(IS_ROLLED_BACK).equals(Value.TRUE);
    }

    public void storeRolledBack(boolean isRolledBack) throws InterruptedException {
        if (isRolledBack != isRolledBack()) {
            store(IS_ROLLED_BACK, Value.of(isRolledBack));
        }
    }

    /** Returns the id of the connector's last transaction before the present copy: 0 if it is unknown, or -1 without a copy. */
    public long contactXid() {
        return fields().get(CONTACT_XID) instanceof Value.Int(long xid) ? xid : -1;
    }

    /** Keeps the id of a copy's first attempt, since later ones find that attempt's own transactions. */
    public void storeContact(long xid) throws InterruptedException {
        if (contactXid() < 0) {
            store(CONTACT_XID, Value.of(xid));
        }
    }

    public void clearContact() throws InterruptedException {
        if (contactXid() >= 0) {
            store(CONTACT_XID, Value.MISSING);
        }
    }

    /** Whether the slot has seen only this publication, and only complete. The first one that is asked for is stored. */
    public boolean continuesPublication(long oid) throws InterruptedException {
        if (!fields().has(PUBLICATION_OID)) {
            storePublication(oid);
        }
        return fields().get(PUBLICATION_OID).equals(Value.of(oid));
    }

    /** @param oid 0 if the publication is missing or incomplete */
    public void storePublication(long oid) throws InterruptedException {
        if (!fields().get(PUBLICATION_OID).equals(Value.of(oid))) {
            store(PUBLICATION_OID, Value.of(oid));
        }
    }

    /** Whether the slot was last used on this timeline of PostgreSQL. */
    public boolean hasTimeline(String timeline) {
        return fields().get(TIMELINE).equals(Value.of(timeline));
    }

    public void storeTimeline(String timeline) throws InterruptedException {
        if (!hasTimeline(timeline)) {
            store(TIMELINE, Value.of(timeline));
        }
    }

    /** Returns a time after all writes of the last resync or backfill that kept PostgreSQL, or -1 if there was none. */
    public long resyncedMs() {
        return fields().get(RESYNCED_MS) instanceof Value.Int(long ms) ? ms : -1;
    }

    /**
     * Records that documents are being rewritten with old values, which may beat offline writes that were in fact made
     * later.
     */
    public void listLosses() throws InterruptedException {
        long ms = feeds.latestClockMs();
        if (ms - resyncedMs() > RESYNCED_PRECISION_MS) {
            store(RESYNCED_MS, Value.of(ms));
        }
    }

    /** Adds capacity for the events of a copy, which would otherwise make the next write overflow the feed. */
    public void extendRetention(long bytes) throws InterruptedException {
        update(stored -> withExtraRetention(stored, extraRetention(stored.sink()) + bytes));
    }

    /** Removes the added capacity that the pending events no longer need. No copy may be running. */
    public void shrinkRetention() throws InterruptedException {
        long pendingBytes = feeds.feeds().outbox(feed).pendingBytes();
        if (fields().get(EXTRA_RETENTION) instanceof Value.Int(long extra) && extra > pendingBytes) {
            update(stored -> withExtraRetention(stored, pendingBytes));
        }
    }

    private static long extraRetention(Value.Struct sink) {
        return sink.get(EXTRA_RETENTION) instanceof Value.Int(long bytes) ? bytes : 0;
    }

    private static FeedDefinition withExtraRetention(FeedDefinition stored, long bytes) {
        return new FeedDefinition(
                stored.name(),
                stored.source(),
                stored.retentionBytes() - extraRetention(stored.sink()) + bytes,
                stored.createdMs(),
                stored.sink().with(EXTRA_RETENTION, Value.of(bytes)));
    }

    private void store(String name, Value value) throws InterruptedException {
        update(stored -> stored.withSink(stored.sink().with(name, value)));
    }

    private void update(UnaryOperator<FeedDefinition> change) throws InterruptedException {
        feeds.write(head -> {
            FeedDefinition stored = head.newest().image().feeds().definitions().get(feed);
            return stored == null ? Change.NOTHING : FeedWork.update(head, feed, change.apply(stored));
        });
    }
}
