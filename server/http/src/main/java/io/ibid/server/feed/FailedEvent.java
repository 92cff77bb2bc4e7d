package io.ibid.server.feed;

import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.store.image.Outbox;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;

/**
 * An event that a sink has not accepted, without the contents of its document.
 *
 * @param end the position after the event
 * @param document the document's {@code collection} and {@code _id}; empty for {@code requeryRequired}
 */
record FailedEvent(Outbox.Position end, long commit, Value.Struct document, long bytes) {
    static FailedEvent of(FeedEvent event, Outbox.Position start) {
        Value.Struct document = event.isRequeryRequired() ? Value.Struct.EMPTY : (Value.Struct) Json.parse(event.key());
        return new FailedEvent(start.after(event), event.commit(), document, event.json().length);
    }

    /** Returns the event's number in the feed, starting at 1. Unlike the commit, it is unique. */
    long sequence() {
        return end.sequence();
    }

    Value.Struct describe() {
        return Value.Struct.builder()
                .put("sequence", Value.of(sequence()))
                .put("txnId", Value.of(commit))
                .put("collection", document.get("collection"))
                .put("_id", document.get("_id"))
                .put("bytes", Value.of(bytes))
                .build();
    }

    @Override
    public String toString() {
        String subject = document.get("collection") instanceof Value.Text(String collection)
                ? "collection " + Json.write(Value.of(collection)) + ", _id " + Json.write(document.get("_id"))
                : "requeryRequired";
        return "event " + sequence() + " (" + subject + ", txnId " + commit + ", " + bytes + " bytes)";
    }
}
