package io.ibid.core.store.decision;

import io.ibid.core.auth.SetMembers;
import io.ibid.core.store.hidden.WriteRightsHistory;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.SetRows;
import io.ibid.core.store.image.SetTable;
import io.ibid.core.store.image.SidePut;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The newest sets of a login, on their way into the {@link SetTable}. One change stores the members, the epoch and the values
 * whose documents must be evicted, so they agree after a crash. Immutable.
 *
 * @param state null if the login has no sets
 * @param lost the values lost since the last stored update. The store may never have had them
 */
public record SetsUpdate(SetTable.@Nullable State state, SetMembers lost) {
    public static final SetsUpdate NONE = new SetsUpdate(null, SetMembers.EMPTY);

    private SetMembers members() {
        return state == null ? SetMembers.EMPTY : state.held().members();
    }

    /** Returns the update for a sweep that must not spare any document, since some may be another user's. */
    SetsUpdate asComplete() {
        return state == null ? this : new SetsUpdate(new SetTable.State(state.held(), List.of()), lost);
    }

    /** Returns whether documents may be forbidden although no stored value is lost. */
    boolean needsFullSweep(Image image) {
        if (state == null) {
            return false;
        }
        SetTable.State stored = SetTable.state(image);
        return stored == null || !state.incomplete().containsAll(stored.incomplete());
    }

    /** Returns the values that the present user has had, and that this update lacks. */
    SetMembers losses(Image image) {
        SetMembers stored =
                SetTable.members(image, LoginTable.presentNumber(image)).members();
        return stored.minus(members()).plus(lost.minus(members()));
    }

    /** @param swept the lost values whose documents are evicted by now */
    List<SidePut> forPresentUser(Image image, SetMembers swept) {
        List<SidePut> puts = new ArrayList<>(SetTable.changeTo(image, LoginTable.presentNumber(image), state));
        SetMembers losses = losses(image);
        SetRows unswept = SetTable.unswept(image);
        puts.addAll(unswept.changeTo(
                image,
                state == null
                        ? SetMembers.EMPTY
                        : unswept.members().minus(swept).minus(members()).plus(losses)));
        puts.addAll(WriteRightsHistory.addValues(image, losses));
        return puts;
    }

    /** The former user's members stay, since they decide which of that user's copies may be sent. */
    List<SidePut> forNextUser(Image image, int number) {
        List<SidePut> puts = new ArrayList<>(SetTable.changeTo(image, number, asComplete().state));
        puts.addAll(SetTable.unswept(image).changeTo(image, SetMembers.EMPTY));
        puts.addAll(WriteRightsHistory.addValues(image, losses(image)));
        return puts;
    }
}
