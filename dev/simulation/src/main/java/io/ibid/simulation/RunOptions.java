package io.ibid.simulation;

import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.simulation.scenario.RunPlan;
import java.util.SplittableRandom;

/**
 * The options of a run. The seed decides everything else. Immutable.
 *
 * @param peers the number of peers, or 0 to let the seed choose it
 * @param ablation the rule to disable
 * @param isStormy whether faults are aimed at the moments when messages are in flight
 * @param thresholds which runs get tiny thresholds
 * @param shopPercent the percentage of storms that have logins and attachments
 * @param hasRadios whether every storm runs among moving devices with radios
 * @param hasSearch whether every run has full-text and array indexes
 */
public record RunOptions(
        int peers,
        Ablation ablation,
        boolean isStormy,
        Thresholds thresholds,
        int shopPercent,
        boolean hasRadios,
        boolean hasSearch) {

    private static final int SHOP_PERCENT = 25;
    /** The values that thresholds have. Runs with tiny ones also restore folders from backups. */
    public enum Thresholds {
        /** The values of production in every run. */
        PRODUCTION,
        /** Tiny values, drawn from the seed, in every run. */
        TINY,
        /** Tiny values for odd seeds. */
        MIXED
    }

    /** Creates options with the default share of shops. */
    public RunOptions(int peers, Ablation ablation, boolean isStormy, Thresholds thresholds) {
        this(peers, ablation, isStormy, thresholds, SHOP_PERCENT, false, false);
    }

    /** Creates options with the thresholds of production. */
    public RunOptions(int peers, Ablation ablation, boolean isStormy) {
        this(peers, ablation, isStormy, Thresholds.PRODUCTION);
    }

    /** All rules are enabled, and faults occur at random times. */
    public static final RunOptions USUAL = new RunOptions(0, Ablation.NONE, false);

    /** All rules are enabled, and faults occur while messages are in flight. */
    public static final RunOptions STORMY = new RunOptions(0, Ablation.NONE, true);

    /** Returns a copy in which every run has tiny thresholds. */
    public RunOptions tiny() {
        return new RunOptions(peers, ablation, isStormy, Thresholds.TINY, shopPercent, hasRadios, hasSearch);
    }

    /** Returns a copy in which every run is a storm in a shop. */
    public RunOptions inShops() {
        return new RunOptions(peers, ablation, true, thresholds, 100, false, hasSearch);
    }

    /** Returns a copy in which every run is a storm among radios. */
    public RunOptions withRadios() {
        return new RunOptions(peers, ablation, true, thresholds, 0, true, hasSearch);
    }

    /** Returns a copy in which every run has full-text and array indexes. */
    public RunOptions withSearch() {
        return new RunOptions(peers, ablation, isStormy, thresholds, shopPercent, hasRadios, true);
    }

    RunPlan plan(long seed) {
        RunPlan drawn = untuned(seed);
        RunPlan plan = hasSearch ? drawn.with(drawn.traffic().withSearch()) : drawn;
        boolean isTiny = thresholds == Thresholds.TINY || (thresholds == Thresholds.MIXED && seed % 2 != 0);
        return isTiny
                ? plan.with(plan.machine().withSmallBatches(new SplittableRandom(seed)))
                        .with(tuning(seed))
                : plan;
    }

    private RunPlan untuned(long seed) {
        if (hasRadios) {
            return RunPlan.ofRadios(seed, peers);
        }
        if (!isStormy) {
            return RunPlan.of(seed, peers, ablation);
        }
        return new SplittableRandom(seed * 61 + 5).nextInt(100) < shopPercent
                ? RunPlan.ofShop(seed, peers)
                : RunPlan.ofStorm(seed, peers, ablation);
    }

    /**
     * Anti-entropy runs every few seconds in a fifth of the runs. In a quarter, lanes list their changes by id at the
     * first chance, which needs several tiny thresholds together.
     */
    private static Tuning tuning(long seed) {
        Tuning tiny = Tuning.tiny(seed);
        if (seed % 4 == 1) {
            tiny = tiny.with(SyncThreshold.FOREIGN_CHANGES, 1)
                    .with(SyncThreshold.RECENT_CHANGES, 1)
                    .with(SyncThreshold.BACKLOG_STEP_DOCUMENTS, 1)
                    .with(SyncThreshold.SHORTLIST_DOCUMENTS, 1 + Math.floorMod(seed, 3));
        }
        return seed % 5 == 0
                ? tiny.with(SyncThreshold.ANTI_ENTROPY_INTERVAL_MS, 2_400)
                        .with(SyncThreshold.ANTI_ENTROPY_PAUSE_MS, 3_000)
                : tiny;
    }
}
