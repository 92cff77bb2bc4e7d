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
    LWWDROP,
    /** Applies deltas without the floor check. */
    NOFLOOR,
    /** Purges field tombstones without recording that they were purged. */
    NOREAP,
    /** Keeps the actor after EVICT. */
    AMNESIA,
    /** All openings of a store write under one actor. */
    ONEACTOR,
    /** A first INCREMENT opens a fresh epoch instead of the zero epoch. */
    NOZERO,
    /** Removals do not remember the counter epoch they saw. */
    NOMEM,
    /** UPDATE writes EXIST. */
    EXISTUPD,
    /** INSERT over a deleted document that still has hidden cells keeps those cells. */
    HIDEINSERT,
    /** INITIAL writes with a fresh dot. */
    INITDOT,
    /** INITIAL is written over a local tombstone. */
    INITUNDEL,
    /** INITIAL counters of value 0 open their own epoch. */
    INITZERO,
    /** One slot per path, whatever the type. */
    ONETYPE,
    /** The type that arrived last is shown, not the one with the greatest dot. */
    ARRIVAL,
    /** Chunks become visible as they come, without waiting for their CUT. */
    PROGRESSIVE,
    /** A new subscription is closed with a CUT before those that were complete have caught up. */
    SPLITBACKFILL,
    /** The documents of a backfill become visible before the live lane's changes that accompany them. */
    SPLITLANE,
    /** An interrupted backfill resumes even if the sender's filter has changed in the meantime. */
    TAGCUT,
    /** A backfill that resumes drops the documents that had to be sent again. */
    NEEDLOST,
    /** A backfill in id order resumes as if it had run in commit order. */
    NOBASELINE,
    /** The documents of a progressive backfill become visible before the live lane's pending changes. */
    PROGLANE,
    /** Every backfill shows its documents early, even if other senders have completed the query. */
    PROGMULTI,
    /** A peer that shows the documents of a backfill early still sends units to other peers. */
    DIRTYCUT,
    /** A unit is applied in two commits. */
    HALFUNIT,
    /** Sessions read the head instead of the published snapshot. */
    EARLYSEND,
    /** The ACK is sent before the fsync. */
    EARLYACK,
    /** The resume token is written before its data. */
    TOKENAHEAD,
    /** Evictions are not reported to senders. */
    NOFORGET,
    /** Documents that stop matching are not sent. */
    NODEPART,
    /** After an absence, the sender does not ask which documents the receiver holds. */
    NOHELD,
    /** A remote peer that is behind on a document gets no repair, unless it subscribes to the document. */
    SKIP_REPAIRS,
    /** Queued repairs are discarded when the link closes. */
    DROP_QUEUED_REPAIRS,
    /** Tokens older than a discarded tombstone stay valid. */
    OLDTOKEN,
    /** Tombstones are discarded before the server has them. */
    NOANCHOR,
    /** The server counts as having a tombstone that was withheld from it. */
    ANCHORACK,
    /** When a sender's filter becomes wider, the documents that it had withheld are not sent. */
    NOTAG,
    /** Scopes are ignored. */
    NOSCOPE,
    /** Remote peers are sent documents that they may not read. */
    NOPERM,
    /** Remote peers can change documents that they may not write. */
    NOWRITE,
    /** A device keeps documents that it may no longer have. */
    NOREVOKE,
    /** A session sends frames before its sets have seen the newest commit. */
    UNGATEDSEND,
    /** A unit is decided without a check of its sender's sets under the write lock. */
    UNGATEDWRITE,
    /** A server does not undo the changes by which users grant themselves rights. */
    KEEP_SELF_GRANTS,
    /** Apps allow writes after a logout. */
    WRITE_LOGGED_OUT,
    /** Logins state no sets, so a device has only the rights of its credential. */
    CREDENTIAL_ONLY,
    /** Repairs are sent regardless of the sync scope. */
    REPAIR_OUT_OF_SCOPE,
    /** The stored lease of the clock is ignored at start. */
    NOLEASE,
    /**
     * The ACK of a unit that changes nothing does not wait until the local data that it was compared with is durable.
     */
    SAMEACK,
    /** Observers see the head instead of the published snapshot. */
    OBSEARLY,
    /** The digest of a change counts as the change itself. */
    LAZYLOST,
    /** Senders send without regard to credit. */
    NOCREDIT,
    /** The size of a document is checked only after all of it has arrived. */
    NOLIMIT,
    /** Cells are accepted even if the sender's version vector does not cover their events. */
    BADDOT,
    /** A change is applied with the time of applying it, not of deciding it. */
    APPLYCLOCK,
    /** The first reconciliation compares only the numbers of documents, not the documents. */
    RECONCOUNT,
    /** The commit chain is not compared when a remote peer resumes. */
    NOCHAIN,
    /** A device evicts the changes of other devices although no server has them. */
    NO_CUSTODY,
    /** A leader ignores the CLAIM that deposes it. */
    NOFENCE;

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
