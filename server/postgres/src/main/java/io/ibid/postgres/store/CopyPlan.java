package io.ibid.postgres.store;

import io.ibid.core.value.Value;
import io.ibid.postgres.table.Table;
import io.ibid.server.feed.Connector;
import io.ibid.server.http.Fields;
import java.util.List;

/**
 * Decides whether the row or the document wins in a copy. The plan is stored, so the next attempt of an interrupted
 * copy has the same plan.
 *
 * @param uploads in a first copy, the collections whose documents become rows
 * @param startedMs tells the rejections of this resync from those of others
 * @param lastKeys by collection, the last copied key of each table that has one, with the version of its order, or true
 *     once the table is complete
 * @param hasAllEvents whether the feed has lost no event, as it does in a restore
 * @param isLossless whether PostgreSQL or the feed has every write to Ibid. Then the stream may overwrite a document
 *     before it is compared, so the copy only replaces the slot, and leaves the tables to {@code Backfill}s
 */
public record CopyPlan(
        Kind kind,
        List<String> uploads,
        long startedMs,
        Value.Struct lastKeys,
        boolean hasAllEvents,
        boolean isLossless) {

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
        return new CopyPlan(kind, uploads, startedMs, Value.Struct.EMPTY, true, false);
    }

    CopyPlan afterLostEvents() {
        return new CopyPlan(kind, uploads, startedMs, lastKeys, false, false);
    }

    public CopyPlan withLossless(boolean lossless) {
        return new CopyPlan(kind, uploads, startedMs, lastKeys, hasAllEvents, lossless);
    }

    public boolean documentWins(Table table, boolean hasRow) {
        return !table.isReadOnly() && (kind == Kind.KEEP_IBID || (!hasRow && uploads.contains(table.collection())));
    }

    /** Whether a document can win, so that the copy may add events. */
    public boolean mayUpload() {
        return kind == Kind.KEEP_IBID || !uploads.isEmpty();
    }

    /** Whether the losing values are listed. A first copy has none, since one side starts empty. */
    public boolean listsLosses() {
        return kind != Kind.FIRST;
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
        return new CopyPlan(kind, uploads, startedMs, keys, hasAllEvents, isLossless);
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
                .put("hasAllEvents", Value.of(hasAllEvents))
                .put("isLossless", Value.of(isLossless))
                .build();
    }

    static CopyPlan decode(Fields fields) {
        return new CopyPlan(
                Kind.valueOf(fields.text("kind")),
                fields.texts("uploads"),
                fields.number("startedMs", 0, Long.MAX_VALUE, 0),
                fields.has("lastKeys") ? fields.object("lastKeys") : Value.Struct.EMPTY,
                fields.get("hasAllEvents").equals(Value.TRUE),
                fields.get("isLossless").equals(Value.TRUE));
    }
}
