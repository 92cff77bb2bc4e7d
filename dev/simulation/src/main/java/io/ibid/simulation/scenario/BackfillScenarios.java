package io.ibid.simulation.scenario;

import io.ibid.core.settings.SyncScope;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.simulation.population.Population;
import io.ibid.simulation.population.SimulatedQuery;
import io.ibid.simulation.population.Topology;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Scenarios with a long first backfill. The backfill is interrupted at a certain moment, or is shown progressively
 * while other documents must stay in causal order. Peer 0 is a server, and peer 1 receives the backfill.
 */
final class BackfillScenarios {
    static final Set<Ablation> RULES = Collections.unmodifiableSet(EnumSet.of(
            Ablation.RESUME_AFTER_FILTER_CHANGE,
            Ablation.RESUME_DROPS_NEEDED,
            Ablation.RESUME_IN_COMMIT_ORDER,
            Ablation.CUT_BEFORE_CATCH_UP,
            Ablation.EARLY_ROWS_BEFORE_LIVE_LANE,
            Ablation.EARLY_ROWS_FROM_EVERY_SENDER,
            Ablation.RELAY_DURING_EARLY_ROWS));

    private static final String OTHER = "b";
    private static final SimulatedQuery ALL = SimulatedQuery.whole(ScenarioDriver.COLLECTION);
    private static final SimulatedQuery ALL_OTHERS = SimulatedQuery.whole(OTHER);
    private static final SimulatedQuery SOME =
            new SimulatedQuery(ScenarioDriver.COLLECTION, 1, SimulatedQuery.Form.MUTABLE);
    private static final int LONG = 400;

    private BackfillScenarios() {}

    static Population population(Ablation rule) {
        SortedSet<SimulatedQuery> both = new TreeSet<>(List.of(ALL, ALL_OTHERS));
        SortedSet<SimulatedQuery> one = new TreeSet<>(List.of(ALL));
        SortedSet<SimulatedQuery> some = new TreeSet<>(List.of(SOME, ALL_OTHERS));
        return switch (rule) {
            case RESUME_AFTER_FILTER_CHANGE, RESUME_IN_COMMIT_ORDER -> pair(both);
            case RESUME_DROPS_NEEDED -> pair(some);
            case EARLY_ROWS_BEFORE_LIVE_LANE, CUT_BEFORE_CATCH_UP -> pair(one);
            case EARLY_ROWS_FROM_EVERY_SENDER ->
                new Population(
                        Topology.FULL_MESH,
                        List.of(0, 0, 0),
                        List.of(List.of(), List.of(0, 2), List.of(0)),
                        List.of(true, false, true),
                        List.of(both, one, both),
                        false);
            case RELAY_DURING_EARLY_ROWS ->
                new Population(
                        Topology.CHAIN,
                        List.of(0, 0, 1),
                        List.of(List.of(), List.of(0), List.of(1)),
                        List.of(true, false, false),
                        List.of(one, one, one),
                        false);
            default -> throw new AssertionError(rule);
        };
    }

    private static Population pair(SortedSet<SimulatedQuery> queries) {
        SortedSet<SimulatedQuery> both = new TreeSet<>(List.of(ALL, ALL_OTHERS));
        return new Population(
                Topology.CHAIN,
                List.of(0, 0),
                List.of(List.of(), List.of(0)),
                List.of(true, false),
                List.of(both, queries),
                false);
    }

    /**
     * The sender has skipped a document that a scope withheld, and the scope opens while the backfill is interrupted.
     */
    static void closedWhileBroken(ScenarioDriver driver) {
        driver.start(0);
        driver.fill(0, OTHER, 1, 10);
        driver.fill(0, ScenarioDriver.COLLECTION, 300, LONG);
        driver.scope(0, OTHER, SyncScope.BIG_PEER_ONLY);
        driver.start(1);
        driver.run(300);
        driver.runUpTo(400);
        driver.resetLink();
        driver.scope(0, OTHER, SyncScope.ALL_PEERS);
    }

