package io.ibid.simulation.scenario;

import io.ibid.core.threshold.Ablation;
import io.ibid.simulation.population.Population;
import io.ibid.simulation.population.SimulatedQuery;
import io.ibid.simulation.population.Topology;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * An upstream server, two regional servers and three devices write and delete, while servers restart and lose their
 * upstream. Then a regional server evicts a change that no other running peer has, and the upstream must still get it.
 */
public final class RegionScenario implements Scenario {
    private static final int UPSTREAM = 0;
    private static final int NORTH = 1;
    private static final int SOUTH = 2;
    private static final int NORTH_TILL = 3;
    private static final int NORTH_KITCHEN = 4;
    private static final int SOUTH_TILL = 5;
    private static final int PEERS = 6;

    private final long seed;

    private RegionScenario(long seed) {
        this.seed = seed;
    }

    /** Returns the plan of a seed. The oracles check a regional server like a device, by its subscriptions. */
    public static RunPlan plan(long seed) {
        SortedSet<SimulatedQuery> all = new TreeSet<>(List.of(SimulatedQuery.whole(ScenarioDriver.COLLECTION)));
        List<Integer> parents = List.of(UPSTREAM, UPSTREAM, UPSTREAM, NORTH, NORTH, SOUTH);
        List<List<Integer>> dials = List.of(
                List.of(), List.of(UPSTREAM), List.of(UPSTREAM), List.of(NORTH), List.of(NORTH), List.of(SOUTH));
        List<Boolean> servers = List.of(true, false, false, false, false, false);
        Population population =
                new Population(Topology.TREE, parents, dials, servers, Collections.nCopies(PEERS, all), false);
        return Scenarios.plan(seed, Ablation.NONE, population, new RegionScenario(seed));
    }

    @Override
    public void play(ScenarioDriver driver) {
        SplittableRandom random = new SplittableRandom(seed);
        driver.makeRegional(NORTH, SOUTH);
        driver.start(UPSTREAM, NORTH, SOUTH, NORTH_TILL, NORTH_KITCHEN, SOUTH_TILL);
        for (int step = 0; step < 30; step++) {
            act(driver, random);
            driver.runUpTo(500);
        }

        driver.stop(UPSTREAM);
        driver.put(NORTH_TILL, "order");
        driver.await(() -> driver.shows(NORTH_KITCHEN, "order"));
        driver.requireSeen(NORTH_KITCHEN, "order", NORTH_TILL);

        driver.stop(NORTH_TILL, NORTH_KITCHEN);
        driver.evict(NORTH, "order");
        if (random.nextBoolean()) {
            driver.stop(NORTH);
            driver.start(NORTH);
        }
        driver.start(UPSTREAM);
        driver.await(() -> driver.shows(SOUTH_TILL, "order"));
        driver.requireSeen(SOUTH_TILL, "order", NORTH_TILL);
        driver.start(NORTH_TILL, NORTH_KITCHEN);
    }

    private static void act(ScenarioDriver driver, SplittableRandom random) {
        int peer = random.nextInt(PEERS);
        String id = String.valueOf(random.nextInt(5));
        switch (random.nextInt(6)) {
            case 0 -> {
                int server = random.nextInt(3);
                driver.stop(server);
                driver.put(NORTH_TILL + random.nextInt(3), id);
                driver.start(server);
            }
            case 1 -> driver.resetLink();
            case 2 -> {
                if (driver.shows(peer, id)) {
                    driver.delete(peer, id);
                }
            }
            default -> driver.put(peer, id);
        }
    }
}
