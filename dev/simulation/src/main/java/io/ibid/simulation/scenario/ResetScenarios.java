package io.ibid.simulation.scenario;

import io.ibid.core.threshold.Ablation;
import io.ibid.simulation.machine.PowerCutStorage;
import java.util.List;

/**
 * The reasons to refuse a resume token to which neither chance nor the schedule of any rule leads. For the peers of
 * {@link Scenarios#family}.
 */
public final class ResetScenarios {
    /** More than those of which a small peer keeps the chain, by more than one of its blocks. */
    private static final int COMMITS = 67_000;

    private ResetScenarios() {}

    public static List<RunPlan> plans(long seed) {
        return List.of(
                plan(seed, ResetScenarios::ahead),
                plan(seed, ResetScenarios::old),
                plan(seed, HostilePeer::foreignToken).without(HostilePeer.NUMBER));
    }

    private static RunPlan plan(long seed, Scenario schedule) {
        return Scenarios.plan(seed, Ablation.NONE, Scenarios.family(), schedule);
    }

    /** A folder is put back unnoticed, and meets those who have seen more of it before it is written. */
    private static void ahead(Stage stage) {
        stage.start(0, 1, 2);
        stage.put(1, "x");
        PowerCutStorage backup = stage.backup(1);
        for (int i = 0; i < 5; i++) {
            stage.put(1, "x", "y");
        }
        stage.await(() -> stage.isCaughtUp(0, 1) && stage.isCaughtUp(2, 1));
        stage.stop(1);
        stage.restore(1, backup, false);
        stage.start(1);
    }

    /** A peer is away while a small peer makes so many commits that it cannot check its token any more. */
    private static void old(Stage stage) {
        stage.start(1, 2);
        stage.put(1, "x", "y");
        stage.await(() -> stage.isCaughtUp(2, 1));
        stage.stop(2);
        stage.put(1, "x", "z");
        stage.delete(1, "y");
        stage.scribble(1, COMMITS);
        stage.stop(1);
        stage.start(1);
        stage.run(Scenarios.FORGETTING_MS);
        stage.put(1, "w");
        stage.start(2);
    }
}
