package io.ibid.core.store.image;

import io.ibid.core.query.data.Typing;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Json;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * One event of a change feed, in the form in which it is stored and delivered (docs/reference/feeds.md). Immutable.
 *
 * @param timeMs when it entered the outbox
 * @param key names the document, as JSON in UTF-8; empty for {@code requeryRequired}, which concerns all documents
 * @param json the event in UTF-8. In a connector's feed, both arrays are those of {@link ConnectorEvent#encode}
 */
@SuppressWarnings("ArrayRecordComponent")
public record FeedEvent(long timeMs, byte[] key, byte[] json) {

    /** The bytes that an event counts in addition to its key and its JSON. No event is smaller. */
    public static final int OVERHEAD_BYTES = 64;

    /** Returns a document as events show it. */
    public static String valueOf(Record record, Typing typing) {
        StringBuilder json = new StringBuilder();
        record.row(typing).appendJson(json);
        return json.toString();
    }

    /** Returns the event of a backfill: the document as it is, under the commit that last changed it. */
    public static FeedEvent existing(Record record, Typing typing, long timeMs) {
        return changed(record.commit(), record.key(), null, valueOf(record, typing), null, timeMs);
    }

    /**
     * @param oldValue see {@link #valueOf}; null if the feed did not select the document. Likewise {@code newValue},
     *     but not both
     * @param attribution null if the event names no author
     */
    public static FeedEvent changed(
            long commit,
            DocumentKey document,
            @Nullable String oldValue,
            @Nullable String newValue,
            @Nullable Attribution attribution,
            long timeMs) {
        StringBuilder collection = new StringBuilder("\"collection\":");
        Json.appendText(collection, document.collection());
        String change = newValue == null
                ? "\"remove\",\"value\":" + oldValue
                : (oldValue == null ? "\"upsert\"" : "\"update\"") + ",\"oldValue\":" + oldValue + ",\"newValue\":"
                        + newValue;
        String end = attribution == null
                ? "}"
                : "," + Json.write(attribution.describe()).substring(1);
        return new FeedEvent(
                timeMs,
                utf8("{" + collection + ",\"_id\":" + Json.write(document.id().value()) + "}"),
                utf8("{\"txnId\":" + commit + ",\"type\":\"documentChanged\"," + collection + ",\"change\":{\"method\":"
                        + change + "}" + end));
    }

    /** Returns the event which tells the consumer that events up to this commit are missing. */
    public static FeedEvent requeryRequired(long commit, long timeMs) {
        return requeryRequired(commit, "", timeMs);
    }

    /** Returns the {@code requeryRequired} that replaces this event, and names its document. */
    public FeedEvent asRequeryRequired() {
        return requeryRequired(commit(), new String(key, StandardCharsets.UTF_8), timeMs);
    }

    private static FeedEvent requeryRequired(long commit, String documents, long timeMs) {
        return new FeedEvent(
                timeMs,
                new byte[0],
                utf8("{\"txnId\":" + commit + ",\"type\":\"requeryRequired\",\"documents\":[" + documents + "]}"));
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    public boolean isRequeryRequired() {
        return key.length == 0;
    }

    /** Returns the event's {@code txnId}, with which the JSON begins. */
    public long commit() {
        String start = new String(json, 0, Math.min(json.length, 32), StandardCharsets.US_ASCII);
        return Long.parseLong(start.substring(start.indexOf(':') + 1, start.indexOf(',')));
    }

    /** Returns the bytes that the event counts against a feed's retention. */
    public long sizeBytes() {
        return (long) OVERHEAD_BYTES + key.length + json.length;
    }

    public byte[] encode() {
        return new ByteWriter(16 + key.length + json.length)
                .varint(timeMs)
                .blob(key)
                .bytes(json)
                .toByteArray();
    }

    public static FeedEvent decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        return new FeedEvent(in.varint(), in.blob(), in.bytes(in.remaining()));
    }
}
