package io.ibid.simulation.scenario;

import io.ibid.core.threshold.Ablation;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.population.SimulatedQuery;
import java.util.List;

/**
 * Scenarios for the reasons to reject a resume token that neither random runs nor the scenarios of the rules reach.
 * They use the peers of {@link Scenarios#serverAndTwoDevices}.
 */
public final class ResetScenarios {
    /** This exceeds the number of commits whose chain a device keeps, by more than one block of the chain. */
    private static final int COMMITS = 67_000;

    private ResetScenarios() {}

    public static List<RunPlan> plans(long seed) {
        return List.of(
                plan(seed, ResetScenarios::ahead),
                plan(seed, ResetScenarios::old),
                plan(seed, ResetScenarios::filter),
                plan(seed, HostilePeer::foreignToken).without(HostilePeer.NUMBER));
    }

    private static RunPlan plan(long seed, Scenario scenario) {
        return Scenarios.plan(seed, Ablation.NONE, Scenarios.serverAndTwoDevices(), scenario);
    }

    /**
     * A device's folder is restored, and the opening cannot detect the restore. Before its next write, the device meets
     * peers that have seen more of its history.
     */
    private static void ahead(ScenarioDriver driver) {
        driver.start(0, 1, 2);
        driver.put(1, "x");
        PowerCutStorage backup = driver.backup(1);
        for (int i = 0; i < 5; i++) {
            driver.put(1, "x", "y");
        }
        driver.await(() -> driver.isCaughtUp(0, 1) && driver.isCaughtUp(2, 1));
        driver.stop(1);
        driver.restore(1, backup, false);
        driver.start(1);
    }

    /** A peer is away while a device makes so many commits that it can no longer verify that peer's token. */
    private static void old(ScenarioDriver driver) {
        driver.start(1, 2);
        driver.put(1, "x", "y");
        driver.await(() -> driver.isCaughtUp(2, 1));
        driver.stop(2);
        driver.put(1, "x", "z");
        driver.delete(1, "y");
        driver.commitMany(1, COMMITS);
        driver.stop(1);
        driver.start(1);
        driver.run(Scenarios.PURGE_MS);
        driver.put(1, "w");
        driver.start(2);
    }

    /**
     * A device gains the right to a collection for which it had asked in vain, and subscribes to it again. Its token
     * stays valid for its other collection.
     */
    private static void filter(ScenarioDriver driver) {
        SimulatedQuery denied = SimulatedQuery.whole("denied");
        driver.logInAsServer(0);
        driver.allowOnly(1, ScenarioDriver.COLLECTION);
        driver.start(0, 1);
        driver.subscribe(1, denied);
        driver.run(2_000);
        driver.put(0, "x");
        driver.await(() -> driver.isCaughtUp(1, 0));
        driver.cancel(1, denied);
        driver.put(0, "y");
        driver.await(() -> driver.isCaughtUp(1, 0));
        driver.stop(1);
        driver.fill(0, denied.collection(), 3, 10);
        driver.allow(1);
        driver.start(1, 2);
        driver.subscribe(1, denied);
        driver.subscribe(2, denied);
    }
}
