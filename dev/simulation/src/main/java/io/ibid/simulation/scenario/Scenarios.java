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
    static final long PURGE_MS = 70_000;
    /** The number of successive updates in a large mesh. */
    private static final int UPDATES = 100;

    private Scenarios() {}

    /** Returns the scenario that exercises this rule, or null if random runs do. */
    public static @Nullable Scenario of(Ablation rule) {
        return switch (rule) {
            case SKIP_REPAIRS -> driver -> zombie(driver, false);
            case DROP_QUEUED_REPAIRS -> driver -> zombie(driver, true);
            case KEEP_EXPIRED_RESUME_TOKENS -> Scenarios::longAbsence;
            case PURGE_BEFORE_DELIVERY -> driver -> deletionWithoutServer(driver, false);
            case WITHHELD_COUNTS_AS_DELIVERED -> driver -> deletionWithoutServer(driver, true);
            case NO_CUSTODY -> Scenarios::onlyCopyEvicted;
            case IGNORE_WIDER_FILTER -> Scenarios::closedForAWhile;
            case RECONCILE_BY_COUNT -> Scenarios::equalCounts;
            case SKIP_COMMIT_CHAIN_CHECK -> driver -> restored(driver, "y");
            case ONE_ACTOR_PER_STORE -> driver -> restored(driver, "x");
            case IGNORE_READ_RIGHTS -> driver -> locked(driver, 1, 2);
            case IGNORE_WRITE_RIGHTS -> driver -> locked(driver, 2, 1);
            case KEEP_AFTER_RIGHT_ENDS -> Scenarios::readRightWithdrawn;
            case ACK_NO_OP_BEFORE_FSYNC -> Scenarios::duplicateBeforeFsync;
            case DIGEST_COUNTS_AS_CHANGE -> Scenarios::digestOnly;
            case RESUME_AFTER_FILTER_CHANGE -> BackfillScenarios::closedWhileBroken;
            case RESUME_DROPS_NEEDED -> BackfillScenarios::brokenAfterNeed;
            case RESUME_IN_COMMIT_ORDER -> BackfillScenarios::brokenInIdOrder;
            case CUT_BEFORE_CATCH_UP -> BackfillScenarios::besideManyChanges;
            case EARLY_ROWS_BEFORE_LIVE_LANE -> BackfillScenarios::aheadOfTheLiveLane;
            case EARLY_ROWS_FROM_EVERY_SENDER -> BackfillScenarios::besideAnotherSender;
            case RELAY_DURING_EARLY_ROWS -> BackfillScenarios::passedOnEarly;
            case CHECK_SIZE_AFTER_ARRIVAL -> HostilePeer::endlessDocument;
            case ACCEPT_UNCOVERED_CELLS -> HostilePeer::unknownEvent;
            case READ_CLOCK_WHEN_APPLYING -> Replicas::follow;
            default -> null;
        };
    }

    /** Returns the peers of this rule's scenario. */
    static Population population(Ablation rule) {
        if (rule == Ablation.ACK_NO_OP_BEFORE_FSYNC) {
            return serverAndTwoDevices();
        }
        if (BackfillScenarios.RULES.contains(rule)) {
            return BackfillScenarios.population(rule);
        }
        if (rule == Ablation.DIGEST_COUNTS_AS_CHANGE) {
            return triangleAndLeaf();
        }
        boolean hasServer = rule != Ablation.KEEP_EXPIRED_RESUME_TOKENS && rule != Ablation.RECONCILE_BY_COUNT;
        SortedSet<SimulatedQuery> all = new TreeSet<>(List.of(SimulatedQuery.whole(ScenarioDriver.COLLECTION)));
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
    public static void weeksOfAbsence(ScenarioDriver driver, SplittableRandom random) {
        for (int round = 0; round < 8; round++) {
            boolean isMeeting = round % 3 == 2;
            int[] present = IntStream.range(0, 3)
                    .filter(peer -> isMeeting || random.nextInt(3) > 0)
                    .toArray();
            driver.start(present);
            for (int i = random.nextInt(6); i > 0 && present.length > 0; i--) {
                int author = present[random.nextInt(present.length)];
                String id = String.valueOf(random.nextInt(4));
                if (random.nextBoolean()) {
                    driver.put(author, id);
                } else if (driver.shows(author, id)) {
                    driver.delete(author, id);
                }
                driver.runUpTo(1_000);
            }
            // The long wait lets the peers purge their expired tombstones.
            driver.run(random.nextBoolean() || isMeeting ? 70_000 : random.nextInt(3_000));
            driver.stop(present);
            driver.passDays(1 + random.nextInt(8));
        }
    }

    /** Returns the peers of {@link #weeksOfAbsence}: two devices and a server, all linked with each other. */
    public static Population serverAndTwoDevices() {
        SortedSet<SimulatedQuery> all = new TreeSet<>(List.of(SimulatedQuery.whole(ScenarioDriver.COLLECTION)));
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
        List<String> collections = List.of(ScenarioDriver.COLLECTION);
        return Population.of(random, peers, Topology.RANDOM, Population.Spread.EQUAL, collections, 1);
    }

    /**
     * A few peers write many documents at once. Then many peers write a few each, while some peers stop and restart.
     *
     * @param progress receives occasional progress messages
     */
    public static void largeMeshUpdates(
            ScenarioDriver driver, SplittableRandom random, int peers, int documents, Consumer<String> progress) {
        int authors = Math.max(1, documents / 50);
        driver.start(IntStream.range(0, peers).toArray());
        for (int author = 0; author < authors; author++) {
            int first = author;
            driver.put(
                    random.nextInt(peers),
                    IntStream.range(0, documents)
                            .filter(id -> id % authors == first)
                            .mapToObj(String::valueOf)
                            .toArray(String[]::new));
        }
        for (int update = 0; update < UPDATES; update++) {
            driver.put(random.nextInt(peers), String.valueOf(random.nextInt(documents)));
            driver.runUpTo(100);
            if (update % 10 == 0) {
                int peer = random.nextInt(peers);
                driver.stop(peer);
                driver.runUpTo(1_000);
                driver.start(peer);
                progress.accept(update + " of " + UPDATES + " updates are written");
            }
        }
        progress.accept("all updates are written; waiting until all peers have them and are idle");
    }

    /** Returns the plan of a rule's scenario. */
    public static RunPlan plan(long seed, Ablation ablation, Ablation rule, Scenario scenario) {
        RunPlan plan = plan(seed, ablation, population(rule), scenario);
        return switch (rule) {
            case ACK_NO_OP_BEFORE_FSYNC -> plan.with(plan.machine().withSlowDisks());
            case RESUME_AFTER_FILTER_CHANGE, RESUME_IN_COMMIT_ORDER ->
                plan.with(plan.machine().slow(200_000));
            case CUT_BEFORE_CATCH_UP -> plan.with(plan.machine().inPieces().distant());
            case EARLY_ROWS_BEFORE_LIVE_LANE ->
                plan.with(plan.machine().slow(300_000).showing().distant());
            case EARLY_ROWS_FROM_EVERY_SENDER, RELAY_DURING_EARLY_ROWS ->
                plan.with(plan.machine().slow(100_000).showing());
            case CHECK_SIZE_AFTER_ARRIVAL, ACCEPT_UNCOVERED_CELLS ->
                plan.with(Machine.quick(8 << 20, 1 << 20, 256 << 20)).without(HostilePeer.NUMBER);
            default -> plan;
        };
    }

    /** Returns a plan that runs only this scenario. */
    public static RunPlan plan(long seed, Ablation ablation, Population population, Scenario scenario) {
        SplittableRandom random = new SplittableRandom(seed * 31 + 17);
        return new RunPlan(
                seed,
                ablation,
                population,
                Machine.draw(random),
                Traffic.draw(random, population.size()),
                Long.MAX_VALUE,
                Collections.emptySortedSet(),
                scenario,
                RunPlan.Kind.PLAIN,
                null,
                false);
    }

    /**
     * A peer was away while a document was deleted, and sends it to a peer that has purged the tombstone. Only the
     * server still has the tombstone.
     */
    private static void zombie(ScenarioDriver driver, boolean isLinkLost) {
        driver.ignorePurgeRecords();
        driver.start(0, 1, 2);
        driver.put(1, "x");
        driver.await(() -> driver.shows(0, "x") && driver.shows(2, "x") && driver.isCaughtUp(2, 1));
        driver.stop(2);
        driver.delete(1, "x");
        driver.await(() -> !driver.shows(0, "x") && driver.isCaughtUp(0, 1));
        driver.stop(0, 1);
        driver.passDays(DAYS);
        driver.start(0, 1);
        driver.put(1, "y");
        driver.run(PURGE_MS);
        driver.put(1, "z");
        if (isLinkLost) {
            driver.await(() -> driver.isCaughtUp(0, 1));
            driver.silence(0, 1);
        }
        driver.start(2);
        if (isLinkLost) {
            driver.await(() -> driver.hasRepairsFor(0, 1));
            driver.run(1_000);
            driver.stop(1);
            driver.heal(0, 1);
            driver.start(1);
        }
    }

    /** In a mesh without a server, a peer returns with a document whose tombstone the others have purged. */
    private static void longAbsence(ScenarioDriver driver) {
        driver.start(0, 1);
        driver.put(0, "x");
        driver.await(() -> driver.shows(1, "x") && driver.isCaughtUp(1, 0));
        driver.stop(1);
        driver.delete(0, "x");
        driver.stop(0);
        driver.passDays(DAYS);
        driver.start(0);
        driver.run(PURGE_MS);
        driver.put(0, "y");
        driver.start(1, 2);
    }

    /** A device deletes a document that a server has. The server receives the deletion only after more than a week. */
    private static void deletionWithoutServer(ScenarioDriver driver, boolean isWithheld) {
        driver.ignorePurgeRecords();
        driver.start(0, 1);
        driver.put(1, "x");
        driver.await(() -> driver.shows(0, "x") && driver.isCaughtUp(0, 1));
        if (isWithheld) {
            driver.scope(1, SyncScope.SMALL_PEERS_ONLY);
        } else {
            driver.stop(0);
        }
        driver.delete(1, "x");
        driver.run(2_000);
        driver.stop(1);
        driver.passDays(DAYS);
        driver.start(1);
        driver.run(PURGE_MS);
        driver.put(1, "y");
        driver.run(2_000);
        if (isWithheld) {
            driver.scope(1, SyncScope.ALL_PEERS);
        } else {
            driver.start(0);
        }
    }

    /** Away from the server, a device evicts the document of a neighbour that is gone. */
    private static void onlyCopyEvicted(ScenarioDriver driver) {
        driver.start(0, 1, 2);
        driver.put(1, "y");
        driver.await(() -> driver.isCaughtUp(0, 1));
        driver.stop(0);
        driver.put(2, "x");
        driver.await(() -> driver.shows(1, "x"));
        driver.stop(2);
        driver.evict(1, "x");
        driver.start(0);
        driver.await(() -> driver.shows(0, "x"));
        driver.requireSeen(0, "x", 2);
        driver.start(2);
    }

    /** A scope withholds a document, and then opens again. */
    private static void closedForAWhile(ScenarioDriver driver) {
        driver.start(0, 1, 2);
        driver.put(1, "x");
        driver.await(() -> driver.shows(0, "x") && driver.shows(2, "x"));
        driver.scope(1, SyncScope.LOCAL_PEER_ONLY);
        driver.put(1, "y");
        driver.await(() -> driver.isCaughtUp(0, 1) && driver.isCaughtUp(2, 1));
        driver.scope(1, SyncScope.ALL_PEERS);
    }

    /**
     * Peer 1 permits no remote peer to read or write a document, so the document must neither leave nor reach peer 1.
     */
    private static void locked(ScenarioDriver driver, int author, int reader) {
        driver.lock(1, "x");
        driver.start(0, 1, 2);
        driver.put(author, "x");
        driver.put(author, "y");
        driver.await(() -> driver.shows(reader, "y"));
        driver.run(2_000);
        driver.requireUnseen(reader, "x");
    }

    /** Peer 1 loses the right to read a document that it has just changed, and later regains it. */
    private static void readRightWithdrawn(ScenarioDriver driver) {
        driver.start(0, 1);
        driver.put(0, "x", "y");
        driver.await(() -> driver.shows(1, "x"));
        driver.stop(0);
        driver.put(1, "x");
        driver.stop(1);
        driver.forbid(1, "x");
        driver.start(1);
        driver.run(PURGE_MS);
        driver.requireUnseen(1, "x"); // it is retained, since nobody else has that change
        driver.start(0);
        driver.run(PURGE_MS);
        driver.requireUnseen(1, "x");
        driver.requireSeen(0, "x", 1);
        driver.put(0, "x");
        driver.run(2_000);
        driver.requireUnseen(1, "x");
        driver.stop(0, 1);
        driver.allow(1);
        driver.start(0, 1);
        driver.await(() -> driver.shows(1, "x"));
        driver.requireSeen(1, "x", 0);
    }

    /**
     * A document arrives over two links, the second time before its fsync. A peer that acknowledges the second copy
     * must have the document.
     */
    private static void duplicateBeforeFsync(ScenarioDriver driver) {
        driver.start(0, 1, 2);
        for (int i = 0; i < 20; i++) {
            String id = String.valueOf(i);
            driver.put(0, id);
            for (int ms = 0; ms < 400; ms++) {
                if (driver.shows(1, id) && driver.isCaughtUp(2, 1) && !driver.shows(2, id)) {
                    throw new Violation("I9", "peer 2 has acknowledged " + id + " to peer 1, and does not have it");
                }
                driver.run(1);
            }
        }
    }

    /** Returns three peers that are linked with each other, and a fourth that is linked only with peer 1. */
    private static Population triangleAndLeaf() {
        SortedSet<SimulatedQuery> all = new TreeSet<>(List.of(SimulatedQuery.whole(ScenarioDriver.COLLECTION)));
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
    private static void digestOnly(ScenarioDriver driver) {
        driver.start(0, 1, 2, 3);
        for (int i = 0; i < 3; i++) {
            String id = "known" + i;
            driver.silence(0, 1);
            driver.put(0, id);
            driver.await(() -> driver.shows(1, id));
            driver.heal(0, 1);
            driver.run(2_000);
        }
        driver.stop(2);
        driver.run(1_000);
        driver.put(0, "new");
        driver.await(() -> driver.isCaughtUp(1, 0));
        if (!driver.shows(1, "new")) {
            throw new Violation("I9", "peer 1 has acknowledged new to peer 0, and does not have it");
        }
    }

    /** Two peers that have never met have the same number of documents, but different ones. */
    private static void equalCounts(ScenarioDriver driver) {
        driver.start(0);
        driver.put(0, "x");
        driver.stop(0);
        driver.start(1);
        driver.put(1, "y");
        driver.start(0);
    }

    /** A folder is rolled back without a sign, and is written before a peer that has seen more can report that. */
    private static void restored(ScenarioDriver driver, String rewrittenId) {
        driver.start(0, 1, 2);
        driver.put(1, "x");
        driver.await(() -> driver.isCaughtUp(0, 1) && driver.isCaughtUp(2, 1));
        PowerCutStorage backup = driver.backup(1);
        driver.put(1, "x");
        driver.await(() -> driver.isCaughtUp(0, 1) && driver.isCaughtUp(2, 1));
        driver.cut(0, 1);
        driver.cut(1, 2);
        driver.stop(1);
        driver.restore(1, backup, false);
        driver.start(1);
        driver.put(1, rewrittenId);
        driver.put(1, "z");
        driver.heal(0, 1);
        driver.heal(1, 2);
    }
}
