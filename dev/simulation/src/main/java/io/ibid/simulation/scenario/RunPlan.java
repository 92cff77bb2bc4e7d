package io.ibid.simulation.scenario;

import io.ibid.core.env.LinkProfile;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.sync.subscription.Priority;
import io.ibid.core.sync.wire.Limits;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.simulation.machine.Machine;
import io.ibid.simulation.oracle.MeshOracle;
import io.ibid.simulation.population.Population;
import io.ibid.simulation.population.SimulatedQuery;
import io.ibid.simulation.workload.Backlog;
import io.ibid.simulation.workload.Traffic;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The plan of one run, which is drawn from its seed. Each seed draws every parameter anew, so many seeds together reach
 * combinations that no handwritten test would. Immutable.
 *
 * @param ablation the rule to disable
 * @param stepsMax the greatest number of actions
 * @param absent the peers that never start, to see whether the run also fails without them
 * @param scenario the scripted scenario that replaces the random actions; null in most runs
 * @param tuning the thresholds of all peers; null for those of production
 * @param hasPriorities whether subscriptions get random priorities
 */
public record RunPlan(
        long seed,
        Ablation ablation,
        Population population,
        Machine machine,
        Traffic traffic,
        long stepsMax,
        SortedSet<Integer> absent,
        @Nullable Scenario scenario,
        Kind kind,
        @Nullable Tuning tuning,
        boolean hasPriorities) {

    /** How the faults of a run are timed. */
    public enum Kind {
        /** Faults occur at random moments, or as a scenario specifies. */
        PLAIN,
        /** Faults occur while messages are in flight. */
        STORM,
        /** A storm in a network that meets the conditions of causal order throughout. */
        ORDERED,
        /** A storm with logins and attachments, on slow links that keep breaking. */
        SHOP,
        /** A storm among moving devices that choose their own links over radios. */
        RADIO
    }

    private static final int CROWD = 100;
    /** The share of ordered storms among those without logins and radios. */
    private static final int ORDERED_PERCENT = 70;

    /** The time that the calm phase allows for reading and committing one page of a surplus offer. */
    private static final long OFFERED_PAGE_MS = 500;

    private static final long OVERTIME_MS = 15_000;
    private static final long IDLE_TIMEOUT_MS = 120_000;

    /** The time for one HELD request, whose responses wait for the disk. */
    private static final long HELD_REQUEST_MS = 500;

    /** Creates a plan with random actions, all peers and no limit of steps. */
    public RunPlan(long seed, Ablation ablation, Population population, Machine machine, Traffic traffic) {
        this(
                seed,
                ablation,
                population,
                machine,
                traffic,
                Long.MAX_VALUE,
                Collections.emptySortedSet(),
                null,
                Kind.PLAIN,
                null,
                false);
    }

    /** Returns a copy with other machines. */
    public RunPlan with(Machine other) {
        return new RunPlan(
                seed, ablation, population, other, traffic, stepsMax, absent, scenario, kind, tuning, hasPriorities);
    }

    /** Returns a copy in which subscriptions get random priorities. */
    public RunPlan withPriorities() {
        return new RunPlan(
                seed, ablation, population, machine, traffic, stepsMax, absent, scenario, kind, tuning, true);
    }

    /** Returns the priority that the peer gives the query throughout the run. */
    public Priority priority(int peer, SubscriptionQuery query) {
        long draw = (seed * 1_019 + peer) * 31 + query.canonicalText().hashCode();
        return hasPriorities ? Priority.values()[new SplittableRandom(draw).nextInt(4)] : Priority.NORMAL;
    }

    /** Returns a copy with other traffic. */
    public RunPlan with(Traffic other) {
        return new RunPlan(
                seed, ablation, population, machine, other, stepsMax, absent, scenario, kind, tuning, hasPriorities);
    }

    /** Returns a copy with other thresholds. */
    public RunPlan with(Tuning other) {
        return new RunPlan(
                seed,
                ablation,
                population,
                machine,
                traffic,
                stepsMax,
                absent,
                scenario,
                kind,
                endsWithBacklog() ? keepingInterruptedTransfers(other) : other,
                hasPriorities);
    }

    /**
     * Keeps the production limits for interrupted transfers. Progress is not guaranteed if a receiver drops its staged
     * changes before the next session can use them.
     */
    private static Tuning keepingInterruptedTransfers(Tuning tuning) {
        Tuning kept = tuning;
        for (SyncThreshold limit : List.of(
                SyncThreshold.INTERRUPTED_BACKFILL_MS,
                SyncThreshold.REUSABLE_BYTES,
                SyncThreshold.REUSABLE_SEGMENTS,
                SyncThreshold.COMPARED_RUN_BYTES)) {
            kept = kept.with(limit, limit.range().production());
        }
        return kept;
    }

    private RunPlan as(Kind other) {
        return new RunPlan(
                seed, ablation, population, machine, traffic, stepsMax, absent, scenario, other, tuning, hasPriorities);
    }

    /** Returns a copy in which this peer never starts. */
    RunPlan without(int peer) {
        return only(stepsMax, new TreeSet<>(List.of(peer)));
    }

    /** Returns a copy with a limit of steps, and without these peers. */
    public RunPlan only(long steps, SortedSet<Integer> without) {
        return new RunPlan(
                seed, ablation, population, machine, traffic, steps, without, scenario, kind, tuning, hasPriorities);
    }

    /**
     * Draws the plan of a plain run.
     *
     * @param peers the number of peers. With 0, most seeds have 10 to 30, and a third have 3 to 9
     */
    public static RunPlan of(long seed, int peers, Ablation ablation) {
        if (ablation != Ablation.NONE) {
            return Bias.plan(seed, peers, ablation, ablation);
        }
        SplittableRandom random = new SplittableRandom(seed * 31 + 17);
        int drawn = random.nextInt(3) == 0 ? random.nextInt(3, 10) : random.nextInt(10, 31);
        int count = peers > 0 ? peers : drawn;
        Traffic traffic = Traffic.draw(random, count);
        Population population = Population.draw(random, count, traffic.collections(), traffic.tenants());
        return new RunPlan(seed, ablation, population, Machine.draw(random), traffic);
    }

    /** Draws a storm: few peers with many documents, on slow machines with small chunks. */
    public static RunPlan ofStorm(long seed, int peers, Ablation ablation) {
        SplittableRandom random = new SplittableRandom(seed * 31 + 18);
        boolean isHectic = random.nextBoolean();
        int drawn = random.nextInt(2, isHectic ? 4 : 6);
        Traffic traffic = isHectic ? Traffic.hectic(random) : Traffic.sparse(random);
        int count = peers > 0 ? peers : drawn;
        boolean isOrdered = new SplittableRandom(seed * 67 + 7).nextInt(100) < ORDERED_PERCENT;
        Population population = isOrdered
                ? Population.ordered(random, count, traffic.collections(), traffic.tenants())
                : Population.draw(random, count, traffic.collections(), traffic.tenants());
        return new RunPlan(seed, ablation, population, Machine.cramped(random), traffic)
                .as(isOrdered ? Kind.ORDERED : Kind.STORM);
    }

    /** Draws a shop: a server and a few devices with changing users. Half of these runs end with a {@link Backlog}. */
    public static RunPlan ofShop(long seed, int peers) {
        SplittableRandom random = new SplittableRandom(seed * 31 + 19);
        int drawn = random.nextInt(2, 5);
        Traffic traffic = Traffic.ofShop(random);
        List<SimulatedQuery> common = random.nextBoolean() ? List.of(Backlog.SUBSCRIPTION) : List.of();
        Population population = Population.ofShop(random, peers > 0 ? peers : drawn, traffic.collections(), common);
        Machine machine = Machine.cramped(random).slow(random.nextLong(5_000, 50_000));
        return new RunPlan(seed, Ablation.NONE, population, machine, traffic).as(Kind.SHOP);
    }

    /** Draws a storm among three to ten peers with radios. */
    public static RunPlan ofRadios(long seed, int peers) {
        SplittableRandom random = new SplittableRandom(seed * 31 + 20);
        int drawn = random.nextInt(3, 11);
        Traffic traffic = Traffic.overRadios(random);
        Population population =
                Population.ofRadios(random, peers > 0 ? peers : drawn, traffic.collections(), traffic.tenants());
        return new RunPlan(seed, Ablation.NONE, population, Machine.cramped(random), traffic).as(Kind.RADIO);
    }

    public boolean hasRadios() {
        return kind == Kind.RADIO;
    }

    public boolean isStormy() {
        return kind != Kind.PLAIN;
    }

    public boolean isOrdered() {
        return kind == Kind.ORDERED;
    }

    public boolean isShop() {
        return kind == Kind.SHOP;
    }

    public boolean endsWithBacklog() {
        return population.queries().getFirst().contains(Backlog.SUBSCRIPTION);
    }

    /** Whether the run has so many peers that the oracles check only a sample. */
    public boolean isCrowd() {
        return peers() > CROWD;
    }

    /**
     * Whether peers are restored from backups at random times. That holds in a third of the runs with tiny thresholds.
     */
    public boolean restoresFolders() {
        return tuning != null && seed % 3 == 0;
    }

    /** Whether faults affect the files of some peers. That holds in a quarter of the storms with tiny thresholds. */
    public boolean damagesFiles() {
        return tuning != null && isStormy() && new SplittableRandom(seed * 71 + 11).nextInt(4) == 0;
    }

    /**
     * Whether the peer runs on sorted files. In storms with file faults, two of three peers do.
     */
    public boolean isOnFiles(int peer) {
        return damagesFiles() && new SplittableRandom(seed * 1_019 + peer).nextInt(3) > 0;
    }

    /**
     * Whether the peer has the {@code power_profile} BACKGROUND. In a fifth of the random runs, about half of the
     * devices do.
     */
    public boolean isInBackground(int peer) {
        return scenario == null
                && ablation == Ablation.NONE
                && !population.servers().get(peer)
                && new SplittableRandom(seed * 61 + 5).nextInt(5) == 0
                && new SplittableRandom(seed * 1_013 + peer).nextBoolean();
    }

    /** How long a dead link may go unnoticed beyond the usual timeout: two minutes if a peer is in the background. */
    private long idleTimeoutMs() {
        return IntStream.range(0, peers()).anyMatch(this::isInBackground) ? IDLE_TIMEOUT_MS : 0;
    }

    /**
     * Returns the time that peers get to converge. A restored or salvaged peer is a new store, and peers first wait for
     * a backfill of the former one. Surplus documents are offered one page per commit, so tiny pages take longer.
     */
    public long calmMs() {
        long restoreMs = restoresFolders() || damagesFiles() ? SyncThreshold.PROGRESSIVE_SYNC_WAIT_MS.value() : 0;
        long offeredPages = traffic.documents() / SyncThreshold.OFFERED_PAGE_DOCUMENTS.value();
        return traffic.calmMs() + restoreMs + idleTimeoutMs() + offeredPages * OFFERED_PAGE_MS;
    }

    /**
     * Returns the extra time that peers get if they are still active after {@link #calmMs}. Each lane asks about every
     * document by HELD, so tiny requests take longer.
     */
    public long overtimeMs() {
        long requestsPerLane = traffic.documents() / SyncThreshold.HELD_CANDIDATES.value();
        return OVERTIME_MS + Limits.LANES * requestsPerLane * HELD_REQUEST_MS;
    }

    /** Returns how long an empty unit may wait: a peer with many sessions sends it with the next keepalive of the link. */
    public long heartbeatMs() {
        LinkProfile slowest = hasRadios() ? LinkProfile.BLUETOOTH_LE : LinkProfile.LAN;
        long keepaliveMs = SyncThreshold.KEEPALIVE_INTERVAL_MS.range().production() * slowest.keepalivePercent() / 100;
        return 2 * keepaliveMs + idleTimeoutMs();
    }

    public MeshOracle.Conditions conditions() {
        boolean changesSubscriptions =
                isStormy() || hasPriorities || traffic.subscriptionChangesPerSecond() > Traffic.NEVER;
        return new MeshOracle.Conditions(population, machine, absent, scenario != null, changesSubscriptions, isShop());
    }

    public int peers() {
        return population.size();
    }
}
