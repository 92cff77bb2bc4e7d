package io.ibid.simulation;

import io.ibid.core.error.Ablation;

/**
 * What is chosen for a world; its seed says all the rest. Immutable.
 *
 * @param peers how many; 0: as many as the seed says
 * @param ablation rules to leave out
 * @param isStormy whether faults are aimed at the moments in which peers are in the middle of something
 */
public record Climate(int peers, Ablation ablation, boolean isStormy) {
    /** Every rule is in place, and things go wrong at any time. */
    public static final Climate USUAL = new Climate(0, Ablation.NONE, false);

    /** Every rule is in place, and things go wrong at the worst time. */
    public static final Climate STORMY = new Climate(0, Ablation.NONE, true);

    WorldPlan plan(long seed) {
        return isStormy ? Storm.plan(seed, peers, ablation) : WorldPlan.of(seed, peers, ablation);
    }
}
