package io.ibid.core.refusal;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Document;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.image.RefusedTable;
import io.ibid.core.store.image.RefusedVersion;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.Value;

/** A refused version that awaits an operator: a row of {@code system:refused}. Immutable. */
public record RefusedRow(String id, long listedAtMs, RefusedVersion.Details details) {
    /** Returns the row, with the stored document and with the one that accepting the version would leave. */
    public Value.Struct toValue(Published now) {
        DocumentKey key = details.document();
        Record stored = now.record(key);
        Delta delta = RefusedTable.delta(now.image().snapshot(), id);
        Document document = stored == null ? new Document() : stored.document();
        Value before = shown(key, document);
        if (delta != null && document.applicable(delta)) {
            document.merge(delta, 1);
        }
        return Value.Struct.builder()
                .put("_id", Value.of(id))
                .put("collection", Value.of(key.collection()))
                .put("document_id", key.id().value())
                .put("kind", Value.of(delta != null && delta.isTombstone() ? "deletion" : "change"))
                .put("user_id", Value.of(details.userId()))
                .put("peer", Value.of(details.device()))
                .put("delivered_by", Value.of(details.deliveredBy()))
                .put("time", Value.of(listedAtMs))
                .put("stored", before)
                .put("accepted", shown(key, document))
                .build();
    }

    private static Value shown(DocumentKey key, Document document) {
        return document.visible(false)
                ? Record.of(key, document).row(Typing.FLEXIBLE).document()
                : Value.NULL;
    }
}
