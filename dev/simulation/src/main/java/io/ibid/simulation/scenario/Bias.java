package io.ibid.simulation.scenario;

import io.ibid.core.threshold.Ablation;
import io.ibid.simulation.machine.Machine;
import io.ibid.simulation.population.Population;
import io.ibid.simulation.population.Population.Spread;
import io.ibid.simulation.population.Topology;
import io.ibid.simulation.workload.Traffic;
import java.util.SplittableRandom;

/**
 * Builds plans in which a disabled rule soon causes a violation. They have few peers, so that actions often interact,
 * and many of the actions that the rule concerns. One object builds one plan.
 */
public final class Bias {
    private final SplittableRandom random;
    private final int count;
    private Topology shape = Topology.RANDOM;
    private Spread spread = Spread.EQUAL;
    private double faultsPerSecond;
    private double subscriptionChangesPerSecond = Traffic.NEVER;
    private double scopesPerSecond = Traffic.NEVER;
    private int powerCutPercent;
    private int evictPercent;
    private int deletePercent = 10;
    private int watchPercent;
    private boolean hasSlowDisks;
    private boolean hasLittleCredit;
    private int textCharactersMax = Traffic.TEXT_CHARACTERS_MAX;

    private Bias(SplittableRandom random, int peers) {
        this.random = random;
        this.count = peers > 0 ? peers : random.nextInt(3, 7);
        this.faultsPerSecond = random.nextDouble(0.3, 3);
        this.powerCutPercent = random.nextInt(0, 100);
        this.evictPercent = random.nextInt(3, 8);
    }

    /**
     * Returns the plan of a seed in which the rule matters.
     *
     * @param ablation that rule, to disable it; otherwise NONE
     */
    public static RunPlan plan(long seed, int peers, Ablation rule, Ablation ablation) {

        Scenario scenario = Scenarios.of(rule);
        if (scenario != null) {
            return Scenarios.plan(seed, ablation, rule, scenario);
        }
        Bias bias = new Bias(new SplittableRandom(seed * 31 + 17), peers);
        bias.favour(rule);
        return bias.plan(seed, ablation);
    }

    private void favour(Ablation rule) {
        switch (rule) {
            case SKIP_DEPARTURES, SKIP_HELD_INQUIRY -> {
                shape = random.nextBoolean() ? Topology.STAR : Topology.TREE;
                spread = Spread.SHRINKING;
                evictPercent = 0;
                deletePercent = 0;
            }
            case IGNORE_WIDER_FILTER, IGNORE_SCOPES, REPAIR_OUT_OF_SCOPE -> scopesPerSecond = random.nextDouble(0.5, 3);
            case BACKFILL_BEFORE_LIVE_LANE -> {
                subscriptionChangesPerSecond = random.nextDouble(2, 6);
                evictPercent = 0;
            }
            case IGNORE_CLOCK_LEASE -> {
                faultsPerSecond = random.nextDouble(4, 8);
                powerCutPercent = 0;
            }
            case ACK_NO_OP_BEFORE_FSYNC -> {
                shape = Topology.FULL_MESH;
                hasSlowDisks = true;
                powerCutPercent = 100;
                faultsPerSecond = random.nextDouble(3, 6);
                evictPercent = 0;
            }
            case OBSERVE_BEFORE_FSYNC -> {
                watchPercent = 100;
                hasSlowDisks = true;
            }
            case IGNORE_CREDIT -> {
                hasLittleCredit = true;
                textCharactersMax = 60_000;
            }
            default -> {
                // The default traffic is enough.
            }
        }
    }

    private RunPlan plan(long seed, Ablation ablation) {
        Traffic drawn = Traffic.draw(random, count);
        Traffic traffic = new Traffic(
                drawn.collections(),
                drawn.tenants(),
                drawn.documentsPerTenant(),
                drawn.busyMs(),
                drawn.writesPerSecond(),
                faultsPerSecond,
                Traffic.NEVER,
                subscriptionChangesPerSecond,
                scopesPerSecond,
                powerCutPercent,
                evictPercent,
                deletePercent,
                watchPercent,
                textCharactersMax);
        Population population = Population.of(random, count, shape, spread, traffic.collections(), traffic.tenants());
        Machine machine = Machine.draw(random);
        return new RunPlan(
                seed,
                ablation,
                population,
                new Machine(
                        machine.latencyUsMax(),
                        machine.workUsMax(),
                        hasSlowDisks ? 200_000 : machine.syncUsMax(),
                        machine.bytesPerSecond(),
                        machine.clockSkewMsMax(),
                        16 << 10,
                        hasLittleCredit ? 1_024 : machine.creditBytes(),
                        machine.stagedBytesInMemoryMax(),
                        machine.unitBytesMax(),
                        false),
                traffic);
    }
}
