package io.ibid.postgres.store;

import io.ibid.core.store.image.Outbox;
import io.ibid.core.value.Value;
import io.ibid.postgres.table.Table;
import io.ibid.server.feed.Connector;
import io.ibid.server.http.Fields;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the row or the document wins in a copy. The plan is stored, so the next attempt of an interrupted
 * copy has the same plan.
 *
 * @param uploads in a first copy, the collections whose documents become rows
 * @param startedMs tells the rejections of this resync from those of others
 * @param lastKeys by collection, the last copied key of each table that has one, with the version of its order, or true
 *     once the table is complete
 * @param dropped the start of the events that a resync which keeps Ibid has dropped, or null. They stay in the feed until
 *     its end, because they have the documents' earlier values
 */
public record CopyPlan(
        Kind kind,
        List<String> uploads,
        long startedMs,
        Value.Struct lastKeys,
        FeedState feed,
        Undelivered undelivered,
        Outbox.@Nullable Position dropped) {
    /** What has happened to the feed. The name is stored. */
    public enum FeedState {
        INTACT,
        /** The store was restored, and the feed still has the generation of the backup. */
        RESTORED,
        /** The feed lacks events, which devices may bring back. */
        INCOMPLETE
    }

    /** Which writes of the documents may be neither in PostgreSQL nor pending, from few to many. The name is stored. */
    public enum Undelivered {
        NONE,
        /** Those that the ledger lacks. */
        BY_LEDGER,
        /** Any write that is not the connector's own, since no ledger has followed the documents from their start. */
        UNKNOWN
    }

    public enum Kind {
        FIRST,
        KEEP_POSTGRES,
        KEEP_IBID;

        public static Kind keeping(Connector.Keep side) {
            return side == Connector.Keep.IBID ? KEEP_IBID : KEEP_POSTGRES;
        }
    }

    public static CopyPlan of(Kind kind, List<String> uploads) {
        return of(kind, uploads, System.currentTimeMillis());
    }

    public static CopyPlan of(Kind kind, List<String> uploads, long startedMs) {
        return new CopyPlan(kind, uploads, startedMs, Value.Struct.EMPTY, FeedState.INTACT, Undelivered.UNKNOWN, null);
    }

    public CopyPlan with(FeedState state) {
        return new CopyPlan(kind, uploads, startedMs, lastKeys, state, undelivered, dropped);
    }

    public CopyPlan with(Undelivered writes) {
        return new CopyPlan(kind, uploads, startedMs, lastKeys, feed, writes, dropped);
    }

    public CopyPlan withAtLeast(Undelivered writes) {
        return writes.compareTo(undelivered) > 0 ? with(writes) : this;
    }

    CopyPlan droppingFrom(Outbox.Position start) {
        return new CopyPlan(kind, uploads, startedMs, lastKeys, feed, undelivered, start);
    }

    /**
     * Whether neither side has lost a write. Then the stream may overwrite a document before it is compared, so the copy only
     * replaces the slot, and leaves the tables to backfills.
     */
    public boolean isLossless() {
        return feed == FeedState.INTACT && undelivered == Undelivered.NONE;
    }

    public boolean documentWins(Table table, boolean hasRow) {
        return !table.isReadOnly() && (kind == Kind.KEEP_IBID || (!hasRow && uploads.contains(table.collection())));
    }

    /** Whether a document can win, so that the copy may add events. */
    public boolean mayUpload() {
        return kind == Kind.KEEP_IBID || !uploads.isEmpty();
    }

    /** Whether the copy may overwrite an acknowledged write. A first copy does not, since one side starts empty. */
    public boolean listsLosses() {
        return kind != Kind.FIRST && undelivered != Undelivered.NONE;
    }

    /** Whether a device may have deleted a document that the restored store has never had, which makes no event. */
    public boolean listsDeletions() {
        return kind == Kind.KEEP_POSTGRES && feed != FeedState.INTACT;
    }

    public List<String> lastKey(Table table) {
        return new Fields(lastKeys).texts(table.collection());
    }

    public boolean isComplete(Table table) {
        return lastKeys.get(table.collection()).equals(Value.TRUE);
    }

    public CopyPlan copiedUpTo(Table table, List<String> key) {
        return key.isEmpty() ? this : withProgress(lastKeys.with(table.collection(), texts(key)));
    }

    public CopyPlan completed(Table table) {
        return withProgress(lastKeys.with(table.collection(), Value.TRUE));
    }

    public CopyPlan withoutProgress() {
        return withProgress(Value.Struct.EMPTY);
    }

    private CopyPlan withProgress(Value.Struct keys) {
        return new CopyPlan(kind, uploads, startedMs, keys, feed, undelivered, dropped);
    }

    static Value texts(List<String> texts) {
        return new Value.Array(texts.stream().<Value>map(Value::of).toList());
    }

    Value encode() {
        return Value.Struct.builder()
                .put("kind", Value.of(kind.name()))
                .put("uploads", texts(uploads))
                .put("startedMs", Value.of(startedMs))
                .put("lastKeys", lastKeys)
                .put("feed", Value.of(feed.name()))
                .put("undelivered", Value.of(undelivered.name()))
                .put("droppedSequence", dropped == null ? Value.NULL : Value.of(dropped.sequence()))
                .put("droppedOffset", dropped == null ? Value.NULL : Value.of(dropped.offset()))
                .build();
    }

    static CopyPlan decode(Fields fields) {
        // Release 0.5.0 stores two flags instead.
        FeedState releasedFeed =
                fields.get("hasAllEvents").equals(Value.TRUE) ? FeedState.INTACT : FeedState.INCOMPLETE;
        Undelivered releasedUndelivered =
                fields.get("isLossless").equals(Value.TRUE) ? Undelivered.NONE : Undelivered.UNKNOWN;
        return new CopyPlan(
                Kind.valueOf(fields.text("kind")),
                fields.texts("uploads"),
                fields.number("startedMs", 0, Long.MAX_VALUE, 0),
                fields.has("lastKeys") ? fields.object("lastKeys") : Value.Struct.EMPTY,
                fields.has("feed") ? FeedState.valueOf(fields.text("feed")) : releasedFeed,
                fields.has("undelivered") ? Undelivered.valueOf(fields.text("undelivered")) : releasedUndelivered,
                fields.has("droppedSequence")
                        ? new Outbox.Position(
                                fields.number("droppedSequence", 0, Long.MAX_VALUE, 0),
                                fields.number("droppedOffset", 0, Long.MAX_VALUE, 0))
                        : null);
    }
}
