package io.ibid.core.store.change;

import io.ibid.core.crdt.Document;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Encoded;
import io.ibid.core.store.record.Record;
import org.jspecify.annotations.Nullable;

/**
 * A document as the decision has computed it, which spares {@link Apply} the same work. It is valid only in exactly the
 * state on which the change was decided.
 *
 * @param image that state, with provisional numbers for new actors
 * @param base the record before the edit; null for none
 * @param encoded the record after the edit
 */
public record Edited(DocumentKey key, Image image, @Nullable Record base, Encoded encoded) {

    boolean fits(Image now) {
        return image.version() == now.version();
    }

    /** Whether the encoding uses only actor numbers that the store had already assigned, and no provisional ones. */
    boolean isEncodedFor(int knownActors) {
        return encoded.greatestActor() <= knownActors;
    }

    public Record record() {
        return image.pending(key, encoded);
    }

    Document document() {
        return record().document();
    }
}
