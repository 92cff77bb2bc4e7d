package io.ibid.model;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A document of the model.
 *
 * @param kind one of a few values, which many documents share
 * @param label null if missing; many labels agree in more bytes than an index entry holds
 * @param hits a counter; 0 if missing
 */
record Document(String id, long kind, long n, @Nullable String label, long hits, Filler body) {
    /** The projection that gives {@link #outline}. */
    static final String OUTLINE = "_id, kind, n, label, hits, byte_length(body) AS size";

    /** The row of {@code SELECT *}. */
    Map<String, Object> fields() {
        Map<String, Object> fields = new TreeMap<>(Map.of("_id", id, "kind", kind, "n", n, "body", body));
        if (label != null) {
            fields.put("label", label);
        }
        if (hits != 0) {
            fields.put("hits", hits);
        }
        return fields;
    }

    /**
     * The fields with the size of the body in place of the body, so that a result of any number of documents fits a
     * small heap.
     */
    Map<String, Object> outline() {
        Map<String, Object> outline = fields();
        outline.remove("body");
        outline.put("size", (long) body.length());
        return outline;
    }

    Document withKind(long kind) {
        return new Document(id, kind, n, label, hits, body);
    }

    Document withN(long n) {
        return new Document(id, kind, n, label, hits, body);
    }

    Document withLabel(@Nullable String label) {
        return new Document(id, kind, n, label, hits, body);
    }

    Document withHits(long hits) {
        return new Document(id, kind, n, label, hits, body);
    }

    Document withBody(Filler body) {
        return new Document(id, kind, n, label, hits, body);
    }

    /** The result of upserting {@code given}: its fields are written, and no field is removed. */
    Document upserted(Document given) {
        return given.withLabel(given.label == null ? label : given.label).withHits(hits);
    }
}
