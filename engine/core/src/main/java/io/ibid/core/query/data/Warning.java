package io.ibid.core.query.data;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/**
 * A warning about a statement that worked, but probably not as intended. It never changes a result.
 *
 * @param id the document concerned, or null
 * @param isIncident whether it reports what has happened to a user's work, and no flaw of the statement
 */
public record Warning(@Nullable Value id, String description, boolean isIncident) {
    public Warning(@Nullable Value id, String description) {
        this(id, description, false);
    }

    /** Returns a warning that names a document before its text. */
    public static Warning about(Row document, String text) {
        Value id = document.id();
        return new Warning(id, "Document `_id = " + Json.write(id) + "` of " + document.collection() + ": " + text);
    }
}
