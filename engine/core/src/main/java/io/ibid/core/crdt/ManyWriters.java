package io.ibid.core.crdt;

import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;

/** The warning about a document whose actors approach {@link StoreThreshold#DOCUMENT_ACTORS}. Stateless. */
public final class ManyWriters {
    /** The most documents that a commit or a diagnosis lists. */
    public static final int LISTED_MAX = 10;

    public static final String REMEDY =
            "Writers cannot be removed, so continue under new ids that fewer devices write, such as a counter for each shop and day.";

    private ManyWriters() {}

    public static boolean deserveWarning(int actors) {
        return StoreThreshold.WARNED_DOCUMENT_ACTORS.isReachedBy(actors);
    }

    /** The sentence omits the present count, so that its repetitions can be recognized. */
    public static String describe(String collection, DocumentId id) {
        return "Document `_id = " + Json.write(id.value()) + "` of " + collection + " has "
                + StoreThreshold.WARNED_DOCUMENT_ACTORS.value() + " or more writers, and accepts no new one at "
                + StoreThreshold.DOCUMENT_ACTORS.value() + ".";
    }
}
