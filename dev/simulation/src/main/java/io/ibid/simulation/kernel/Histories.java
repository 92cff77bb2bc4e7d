package io.ibid.simulation.kernel;

import io.ibid.core.threshold.Ablation;
import io.ibid.simulation.machine.RunTuning;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Runs random single-document histories from their seeds. Stateless. */
public final class Histories {
    private static final int REPLICAS_MIN = 3;

    /** For each merge rule, the action that most often makes the rule matter. */
    private static final Map<Ablation, History.Action> FAVOURITES =
            Collections.unmodifiableMap(new EnumMap<>(Map.ofEntries(
                    Map.entry(Ablation.LWWDROP, History.Action.TRANSACTION),
                    Map.entry(Ablation.NOFLOOR, History.Action.SEND),
                    Map.entry(Ablation.NOREAP, History.Action.REAP),
                    Map.entry(Ablation.AMNESIA, History.Action.EVICT),
                    Map.entry(Ablation.NOZERO, History.Action.TRANSACTION),
                    Map.entry(Ablation.NOMEM, History.Action.TRANSACTION),
                    Map.entry(Ablation.EXISTUPD, History.Action.INITIAL),
                    Map.entry(Ablation.HIDEINSERT, History.Action.EVICT),
                    Map.entry(Ablation.INITDOT, History.Action.INITIAL),
                    Map.entry(Ablation.INITUNDEL, History.Action.INITIAL),
                    Map.entry(Ablation.INITZERO, History.Action.INITIAL),
                    Map.entry(Ablation.ONETYPE, History.Action.TRANSACTION),
                    Map.entry(Ablation.ARRIVAL, History.Action.TRANSACTION))));

    private Histories() {}

    /** Returns the rules whose absence shows in a single document. */
    public static Set<Ablation> rules() {
        return FAVOURITES.keySet();
    }

    /**
     * Runs the histories of a range of seeds, until one violates an invariant.
     *
     * @return the violation with its seed, or null if there is none
     */
    public static @Nullable String violation(long from, int count, Ablation ablation) {
        for (long seed = from; seed < from + count; seed++) {
            History history = run(seed, ablation);
            if (!history.violations.isEmpty()) {
                return "kernel history " + seed + ": " + history.violations.getFirst();
            }
        }
        return null;
    }

    /**
     * Runs the history of a seed, with three to five replicas. Each seed makes one action five times as frequent as
     * usual.
     */
    static History run(long seed, Ablation ablation) {
        return RunTuning.run(ablation, () -> {
            History history = new History(seed, REPLICAS_MIN + (int) Math.floorMod(seed, 3L));
            history.runRandomHistory(favourite(seed, ablation));
            return history;
        });
    }

    private static History.Action favourite(long seed, Ablation ablation) {
        History.Action[] actions = History.Action.values();
        return FAVOURITES.getOrDefault(ablation, actions[(int) Math.floorMod(seed, (long) actions.length)]);
    }
}
