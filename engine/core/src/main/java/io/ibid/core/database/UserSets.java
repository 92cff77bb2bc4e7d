package io.ibid.core.database;

import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.SetMembers;
import io.ibid.core.store.decision.SetsUpdate;
import io.ibid.core.store.image.SetTable;

/**
 * The newest sets of one user under one template, and the losses that the store has yet to record. Loop only, except for
 * {@link #permissions}.
 */
final class UserSets {
    private SetTable.State state;
    private volatile Permissions permissions;

    /** The values lost since the last {@link #beginSaving}. */
    private SetMembers lost = SetMembers.EMPTY;

    /** The lost values of the update that is being written, or whose write has failed. */
    private SetMembers saving = SetMembers.EMPTY;

    UserSets(Permissions rules, SetTable.State state) {
        this.state = state;
        this.permissions = rules.withMembers(state.held().members());
    }

    SetTable.State state() {
        return state;
    }

    /** Returns the full rights. Any thread. */
    Permissions permissions() {
        return permissions;
    }

    void moveTo(SetTable.State next) {
        lost = lost.plus(state.held().members().minus(next.held().members()));
        permissions = permissions.withMembers(next.held().members());
        state = next;
    }

    SetsUpdate unsaved() {
        return new SetsUpdate(state, saving.plus(lost));
    }

    SetsUpdate beginSaving() {
        SetsUpdate update = unsaved();
        saving = update.lost();
        lost = SetMembers.EMPTY;
        return update;
    }

    void onSaved() {
        saving = SetMembers.EMPTY;
    }
}
