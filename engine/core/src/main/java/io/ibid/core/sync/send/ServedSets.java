package io.ibid.core.sync.send;

import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.SetMembers;

/**
 * The values of sets for which a sender's lanes have skipped nothing. A loss leaves them at once. A gain is <i>pending</i>
 * until the sender {@linkplain #widen widens} them, and the lanes look up the documents that they have skipped. A value
 * that is lost and returns is a gain too. Loop only.
 */
final class ServedSets {
    /** Invariant: its members are the disjoint union of those of {@link #served} and of {@link #pending}. */
    private Permissions present;

    private Permissions served;
    private SetMembers pending = SetMembers.EMPTY;

    /** The served values that were lost since the last widening. */
    private SetMembers lost = SetMembers.EMPTY;

    /** The values that have joined and left the served ones. A value that has returned is in both. */
    record Shift(SetMembers gained, SetMembers lost) {
        static final Shift NONE = new Shift(SetMembers.EMPTY, SetMembers.EMPTY);

        boolean isEmpty() {
            return gained.isEmpty() && lost.isEmpty();
        }

        /** Omits the values that came and went, so the result is bounded by the sets before and after. */
        Shift followedBy(Shift later) {
            return new Shift(gained.minus(later.lost).plus(later.gained), lost.plus(later.lost.minus(gained)));
        }
    }

    ServedSets(Permissions initial) {
        this.present = initial;
        this.served = initial;
    }

    void changeTo(Permissions next) {
        SetMembers gone = present.members().minus(next.members());
        lost = lost.plus(gone.minus(pending));
        pending = pending.minus(gone).plus(next.members().minus(present.members()));
        served = served.withMembers(served.members().minus(gone));
        present = next;
        assertPartition();
    }

    /** Adds the changes from before the session. */
    void include(Shift earlier) {
        SetMembers unserved = earlier.gained.within(served.members());
        pending = pending.plus(unserved);
        lost = lost.plus(earlier.lost);
        served = served.withMembers(served.members().minus(unserved));
        assertPartition();
    }

    private void assertPartition() {
        if (served.members().size() + pending.size() != present.members().size()) {
            throw new AssertionError("the served and the pending values are not the present ones: " + this);
        }
    }

    boolean hasShifted() {
        return !pending.isEmpty() || !lost.isEmpty();
    }

    /** Serves all present values from now on. The caller must pass the result to every lane. */
    Shift widen() {
        Shift shift = new Shift(pending, lost);
        served = present;
        pending = SetMembers.EMPTY;
        lost = SetMembers.EMPTY;
        return shift;
    }

    Permissions served() {
        return served;
    }

    SetMembers present() {
        return present.members();
    }

    SetMembers pending() {
        return pending;
    }

    @Override
    public String toString() {
        return "present=" + present.members().size() + " served="
                + served.members().size() + " pending=" + pending.size();
    }
}
