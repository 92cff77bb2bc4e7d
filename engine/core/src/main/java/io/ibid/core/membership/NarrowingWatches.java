package io.ibid.core.membership;

import io.ibid.core.env.Logs;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.read.Published;
import io.ibid.core.threshold.SyncThreshold;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.slf4j.Logger;

/**
 * The watches whose sessions continue with their {@link RemainingRights} after a loss. A session cannot take a document
 * out of a finished frame, so these sets are evaluated on the loop, before any session reads the commit. A budget bounds
 * that work. Loop only.
 */
final class NarrowingWatches {
    private static final Logger log = Logs.of(NarrowingWatches.class);

    /** What a watch counts in the budget for compiling its rules, in documents. */
    private static final long COMPILE_COST = 1_024;

    private final Map<SetWatch, Membership.Verified> watches = new LinkedHashMap<>();

    /** Returns false if the session must do with an ordinary watch. */
    boolean tryAdd(SetWatch watch, FilledSets issued, Published newest) {
        try {
            return fits(watch, issued) && advance(watch, watch.membership().at(newest), newest);
        } catch (IbidException failure) {
            log.debug("Cannot evaluate the sets on the loop, so an ordinary watch reports the failure", failure);
            return false;
        }
    }

    void remove(SetWatch watch) {
        watches.remove(watch);
    }

    void onCommit(Published state) {
        if (watches.isEmpty()) {
            return;
        }
        for (SetWatch watch : List.copyOf(watches.keySet())) {
            Membership.Verified known = watches.get(watch);
            try {
                if (known != null && !advance(watch, setsAt(watch, known, state), state)) {
                    end(watch);
                }
            } catch (IbidException failure) {
                watch.close();
                watch.listener().onFailed(failure);
            }
        }
    }

    /** Called when changes may have been missed. */
    void endAll() {
        List.copyOf(watches.keySet()).forEach(NarrowingWatches::end);
    }

    private static void end(SetWatch watch) {
        watch.close();
        watch.listener().onChanged();
    }

    private static FilledSets setsAt(SetWatch watch, Membership.Verified known, Published state) {
        return known.sets().holdAt(state, known.position(), 0)
                ? known.sets()
                : watch.membership().at(state);
    }

    private boolean advance(SetWatch watch, FilledSets sets, Published state) {
        if (!fits(watch, sets) || !Objects.requireNonNull(watch.remaining()).narrowPublished(sets)) {
            return false;
        }
        Membership.Verified verified = new Membership.Verified(sets, state.position());
        watches.put(watch, verified);
        watch.onVerified(verified, /* hasEnteredIndex= */ false);
        return true;
    }

    private boolean fits(SetWatch watch, FilledSets sets) {
        Membership.Verified known = watches.get(watch);
        if (known != null && cost(sets) <= cost(known.sets())) {
            return true;
        }
        long others = watches.entrySet().stream()
                .filter(entry -> !entry.getKey().equals(watch))
                .mapToLong(entry -> cost(entry.getValue().sets()))
                .sum();
        return !SyncThreshold.SET_NARROWING_DOCUMENTS.isExceededBy(others + cost(sets));
    }

    private static long cost(FilledSets sets) {
        return COMPILE_COST + sets.documentsRead();
    }
}
