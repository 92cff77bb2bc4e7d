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
 * Scenarios for the rules that random runs rarely exercise. Most use a chain of three peers that subscribe to
 * everything: peer 1 is linked with peers 0 and 2.
 */
public final class Scenarios {
    /** Longer than the week for which devices keep tombstones, and shorter than the month for which servers do. */
    private static final int DAYS = 9;
    /** The time after its start by which a peer has purged its expired tombstones. */
    static final long FORGETTING_MS = 70_000;
    /** The number of successive updates in a large mesh. */
    private static final int UPDATES = 100;

    private Scenarios() {}

    /** Returns the scenario that exercises this rule, or null if random runs do. */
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

    /** Returns the peers of this rule's scenario. */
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
     * Devices start and stop for weeks, together and alone, and write and delete. All of them meet the server before it
     * purges their tombstones.
     *
     * @param random decides the actions and their times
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
            // The long wait lets the peers purge their expired tombstones.
            stage.run(random.nextBoolean() || isMeeting ? 70_000 : random.nextInt(3_000));
            stage.stop(present);
            stage.passDays(1 + random.nextInt(8));
        }
    }

    /** Returns the peers of {@link #seasons}: two devices and a server, all linked with each other. */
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

    /**
     * Draws a large mesh in which every peer subscribes to everything: a tree, and on average half as many links again.
     */
    public static Population crowd(SplittableRandom random, int peers) {
        List<String> collections = List.of(Stage.COLLECTION);
        return Population.of(random, peers, Topology.RANDOM, Population.Spread.EQUAL, collections, 1);
    }

    /**
     * A few peers write many documents at once. Then many peers write a few each, while some peers stop and restart.
     *
     * @param progress receives occasional progress messages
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

    /** Returns the plan of a rule's scenario. */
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

    /** Returns a plan that runs only this scenario. */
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
     * A peer was away while a document was deleted, and sends it to a peer that has purged the tombstone. Only the
     * server still has the tombstone.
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

    /** In a mesh without a server, a peer returns with a document whose tombstone the others have purged. */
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

    /** A device deletes a document that a server has. The server receives the deletion only after more than a week. */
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

    /** A scope withholds a document, and then opens again. */
    private static void closedForAWhile(Stage stage) {
        stage.start(0, 1, 2);
        stage.put(1, "x");
        stage.await(() -> stage.shows(0, "x") && stage.shows(2, "x"));
        stage.scope(1, SyncScope.LOCAL_PEER_ONLY);
        stage.put(1, "y");
        stage.await(() -> stage.isCaughtUp(0, 1) && stage.isCaughtUp(2, 1));
        stage.scope(1, SyncScope.ALL_PEERS);
    }

    /**
     * Peer 1 permits no remote peer to read or write a document, so the document must neither leave nor reach peer 1.
     */
    private static void locked(Stage stage, int author, int reader) {
        stage.lock(1, "x");
        stage.start(0, 1, 2);
        stage.put(author, "x");
        stage.put(author, "y");
        stage.await(() -> stage.shows(reader, "y"));
        stage.run(2_000);
        stage.requireUnseen(reader, "x");
    }

    /** Peer 1 loses the right to read a document that it has just changed, and later regains it. */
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
     * A document arrives over two links, the second time before its fsync. A peer that acknowledges the second copy
     * must have the document.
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

    /** Returns three peers that are linked with each other, and a fourth that is linked only with peer 1. */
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
     * Peer 1 gets changes from peer 2 before peer 0 can send them, and then peer 2 stops. Peer 1 must not acknowledge a
     * change of which it has received only a digest.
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

    /** Two peers that have never met have the same number of documents, but different ones. */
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
