package io.ibid.postgres.reference;

/** Which row a reference means, if an insert that waits or was rejected has the referenced key. */
enum ReferenceMeaning {
    /** The insert's row exists after all. */
    INSERTED_ROW,

    /** The writer had received the row that has the key, or has inserted it. */
    KNOWN_ROW,

    /** The writer did not have the insert's document, so PostgreSQL decides alone. */
    UNRELATED,

    /** The reference shares the insert's outcome. */
    UNAPPLIED_INSERT;

    /** The row that has the referenced key in PostgreSQL, as the reference's writer knew it. */
    enum Holder {
        NONE,

        /** It is the insert's row: a retry has inserted it, or it has the same id, which no sequence gives out. */
        SAME,

        /** The writer has inserted it, or it belongs to the reference's tenant, and the insert does not. */
        OWN,
        SEEN,
        UNSEEN
    }

    /** When the reference was written. */
    enum Time {
        BEFORE_INSERT,

        /** The writer had not received the rejection yet, or that is unknown. */
        BEFORE_REJECTION,
        AFTER_REJECTION,

        /** The writer had received the rejection, which has been dismissed. */
        AFTER_DISMISSAL
    }

    /** @param isInserter whether the insert's author has written the reference too */
    static ReferenceMeaning of(boolean isInserter, Time time, Holder holder) {
        boolean hadDocument = time == Time.BEFORE_REJECTION;
        return switch (holder) {
            case SAME -> INSERTED_ROW;
            case OWN -> KNOWN_ROW;
            case SEEN -> isInserter && hadDocument ? UNAPPLIED_INSERT : KNOWN_ROW;
            case UNSEEN -> isInserter || hadDocument ? UNAPPLIED_INSERT : UNRELATED;
            case NONE -> (isInserter && time != Time.AFTER_DISMISSAL) || hadDocument ? UNAPPLIED_INSERT : UNRELATED;
        };
    }
}
