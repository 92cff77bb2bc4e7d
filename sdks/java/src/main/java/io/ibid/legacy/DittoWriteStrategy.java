package io.ibid.legacy;

/** How an upsert treats a document that already exists in the local store. */
public enum DittoWriteStrategy {
    /** Writes every given field and keeps the others. */
    Merge("DOCUMENTS (:document) ON ID CONFLICT DO UPDATE"),
    /** Leaves the existing document unchanged. */
    InsertIfAbsent("DOCUMENTS (:document) ON ID CONFLICT DO NOTHING"),
    /**
     * Leaves the existing document unchanged. A newly inserted document is a default, over which any write of another
     * peer wins.
     */
    InsertDefaultIfAbsent("INITIAL DOCUMENTS (:document)"),
    /** Writes the fields that differ. */
    UpdateDifferentValues("DOCUMENTS (:document) ON ID CONFLICT DO UPDATE_LOCAL_DIFF");

    private final String clause;

    DittoWriteStrategy(String clause) {
        this.clause = clause;
    }

    /** Returns the part of the INSERT that follows the collection. */
    String clause() {
        return clause;
    }

    boolean updatesExisting() {
        return this == Merge || this == UpdateDifferentValues;
    }
}
