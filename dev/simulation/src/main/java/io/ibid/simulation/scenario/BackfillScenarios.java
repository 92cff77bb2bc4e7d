package io.ibid.simulation.scenario;

import io.ibid.core.settings.SyncScope;
import io.ibid.core.threshold.Ablation;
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
            Ablation.TAGCUT,
            Ablation.NEEDLOST,
            Ablation.SPLITBACKFILL,
            Ablation.PROGLANE,
            Ablation.PROGMULTI,
            Ablation.DIRTYCUT));

    private static final String OTHER = "b";
    private static final SimulatedQuery ALL = SimulatedQuery.whole(Stage.COLLECTION);
    private static final SimulatedQuery ALL_OTHERS = SimulatedQuery.whole(OTHER);
    private static final SimulatedQuery SOME = new SimulatedQuery(Stage.COLLECTION, 1, SimulatedQuery.Form.MUTABLE);
    private static final int LONG = 400;

    private BackfillScenarios() {}

    static Population population(Ablation rule) {
        SortedSet<SimulatedQuery> both = new TreeSet<>(List.of(ALL, ALL_OTHERS));
        SortedSet<SimulatedQuery> one = new TreeSet<>(List.of(ALL));
        SortedSet<SimulatedQuery> some = new TreeSet<>(List.of(SOME, ALL_OTHERS));
        return switch (rule) {
            case TAGCUT -> pair(both);
            case NEEDLOST -> pair(some);
            case PROGLANE, SPLITBACKFILL -> pair(one);
            case PROGMULTI ->
                new Population(
                        Topology.FULL_MESH,
                        List.of(0, 0, 0),
                        List.of(List.of(), List.of(0, 2), List.of(0)),
                        List.of(true, false, true),
                        List.of(both, one, both),
                        false);
            case DIRTYCUT ->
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
    static void closedWhileBroken(Stage stage) {
        stage.start(0);
        stage.fill(0, OTHER, 1, 10);
        stage.fill(0, Stage.COLLECTION, 300, LONG);
        stage.scope(0, OTHER, SyncScope.BIG_PEER_ONLY);
        stage.start(1);
        stage.run(300);
        stage.runUpTo(400);
        stage.resetLink();
        stage.scope(0, OTHER, SyncScope.ALL_PEERS);
    }

    /**
     * A document enters a query while that query is cancelled, so the receiver must request it again. The link breaks
     * right after that NEED.
     */
    static void brokenAfterNeed(Stage stage) {
        stage.start(0, 1);
        stage.put(0, "x");
        stage.kind(0, "x", 0);
        stage.kind(0, "y", 1);
        stage.await(() -> stage.isCaughtUp(1, 0));
        stage.run(1_000);
        stage.cancel(1, SOME);
        stage.run(1_000);
        stage.kind(0, "x", 1);
        stage.run(2_000);
        stage.subscribe(1, SOME);
        stage.awaitMessage("NEED");
        stage.resetLink();
    }

    /**
     * A small collection is backfilled while many documents change in a collection that the peer has subscribed to
     * earlier.
     */
    static void besideManyChanges(Stage stage) {
        stage.start(0, 1);
        stage.put(0, "x");
        stage.fill(0, OTHER, 1, 10);
        stage.await(() -> stage.shows(1, "x") && stage.isCaughtUp(1, 0));
        stage.run(1_000);
        stage.subscribe(1, ALL_OTHERS);
        for (int i = 0; i < 40; i++) {
            stage.fill(0, Stage.COLLECTION, 20, LONG);
            stage.runUpTo(20);
        }
    }

    /**
     * A collection gets further writes during its progressive backfill. Each write depends on a change in an earlier
     * subscription.
     */
    static void aheadOfTheLiveLane(Stage stage) {
        stage.start(0, 1);
        stage.put(0, "x");
        stage.fill(0, OTHER, 50, LONG);
        stage.await(() -> stage.shows(1, "x") && stage.isCaughtUp(1, 0));
        stage.run(1_000);
        stage.subscribe(1, ALL_OTHERS);
        for (int i = 0; i < 40; i++) {
            stage.put(0, "x" + i);
            stage.put(0, "y" + i);
            stage.fill(0, OTHER, 5, LONG);
            stage.runUpTo(10);
        }
    }

    /**
     * A second server has documents that depend on an early version of another one. They arrive before its latest
     * version, in a subscription that must stay in causal order.
     */
    static void besideAnotherSender(Stage stage) {
        stage.cut(0, 2);
        stage.cut(1, 2);
        stage.start(0, 1, 2);
        stage.put(0, "w");
        stage.await(() -> stage.shows(1, "w") && stage.isCaughtUp(1, 0));
        stage.run(1_000);
        stage.requireOrder(1, ALL);
        stage.put(2, "question");
        stage.fill(2, Stage.COLLECTION, 100, LONG);
        stage.put(2, "question");
        stage.heal(1, 2);
        stage.run(10_000);
    }

    /** A peer shows the first half of a backfill, and then a remote peer with the same subscription connects to it. */
    static void passedOnEarly(Stage stage) {
        stage.start(0);
        stage.put(0, "question");
        for (int i = 0; i < 10; i++) {
            stage.fill(0, Stage.COLLECTION, 30, LONG);
        }
        stage.put(0, "question");
        stage.start(1);
        stage.await(() -> stage.count(1, Stage.COLLECTION) > 0);
        stage.start(2);
        stage.run(5_000);
    }
}
