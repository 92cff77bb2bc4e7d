package io.ibid.core.threshold;

/**
 * A rule of the design that the simulator or a test removes on purpose, to prove that the oracles notice
 * (docs/internals/verification.md). The line that applies the rule asks {@link #isOn}, which reads the {@link Tuning}
 * in force. Any thread.
 */
public enum Ablation {
    /** Every rule is in place, as it always is in production. */
    NONE,
    /** Drops losing concurrent siblings at merge. */
    LWWDROP,
    /** Applies deltas without the floor check. */
    NOFLOOR,
    /** Drops field tombstones without remembering them. */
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
    /** INSERT over a hidden husk keeps the husk's cells. */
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
    /** What a backfill has brought becomes visible before what the live lane brings with it. */
    SPLITLANE,
    /** A backfill that was interrupted continues whatever the sender's filter was meanwhile. */
    TAGCUT,
    /** A backfill that continues discards what had to come again. */
    NEEDLOST,
    /** Documents of a backfill are shown before what the live lane has to bring. */
    PROGLANE,
    /** Any backfill shows documents early, whatever other senders have completed. */
    PROGMULTI,
    /** Who shows documents of a backfill early sends units to others all the same. */
    DIRTYCUT,
    /** A unit is applied in two commits. */
    HALFUNIT,
    /** Sessions read the head instead of the published snapshot. */
    EARLYSEND,
    /** ACK before the sync to disk. */
    EARLYACK,
    /** The resume token is written before its data. */
    TOKENAHEAD,
    /** Evicted documents are not told to senders. */
    NOFORGET,
    /** Documents that stop matching are not sent. */
    NODEPART,
    /** After an absence nobody is asked what he holds. */
    NOHELD,
    /** Nothing is sent to a remote peer for being behind, unless it subscribes to it. */
    NOECHO,
    /** What a remote peer is behind on is discarded with the link. */
    ECHOMEM,
    /** Tokens older than a discarded tombstone stay valid. */
    OLDTOKEN,
    /** Tombstones are discarded before the server has them. */
    NOANCHOR,
    /** The server counts as having a tombstone that was withheld from it. */
    ANCHORACK,
    /** A sender's filter that opens does not bring back what it kept away. */
    NOTAG,
    /** Scopes are ignored. */
    NOSCOPE,
    /** Remote peers are sent what they may not read. */
    NOPERM,
    /** Remote peers may change what they may not write. */
    NOWRITE,
    /** A device keeps what it may not have any more. */
    NOREVOKE,
    /** What a remote peer is behind on is sent to it whatever the scope says. */
    ECHOLEAK,
    /** The stored lease of the clock is ignored at start. */
    NOLEASE,
    /** The ACK of a unit without news does not wait until what it was compared with is durable. */
    SAMEACK,
    /** Observers see the head instead of the published snapshot. */
    OBSEARLY,
    /** Word of a change counts as the change. */
    LAZYLOST,
    /** Senders send without regard to credit. */
    NOCREDIT,
    /** The size of a document is looked at when all of it has come. */
    NOLIMIT,
    /** Cells are taken whose events the sender does not count among those it knows. */
    BADDOT,
    /** A change is applied with the time of applying it, not of deciding it. */
    APPLYCLOCK,
    /** First contacts compare how many documents there are, not which. */
    RECONCOUNT,
    /** The commit chain is not compared when a remote peer resumes. */
    NOCHAIN,
    /** A leader ignores the CLAIM that deposes it. */
    NOFENCE;

    /** The ablation in force. */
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
