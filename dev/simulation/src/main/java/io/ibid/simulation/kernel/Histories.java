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
                    Map.entry(Ablation.DROP_LOSING_SIBLINGS, History.Action.TRANSACTION),
                    Map.entry(Ablation.SKIP_FLOOR_CHECK, History.Action.SEND),
                    Map.entry(Ablation.PURGE_WITHOUT_RECORD, History.Action.REAP),
                    Map.entry(Ablation.KEEP_ACTOR_AFTER_EVICT, History.Action.EVICT),
                    Map.entry(Ablation.INCREMENT_OPENS_EPOCH, History.Action.TRANSACTION),
                    Map.entry(Ablation.REMOVAL_FORGETS_EPOCH, History.Action.TRANSACTION),
                    Map.entry(Ablation.UPDATE_WRITES_EXIST, History.Action.INITIAL),
                    Map.entry(Ablation.INSERT_KEEPS_HIDDEN_CELLS, History.Action.EVICT),
                    Map.entry(Ablation.INITIAL_TAKES_FRESH_DOT, History.Action.INITIAL),
                    Map.entry(Ablation.INITIAL_OVER_TOMBSTONE, History.Action.INITIAL),
                    Map.entry(Ablation.INITIAL_ZERO_OPENS_EPOCH, History.Action.INITIAL),
                    Map.entry(Ablation.ONE_SLOT_FOR_ALL_TYPES, History.Action.TRANSACTION),
                    Map.entry(Ablation.SHOW_LAST_ARRIVED_TYPE, History.Action.TRANSACTION))));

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
