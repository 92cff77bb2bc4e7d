package io.ibid.simulation.scenario;

import io.ibid.core.settings.SyncScope;
import io.ibid.core.threshold.Ablation;
import io.ibid.simulation.machine.Machine;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.oracle.Violation;
import io.ibid.simulation.population.Population;
import io.ibid.simulation.population.SimulatedQuery;
import io.ibid.simulation.population.Topology;
import io.ibid.simulation.workload.Traffic;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What must happen for a rule to matter that chance hardly ever meets. Three peers in a row that all want everything: 0
 * and 1 are linked, and 1 and 2.
 */
public final class Scenarios {
    /** Past the week for which small peers remember deletions, and within the month of servers. */
    private static final int DAYS = 9;
    /** Until a peer that was started has purged what it may. */
    static final long FORGETTING_MS = 70_000;
    /** Of a crowd, one after the other. */
    private static final int UPDATES = 100;

    private Scenarios() {}

    /** The schedule for runs without this rule; null where chance does. */
    public static @Nullable Scenario of(Ablation rule) {
        return switch (rule) {
            case NOECHO -> stage -> zombie(stage, false);
            case ECHOMEM -> stage -> zombie(stage, true);
            case OLDTOKEN -> Scenarios::longAbsence;
            case NOANCHOR -> stage -> deletionWithoutServer(stage, false);
            case ANCHORACK -> stage -> deletionWithoutServer(stage, true);
            case NOTAG -> Scenarios::closedForAWhile;
            case RECONCOUNT -> Scenarios::strangers;
            case NOCHAIN -> stage -> restored(stage, "y");
            case ONEACTOR -> stage -> restored(stage, "x");
            case NOPERM -> stage -> locked(stage, 1, 2);
            case NOWRITE -> stage -> locked(stage, 2, 1);
            case NOREVOKE -> Scenarios::withdrawn;
            case SAMEACK -> Scenarios::secondHand;
            case LAZYLOST -> Scenarios::hearsay;
            case TAGCUT -> BackfillScenarios::closedWhileBroken;
            case NEEDLOST -> BackfillScenarios::brokenAfterNeed;
            case SPLITBACKFILL -> BackfillScenarios::besideManyChanges;
            case PROGLANE -> BackfillScenarios::aheadOfTheLiveLane;
            case PROGMULTI -> BackfillScenarios::besideAnotherSender;
            case DIRTYCUT -> BackfillScenarios::passedOnEarly;
            case NOLIMIT -> HostilePeer::endlessDocument;
            case BADDOT -> HostilePeer::unknownEvent;
            case APPLYCLOCK -> Replicas::follow;
            default -> null;
        };
    }

    /** The peers of the schedule for this rule. */
    static Population population(Ablation rule) {
        if (rule == Ablation.SAMEACK) {
            return family();
        }
        if (BackfillScenarios.RULES.contains(rule)) {
            return BackfillScenarios.population(rule);
        }
        if (rule == Ablation.LAZYLOST) {
            return friends();
        }
        boolean hasServer = rule != Ablation.OLDTOKEN && rule != Ablation.RECONCOUNT;
        SortedSet<SimulatedQuery> all = new TreeSet<>(List.of(SimulatedQuery.whole(Stage.COLLECTION)));
        return new Population(
                Topology.CHAIN,
                List.of(0, 0, 1),
                List.of(List.of(), List.of(0), List.of(1)),
                List.of(hasServer, false, false),
                List.of(all, all, all),
                false);
    }

    /**
     * Small peers that come and go for weeks, together and alone, write and delete. All meet the server before it
     * purges.
     *
     * @param random what happens when
     */
    public static void seasons(Stage stage, SplittableRandom random) {
        for (int round = 0; round < 8; round++) {
            boolean isMeeting = round % 3 == 2;
            int[] present = IntStream.range(0, 3)
                    .filter(peer -> isMeeting || random.nextInt(3) > 0)
                    .toArray();
            stage.start(present);
            for (int i = random.nextInt(6); i > 0 && present.length > 0; i--) {
                int author = present[random.nextInt(present.length)];
                String id = String.valueOf(random.nextInt(4));
                if (random.nextBoolean()) {
                    stage.put(author, id);
                } else if (stage.shows(author, id)) {
                    stage.delete(author, id);
                }
                stage.runUpTo(1_000);
            }
            // Until what may be purged is purged.
            stage.run(random.nextBoolean() || isMeeting ? 70_000 : random.nextInt(3_000));
            stage.stop(present);
            stage.passDays(1 + random.nextInt(8));
        }
    }

    /** The peers of {@link #seasons}: two small ones, and a server that both know. */
    public static Population family() {
        SortedSet<SimulatedQuery> all = new TreeSet<>(List.of(SimulatedQuery.whole(Stage.COLLECTION)));
        return new Population(
                Topology.FULL_MESH,
                List.of(0, 0, 0),
                List.of(List.of(), List.of(0), List.of(0, 1)),
                List.of(true, false, false),
                List.of(all, all, all),
                false);
    }

