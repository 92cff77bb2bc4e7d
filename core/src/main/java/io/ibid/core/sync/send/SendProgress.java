package io.ibid.core.sync.send;

/** How far a supplier's partner is, in the supplier's commits. Loop only. */
final class SendProgress {
    private long head;
    /** The newest commit that brought something the partner has not brought itself. */
    private long foreign;

    private long acknowledged;
    /** The CUT under way closes what a wider filter has let through. */
    private boolean isReoffering;
    /** The CUT under way closes a backfill: until its ACK the partner lacks older things than it has acknowledged. */
    private boolean isCompleting;

    /** The session begins at this head of ours. */
    void begun(long atHead) {
        head = atHead;
        foreign = atHead;
    }

    /** The partner says to have everything up to the commit. */
    void acknowledged(long commit) {
        acknowledged = commit;
        isReoffering = false;
        isCompleting = false;
    }

    void published(long commit, boolean isForeign) {
        head = commit;
        if (isForeign) {
            foreign = commit;
        }
    }

    /** @param completes whether it closes a backfill */
    void cut(boolean reoffers, boolean completes) {
        isReoffering |= reoffers;
        isCompleting |= completes;
    }

    /** Whether something happened after the commit that the partner does not know of from itself. */
    boolean isForeignAfter(long commit) {
        return foreign > commit;
    }

    /** The partner has what it acknowledged, and what it has brought itself since. */
    long reached() {
        if (isCompleting) {
            return 0;
        }
        return foreign <= acknowledged ? head : acknowledged;
    }

    /** Whether the CUT under way brings what an earlier filter kept away. */
    boolean isReoffering() {
        return isReoffering;
    }
}
