package io.ibid.core.auth;

/**
 * The complete sets of a device's user, as the device last learned them. Immutable.
 *
 * <p>Invariant: a resume token or a checkpoint whose tags have this epoch covers the documents of all members that are
 * not pending. So a loss never voids a position, and neither does a gain until the server starts to send its documents.
 *
 * @param pending the members whose documents the server has not started to send
 * @param epoch the server chooses a new one whenever it starts to send the documents of the pending members
 * @param evaluatedAtMs the server's wall time at which the sets had these members
 */
public record HeldSets(SetMembers members, SetMembers pending, long epoch, long evaluatedAtMs) {
    /** No position has this epoch, so the next session reconciles the collections whose rules name sets. */
    public static final long NO_EPOCH = 0;

    public static final HeldSets NONE = new HeldSets(SetMembers.EMPTY, SetMembers.EMPTY, NO_EPOCH, 0);

    /** Returns other members in the same epoch. The new ones are pending. */
    public HeldSets changedTo(SetMembers next, long atMs) {
        SetMembers waiting = epoch == NO_EPOCH
                ? SetMembers.EMPTY
                : pending.minus(members.minus(next)).plus(next.minus(members));
        return new HeldSets(next, waiting, epoch, atMs);
    }

    /**
     * Returns the sets after a login or an exchange of the same user, unless these are newer. A truncated set of the
     * credential proves no loss. A loss ends the epoch, because only a reconciliation then brings the signatures of the
     * documents that have become read-only.
     */
    public HeldSets adopt(LoginSets login) {
        if (login.evaluatedAtMs() <= evaluatedAtMs) {
            return this;
        }
        SetMembers next = login.permissions().members();
        for (String set : login.truncated()) {
            next = next.with(set, members.of(set).plus(next.of(set)));
        }
        HeldSets adopted = changedTo(next, login.evaluatedAtMs());
        return members.minus(next).isEmpty() ? adopted : adopted.withoutEpoch();
    }

    public HeldSets withoutEpoch() {
        return new HeldSets(members, SetMembers.EMPTY, NO_EPOCH, evaluatedAtMs);
    }
}