    /** Everybody takes everything; a tree, and half as many links more. */
    public static Population crowd(SplittableRandom random, int peers) {
        List<String> collections = List.of(Stage.COLLECTION);
        return Population.of(random, peers, Topology.RANDOM, Population.Spread.EQUAL, collections, 1);
    }

    /**
     * A few write many documents at once, and then many write a few each, while some peers die and come back.
     *
     * @param progress is told now and then how far it is
     */
    public static void floods(
            Stage stage, SplittableRandom random, int peers, int documents, Consumer<String> progress) {
        int authors = Math.max(1, documents / 50);
        stage.start(IntStream.range(0, peers).toArray());
        for (int author = 0; author < authors; author++) {
            int first = author;
            stage.put(
                    random.nextInt(peers),
                    IntStream.range(0, documents)
                            .filter(id -> id % authors == first)
                            .mapToObj(String::valueOf)
                            .toArray(String[]::new));
        }
        for (int update = 0; update < UPDATES; update++) {
            stage.put(random.nextInt(peers), String.valueOf(random.nextInt(documents)));
            stage.runUpTo(100);
            if (update % 10 == 0) {
                int peer = random.nextInt(peers);
                stage.stop(peer);
                stage.runUpTo(1_000);
                stage.start(peer);
                progress.accept(update + " of " + UPDATES + " updates are written");
            }
        }
        progress.accept("all updates are written; until everybody has them and is quiet");
    }

    /** The run of a rule's schedule. */
    public static RunPlan plan(long seed, Ablation ablation, Ablation rule, Scenario schedule) {
        RunPlan plan = plan(seed, ablation, population(rule), schedule);
        return switch (rule) {
            case SAMEACK -> plan.with(plan.machine().withSlowDisks());
            case TAGCUT -> plan.with(plan.machine().slow(200_000));
            case SPLITBACKFILL -> plan.with(plan.machine().inPieces().distant());
            case PROGLANE -> plan.with(plan.machine().slow(300_000).showing().distant());
            case PROGMULTI, DIRTYCUT -> plan.with(plan.machine().slow(100_000).showing());
            case NOLIMIT, BADDOT ->
                plan.with(Machine.quick(8 << 20, 1 << 20, 256 << 20)).without(HostilePeer.NUMBER);
            default -> plan;
        };
    }

    /** A run in which this happens and nothing else. */
    public static RunPlan plan(long seed, Ablation ablation, Population population, Scenario schedule) {
        SplittableRandom random = new SplittableRandom(seed * 31 + 17);
        return new RunPlan(
                seed,
                ablation,
                population,
                Machine.draw(random),
                Traffic.draw(random, population.size()),
                Long.MAX_VALUE,
                Collections.emptySortedSet(),
                schedule,
                RunPlan.Kind.PLAIN,
                null);
    }

    /**
     * A peer was away while a document was deleted, and brings it back to a peer that has purged the tombstone. Only
     * the server still knows.
     */
    private static void zombie(Stage stage, boolean isLinkLost) {
        stage.ignorePurgeRecords();
        stage.start(0, 1, 2);
        stage.put(1, "x");
        stage.await(() -> stage.shows(0, "x") && stage.shows(2, "x") && stage.isCaughtUp(2, 1));
        stage.stop(2);
        stage.delete(1, "x");
        stage.await(() -> !stage.shows(0, "x") && stage.isCaughtUp(0, 1));
        stage.stop(0, 1);
        stage.passDays(DAYS);
        stage.start(0, 1);
        stage.put(1, "y");
        stage.run(FORGETTING_MS);
        stage.put(1, "z");
        if (isLinkLost) {
            stage.await(() -> stage.isCaughtUp(0, 1));
            stage.silence(0, 1);
        }
        stage.start(2);
        if (isLinkLost) {
            stage.await(() -> stage.hasRepairsFor(0, 1));
            stage.run(1_000);
            stage.stop(1);
            stage.heal(0, 1);
            stage.start(1);
        }
    }

    /** Without a server, a peer comes back who has a document whose tombstone the others have purged. */
    private static void longAbsence(Stage stage) {
        stage.start(0, 1);
        stage.put(0, "x");
        stage.await(() -> stage.shows(1, "x") && stage.isCaughtUp(1, 0));
        stage.stop(1);
        stage.delete(0, "x");
        stage.stop(0);
        stage.passDays(DAYS);
        stage.start(0);
        stage.run(FORGETTING_MS);
        stage.put(0, "y");
        stage.start(1, 2);
    }

    /** A document is deleted that a server has; the server hears of it only after more than a week. */
    private static void deletionWithoutServer(Stage stage, boolean isWithheld) {
        stage.ignorePurgeRecords();
        stage.start(0, 1);
        stage.put(1, "x");
        stage.await(() -> stage.shows(0, "x") && stage.isCaughtUp(0, 1));
        if (isWithheld) {
            stage.scope(1, SyncScope.SMALL_PEERS_ONLY);
        } else {
            stage.stop(0);
        }
        stage.delete(1, "x");
        stage.run(2_000);
        stage.stop(1);
        stage.passDays(DAYS);
        stage.start(1);
        stage.run(FORGETTING_MS);
        stage.put(1, "y");
        stage.run(2_000);
        if (isWithheld) {
            stage.scope(1, SyncScope.ALL_PEERS);
        } else {
            stage.start(0);
        }
    }

