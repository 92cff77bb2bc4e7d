package io.ibid.postgres.retry;

/** The result of retrying one rejection. */
enum RetryOutcome {
    RETRIED(""),

    /** The document has the write already, so the rejection is only removed. */
    ARRIVED(""),
    UNKNOWN("the connector has no copy of its write: it waits, was retried, or is older than this release"),
    PAUSED("its table is paused, or the connector is not streaming"),
    REMOVED("the connector no longer has its table"),
    NO_COLUMN("the table has no column for its values"),
    EXISTS("another document has its id now; insert the values under a new id"),
    GONE("its document is gone, and the rejection has only a part of it; insert the document again"),
    DELETED("its row was deleted after the write; insert the document again, if it should exist"),
    EVICTED("the server has evicted its document; write the values again on a device"),
    CHANGED("the document has a value that its author has not seen; make the write again, if it should still win"),
    ORPHANED("it refers to a document whose insert was rejected; retry that first, or write both again with a new key"),
    UNDONE("an undo has taken it back; make the write again, if it was no mistake"),
    UNKNOWN_AMOUNT("it does not show what was added to a counter; check the count, and increment it again"),
    INCLUDED("the retry of a later write has inserted the whole document again; check its values"),
    REPEATED("it was retried before the server was restored; check the row, and make the write again if it is missing"),
    RESYNCED("a resync has followed it, so its increments may have been retried before; write them again if not"),
    UNFIT("no document can hold its values");

    final String reason;

    RetryOutcome(String reason) {
        this.reason = reason;
    }

    /** Whether the rejection is removed. */
    boolean isDone() {
        return this == RETRIED || this == ARRIVED;
    }
}
