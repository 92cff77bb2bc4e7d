package io.ibid.core.threshold;

/**
 * A rule of the design that the simulator or a test removes on purpose, to prove that the oracles notice
 * (docs/internals/verification.md). The code that applies the rule checks {@link #isOn}, which reads the {@link Tuning}
 * in force. Thread-safe.
 */
public enum Ablation {
    /** Every rule is in place, as it always is in production. */
    NONE,
    /** Drops losing concurrent siblings at merge. */
    DROP_LOSING_SIBLINGS,
    /** Applies deltas without the floor check. */
    SKIP_FLOOR_CHECK,
    /** Purges field tombstones without recording that they were purged. */
    PURGE_WITHOUT_RECORD,
    /** Keeps the actor after EVICT. */
    KEEP_ACTOR_AFTER_EVICT,
    /** All openings of a store write under one actor. */
    ONE_ACTOR_PER_STORE,
    /** A first INCREMENT opens a fresh epoch instead of the zero epoch. */
    INCREMENT_OPENS_EPOCH,
    /** Removals do not remember the counter epoch they saw. */
    REMOVAL_FORGETS_EPOCH,
    /** UPDATE writes EXIST. */
    UPDATE_WRITES_EXIST,
    /** INSERT over a deleted document that still has hidden cells keeps those cells. */
    INSERT_KEEPS_HIDDEN_CELLS,
    /** INITIAL writes with a fresh dot. */
    INITIAL_TAKES_FRESH_DOT,
    /** INITIAL is written over a local tombstone. */
    INITIAL_OVER_TOMBSTONE,
    /** INITIAL counters of value 0 open their own epoch. */
    INITIAL_ZERO_OPENS_EPOCH,
    /** One slot per path, whatever the type. */
    ONE_SLOT_FOR_ALL_TYPES,
    /** The type that arrived last is shown, not the one with the greatest dot. */
    SHOW_LAST_ARRIVED_TYPE,
    /** Chunks become visible as they come, without waiting for their CUT. */
    SHOW_CHUNKS_BEFORE_CUT,
    /** A new subscription is closed with a CUT before those that were complete have caught up. */
    CUT_BEFORE_CATCH_UP,
    /** The documents of a backfill become visible before the live lane's changes that accompany them. */
    BACKFILL_BEFORE_LIVE_LANE,
    /** An interrupted backfill resumes even if the sender's filter has changed in the meantime. */
    RESUME_AFTER_FILTER_CHANGE,
    /** A backfill that resumes drops the documents that had to be sent again. */
    RESUME_DROPS_NEEDED,
    /** A backfill in id order resumes as if it had run in commit order. */
    RESUME_IN_COMMIT_ORDER,
    /** The documents of a progressive backfill become visible before the live lane's pending changes. */
    EARLY_ROWS_BEFORE_LIVE_LANE,
    /** Every backfill shows its documents early, even if other senders have completed the query. */
    EARLY_ROWS_FROM_EVERY_SENDER,
    /** A peer that shows the documents of a backfill early still sends units to other peers. */
    RELAY_DURING_EARLY_ROWS,
    /** A unit is applied in two commits. */
    UNIT_IN_TWO_COMMITS,
    /** Sessions read the head instead of the published snapshot. */
    SEND_BEFORE_FSYNC,
    /** The ACK is sent before the fsync. */
    ACK_BEFORE_FSYNC,
    /** The resume token is written before its data. */
    RESUME_TOKEN_BEFORE_DATA,
    /** Evictions are not reported to senders. */
    UNREPORTED_EVICTIONS,
    /** Documents that stop matching are not sent. */
    SKIP_DEPARTURES,
    /** After an absence, the sender does not ask which documents the receiver holds. */
    SKIP_HELD_INQUIRY,
    /** A remote peer that is behind on a document gets no repair, unless it subscribes to the document. */
    SKIP_REPAIRS,
    /** Queued repairs are discarded when the link closes. */
    DROP_QUEUED_REPAIRS,
    /** Tokens older than a discarded tombstone stay valid. */
    KEEP_EXPIRED_RESUME_TOKENS,
    /** Tombstones are discarded before the server has them. */
    PURGE_BEFORE_DELIVERY,
    /** The server counts as having a tombstone that was withheld from it. */
    WITHHELD_COUNTS_AS_DELIVERED,
    /** When a sender's filter becomes wider, the documents that it had withheld are not sent. */
    IGNORE_WIDER_FILTER,
    /** Scopes are ignored. */
    IGNORE_SCOPES,
    /** Remote peers are sent documents that they may not read. */
    IGNORE_READ_RIGHTS,
    /** Remote peers can change documents that they may not write. */
    IGNORE_WRITE_RIGHTS,
    /** A device keeps documents that it may no longer have. */
    KEEP_AFTER_RIGHT_ENDS,
    /** A session sends frames before its sets have seen the newest commit. */
    SEND_WITH_STALE_SETS,
    /** A unit is decided without a check of its sender's sets under the write lock. */
    WRITE_WITH_STALE_SETS,
    /** A server does not undo the changes by which users grant themselves rights. */
    KEEP_SELF_GRANTS,
    /** Apps allow writes after a logout. */
    WRITE_LOGGED_OUT,
    /** Logins state no sets, so a device has only the rights of its credential. */
    CREDENTIAL_ONLY,
    /** Repairs are sent regardless of the sync scope. */
    REPAIR_OUT_OF_SCOPE,
    /** The stored lease of the clock is ignored at start. */
    IGNORE_CLOCK_LEASE,
    /**
     * The ACK of a unit that changes nothing does not wait until the local data that it was compared with is durable.
     */
    ACK_NO_OP_BEFORE_FSYNC,
    /** Observers see the head instead of the published snapshot. */
    OBSERVE_BEFORE_FSYNC,
    /** The digest of a change counts as the change itself. */
    DIGEST_COUNTS_AS_CHANGE,
    /** Senders send without regard to credit. */
    IGNORE_CREDIT,
    /** The size of a document is checked only after all of it has arrived. */
    CHECK_SIZE_AFTER_ARRIVAL,
    /** Cells are accepted even if the sender's version vector does not cover their events. */
    ACCEPT_UNCOVERED_CELLS,
    /** A change is applied with the time of applying it, not of deciding it. */
    READ_CLOCK_WHEN_APPLYING,
    /** The first reconciliation compares only the numbers of documents, not the documents. */
    RECONCILE_BY_COUNT,
    /** The commit chain is not compared when a remote peer resumes. */
    SKIP_COMMIT_CHAIN_CHECK,
    /** A device evicts the changes of other devices although no server has them. */
    NO_CUSTODY,
    /** A leader ignores the CLAIM that deposes it. */
    IGNORE_DEPOSING_CLAIM;

    /** Returns the ablation in force. */
    public static Ablation current() {
        Tuning tuning = Tuning.current();
        return tuning == null ? NONE : tuning.ablation();
    }

    public boolean isOn() {
        return current() == this;
    }

    /** Removes the rule for all threads of the process, and keeps the thresholds that are in force. */
    public Tuning.Scope install() {
        return Tuning.inForce().with(this).install();
    }
}