    /** A scope keeps a document away, and opens again. */
    private static void closedForAWhile(Stage stage) {
        stage.start(0, 1, 2);
        stage.put(1, "x");
        stage.await(() -> stage.shows(0, "x") && stage.shows(2, "x"));
        stage.scope(1, SyncScope.LOCAL_PEER_ONLY);
        stage.put(1, "y");
        stage.await(() -> stage.isCaughtUp(0, 1) && stage.isCaughtUp(2, 1));
        stage.scope(1, SyncScope.ALL_PEERS);
    }

    /** Peer 1 guards a document that a peer writes: it goes neither out nor in. */
    private static void locked(Stage stage, int author, int reader) {
        stage.lock(1, "x");
        stage.start(0, 1, 2);
        stage.put(author, "x");
        stage.put(author, "y");
        stage.await(() -> stage.shows(reader, "y"));
        stage.run(2_000);
        stage.requireUnseen(reader, "x");
    }

    /** Peer 1 may no more have a document that it has just changed; later it may again. */
    private static void withdrawn(Stage stage) {
        stage.start(0, 1);
        stage.put(0, "x", "y");
        stage.await(() -> stage.shows(1, "x"));
        stage.stop(0);
        stage.put(1, "x");
        stage.stop(1);
        stage.forbid(1, "x");
        stage.start(1);
        stage.run(FORGETTING_MS);
        stage.requireUnseen(1, "x"); // it is retained, since nobody else has that change
        stage.start(0);
        stage.run(FORGETTING_MS);
        stage.requireUnseen(1, "x");
        stage.requireSeen(0, "x", 1);
        stage.put(0, "x");
        stage.run(2_000);
        stage.requireUnseen(1, "x");
        stage.stop(0, 1);
        stage.allow(1);
        stage.start(0, 1);
        stage.await(() -> stage.shows(1, "x"));
        stage.requireSeen(1, "x", 0);
    }

    /**
     * A document comes over two links, the second time while it is still on its way to the disk. Who then says to have
     * it must have it.
     */
    private static void secondHand(Stage stage) {
        stage.start(0, 1, 2);
        for (int i = 0; i < 20; i++) {
            String id = String.valueOf(i);
            stage.put(0, id);
            for (int ms = 0; ms < 400; ms++) {
                if (stage.shows(1, id) && stage.isCaughtUp(2, 1) && !stage.shows(2, id)) {
                    throw new Violation("I9", "peer 2 has acknowledged " + id + " to peer 1, and does not have it");
                }
                stage.run(1);
            }
        }
    }

    /** Three who are linked with each other, and a fourth who only knows the second. */
    private static Population friends() {
        SortedSet<SimulatedQuery> all = new TreeSet<>(List.of(SimulatedQuery.whole(Stage.COLLECTION)));
        return new Population(
                Topology.RANDOM,
                List.of(0, 0, 0, 1),
                List.of(List.of(), List.of(0), List.of(0, 1), List.of(1)),
                List.of(false, false, false, false),
                List.of(all, all, all, all),
                false);
    }

    /**
     * Peer 1 gets changes from 2 before 0 can send them, and then 2 is gone. Who acknowledges what it was only told of
     * must have it.
     */
    private static void hearsay(Stage stage) {
        stage.start(0, 1, 2, 3);
        for (int i = 0; i < 3; i++) {
            String id = "known" + i;
            stage.silence(0, 1);
            stage.put(0, id);
            stage.await(() -> stage.shows(1, id));
            stage.heal(0, 1);
            stage.run(2_000);
        }
        stage.stop(2);
        stage.run(1_000);
        stage.put(0, "new");
        stage.await(() -> stage.isCaughtUp(1, 0));
        if (!stage.shows(1, "new")) {
            throw new Violation("I9", "peer 1 has acknowledged new to peer 0, and does not have it");
        }
    }

    /** Two who have never met have as many documents, but others. */
    private static void strangers(Stage stage) {
        stage.start(0);
        stage.put(0, "x");
        stage.stop(0);
        stage.start(1);
        stage.put(1, "y");
        stage.start(0);
    }

    /** A folder is rolled back without a sign, and is written before a peer that has seen more can report that. */
    private static void restored(Stage stage, String rewrittenId) {
        stage.start(0, 1, 2);
        stage.put(1, "x");
        stage.await(() -> stage.isCaughtUp(0, 1) && stage.isCaughtUp(2, 1));
        PowerCutStorage backup = stage.backup(1);
        stage.put(1, "x");
        stage.await(() -> stage.isCaughtUp(0, 1) && stage.isCaughtUp(2, 1));
        stage.cut(0, 1);
        stage.cut(1, 2);
        stage.stop(1);
        stage.restore(1, backup, false);
        stage.start(1);
        stage.put(1, rewrittenId);
        stage.put(1, "z");
        stage.heal(0, 1);
        stage.heal(1, 2);
    }
}
