package io.ibid.legacy;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A document that is being updated, whose paths can be read and written. Reads reflect the update's changes so far. Use
 * it only inside the callback.
 */
public final class DittoMutableDocument {
    /** The document's {@code _id}, which cannot be changed. */
    public final DittoDocumentId id;

    private final DocumentEdit edit;

    DittoMutableDocument(DocumentEdit edit) {
        this.edit = edit;
        this.id = edit.id();
    }

    /** The same as {@link #id}. */
    public DittoDocumentId getId() {
        return id;
    }

    /** Returns an unmodifiable view of all fields, including {@code _id}, as plain objects. */
    public Map<String, @Nullable Object> getValue() {
        return Collections.unmodifiableMap(edit.content());
    }

    /** Returns the path to a field. */
    public DittoMutableDocumentPath get(String key) {
        return new DittoMutableDocumentPath(edit, List.of(key));
    }
}