    /** The link breaks during a backfill in id order, whose last collection was written first. */
    static void brokenInIdOrder(ScenarioDriver driver) {
        driver.start(0);
        driver.fill(0, OTHER, 10, 10);
        driver.fill(0, ScenarioDriver.COLLECTION, SyncThreshold.ID_ORDER_DOCUMENTS.intValue(), LONG / 2);
        driver.start(1);
        driver.awaitMessage("CREDIT");
        driver.runUpTo(100);
        driver.resetLink();
    }

    /**
     * A document enters a query while that query is cancelled, so the receiver must request it again. The link breaks
     * right after that NEED.
     */
    static void brokenAfterNeed(ScenarioDriver driver) {
        driver.start(0, 1);
        driver.put(0, "x");
        driver.kind(0, "x", 0);
        driver.kind(0, "y", 1);
        driver.await(() -> driver.isCaughtUp(1, 0));
        driver.run(1_000);
        driver.cancel(1, SOME);
        driver.run(1_000);
        driver.kind(0, "x", 1);
        driver.run(2_000);
        driver.subscribe(1, SOME);
        driver.awaitMessage("NEED");
        driver.resetLink();
    }

    /**
     * A small collection is backfilled while many documents change in a collection that the peer has subscribed to
     * earlier.
     */
    static void besideManyChanges(ScenarioDriver driver) {
        driver.start(0, 1);
        driver.put(0, "x");
        driver.fill(0, OTHER, 1, 10);
        driver.await(() -> driver.shows(1, "x") && driver.isCaughtUp(1, 0));
        driver.run(1_000);
        driver.subscribe(1, ALL_OTHERS);
        for (int i = 0; i < 40; i++) {
            driver.fill(0, ScenarioDriver.COLLECTION, 20, LONG);
            driver.runUpTo(20);
        }
    }

    /**
     * A collection gets further writes during its progressive backfill. Each write depends on a change in an earlier
     * subscription.
     */
    static void aheadOfTheLiveLane(ScenarioDriver driver) {
        driver.start(0, 1);
        driver.put(0, "x");
        driver.fill(0, OTHER, 50, LONG);
        driver.await(() -> driver.shows(1, "x") && driver.isCaughtUp(1, 0));
        driver.run(1_000);
        driver.subscribe(1, ALL_OTHERS);
        for (int i = 0; i < 40; i++) {
            driver.put(0, "x" + i);
            driver.put(0, "y" + i);
            driver.fill(0, OTHER, 5, LONG);
            driver.runUpTo(10);
        }
    }

    /**
     * A second server has documents that depend on an early version of another one. They arrive before its latest
     * version, in a subscription that must stay in causal order.
     */
    static void besideAnotherSender(ScenarioDriver driver) {
        driver.cut(0, 2);
        driver.cut(1, 2);
        driver.start(0, 1, 2);
        driver.put(0, "w");
        driver.await(() -> driver.shows(1, "w") && driver.isCaughtUp(1, 0));
        driver.run(1_000);
        driver.requireOrder(1, ALL);
        driver.put(2, "question");
        driver.fill(2, ScenarioDriver.COLLECTION, 100, LONG);
        driver.put(2, "question");
        driver.heal(1, 2);
        driver.run(10_000);
    }

    /** A peer shows the first half of a backfill, and then a remote peer with the same subscription connects to it. */
    static void passedOnEarly(ScenarioDriver driver) {
        driver.start(0);
        driver.put(0, "question");
        for (int i = 0; i < 10; i++) {
            driver.fill(0, ScenarioDriver.COLLECTION, 30, LONG);
        }
        driver.put(0, "question");
        driver.start(1);
        driver.await(() -> driver.count(1, ScenarioDriver.COLLECTION) > 0);
        driver.start(2);
        driver.run(5_000);
    }
}
