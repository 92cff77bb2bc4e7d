package io.ibid.simulation.scenario;

import io.ibid.core.threshold.Ablation;
import io.ibid.simulation.machine.PowerCutStorage;
import java.util.List;

/**
 * Scenarios for the reasons to reject a resume token that neither random runs nor the scenarios of the rules reach.
 * They use the peers of {@link Scenarios#family}.
 */
public final class ResetScenarios {
    /** This exceeds the number of commits whose chain a device keeps, by more than one block of the chain. */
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

    /**
     * A folder is restored without a sign. Before its next write, it meets peers that have seen more of its history.
     */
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

    /** A peer is away while a device makes so many commits that it can no longer verify that peer's token. */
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
