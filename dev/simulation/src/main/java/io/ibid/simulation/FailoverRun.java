package io.ibid.simulation;

import io.ibid.core.database.Database;
import io.ibid.core.replication.LogRecord;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.check.Finding;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.ThresholdCoverage;
import io.ibid.core.threshold.Tuning;
import io.ibid.simulation.failover.Clients;
import io.ibid.simulation.failover.FailoverContext;
import io.ibid.simulation.failover.FailoverFaults;
import io.ibid.simulation.failover.SimulatedLog;
import io.ibid.simulation.failover.SimulatedServer;
import io.ibid.simulation.machine.Machine;
import io.ibid.simulation.machine.RunTuning;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.network.SimulatedNetwork;
import io.ibid.simulation.network.VirtualTime;
import io.ibid.simulation.oracle.Violation;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One seeded run of a cluster: three servers on a simulated log, with clients and a device, under faults. Then the
 * faults end, and the cluster must recover by itself. At last the log loses records, which every replica must notice.
 * docs/internals/replication.md lists the invariants C1 to C6.
 */
public final class FailoverRun {
    private static final int SERVERS = 3;
    private static final long FAULTS_US = 60_000_000;
    private static final long RECOVERY_US = 300_000_000;

    /**
     * @param events how often each kind of event happened
     * @param trace the last lines of the trace
     * @param hash the hash of the whole trace
     */
    public record Report(
            long seed,
            SortedMap<String, Integer> events,
            @Nullable Violation violation,
            List<String> trace,
            long hash) {

        public int count(String event) {
            return events.getOrDefault(event, 0);
        }

        @Override
        public String toString() {
            return "seed " + seed + ": " + count("lead") + " terms, " + count("commit") + " writes acknowledged, "
                    + count("cluster/outcome-unknown") + " unknown, " + count("torn") + " torn entries: "
                    + (violation == null ? "no violations" : violation.getMessage());
        }
    }

    private final VirtualTime time = new VirtualTime();
    private final SortedMap<String, Integer> events = new TreeMap<>();
    private final SplittableRandom random;
    private final Trace trace;
    private final SimulatedLog log;
    private final List<SimulatedServer> servers;
    private final Clients clients;
    private final FailoverFaults faults;
    private final Database device;

    private FailoverRun(long seed, Consumer<String> listener) {
        this.random = new SplittableRandom(seed);
        this.trace = new Trace(time, listener);
        this.log = new SimulatedLog(time, random.split());
        SimulatedNetwork network = new SimulatedNetwork(time, random.split(), 5_000, 1L << 40);
        long batchBytes = random.nextBoolean() ? random.nextLong(1_000, 10_000) : Long.MAX_VALUE;
        FailoverContext run =
                new FailoverContext(time, random.split(), log, network, batchBytes, this::note, leader -> {});
        this.servers = IntStream.range(0, SERVERS)
                .mapToObj(number -> new SimulatedServer(run, "server-" + number))
                .toList();
        this.clients = new Clients(run, servers);
        this.faults = new FailoverFaults(run, servers);
        Machine machine = Machine.quick(8 << 20, 1 << 20, 256 << 20);
        this.device = new SimulatedPeer(time, network, machine, random.split(), 0, false, SimulatedPeer.DATABASE)
                .start(List.of(FailoverContext.ADDRESS), Clients.queries())
                .database();
    }

    /**
     * Runs one seed. Odd seeds have tiny thresholds, and all seeds have tiny log fragments.
     *
     * @param listener receives every line of the trace
     */
    public static Report run(long seed, Ablation ablation, ThresholdCoverage coverage, Consumer<String> listener) {
        Tuning tuning = (seed % 2 == 0 ? Tuning.production() : Tuning.tiny(seed))
                .with(StoreThreshold.LOG_FRAGMENT_BYTES, 100 + Math.floorMod(seed * 131, 900))
                .with(ablation)
                .recordingTo(coverage);
        return RunTuning.run(tuning, () -> new FailoverRun(seed, listener).play(seed));
    }

    private Report play(long seed) {
        Violation violation = null;
        try {
            faults.start(FAULTS_US);
            requestUntil(FAULTS_US);
            time.runUntil(FAULTS_US);
            recover();
            events.put("torn", log.tornEntries());
            loseRecords();
        } catch (Violation found) {
            violation = found;
        } catch (RuntimeException | AssertionError e) {
            violation = new Violation("C6", e);
        }
        return new Report(seed, events, violation, trace.last(), trace.hash());
    }

    private void note(String who, String what, Object with) {
        events.merge(what, 1, Integer::sum);
        trace.add(who, what, with);
    }

    /** Requests come in bursts, so that they share records and are in flight when a fault strikes. */
    private void requestUntil(long endUs) {
        if (time.nowUs() >= endUs) {
            return;
        }
        clients.request();
        if (random.nextInt(20) == 0) {
            clients.writeOn(device);
        }
        if (random.nextInt(40) == 0) {
            time.after(random.nextLong(3_000), faults::strike);
        }
        time.after(random.nextLong(random.nextInt(4) == 0 ? 800_000 : 2_000), () -> requestUntil(endUs));
    }

    private void recover() {
        note("simulator", "calm", "");
        SimulatedServer chosen = faults.end();
        int before = clients.acknowledgedWrites();
        await("a write is acknowledged", () -> {
            chosen.lead(); // repeated, as in placement, because a late CLAIM may depose the chosen leader
            clients.request();
            return clients.acknowledgedWrites() > before;
        });
        await("the device and all replicas have everything", () -> {
            chosen.lead();
            Database leader = clients.soleLeader();
            return leader != null
                    && clients.hasConverged(leader, leader)
                    && clients.hasConverged(device, leader)
                    && servers.stream().allMatch(SimulatedServer::isAtEndOfLog);
        });
        clients.verify("the leader", Objects.requireNonNull(clients.soleLeader()));
        clients.verify("the device", device);
        List<String> expected = entries(chosen);
        for (SimulatedServer server : servers) {
            if (!entries(server).equals(expected)) {
                throw new Violation("C4", "the stores of " + server.name() + " and " + chosen.name() + " differ");
            }
        }
        try (Snapshot store = chosen.disk().snapshot()) {
            List<Finding> findings = Check.run(store);
            if (!findings.isEmpty()) {
                throw new Violation("C4", "the store fails its check: " + findings);
            }
        }
    }

    private void await(String what, BooleanSupplier condition) {
        long endUs = time.nowUs() + RECOVERY_US;
        do {
            if (time.nowUs() > endUs) {
                throw new Violation("C6", "the faults have ended, but this never becomes true: " + what);
            }
            time.runUntil(time.nowUs() + 1_000_000);
        } while (!condition.getAsBoolean());
    }

    /** Restarts the servers with disks that are ahead of the log, which may have grown again. */
    private void loseRecords() {
        servers.forEach(server -> server.kill(false));
        List<String> before = entries(servers.getFirst());
        long end = log.end();
        if (end - log.start() < 2) {
            return;
        }
        log.truncate(random.nextLong(log.start(), end));
        boolean regrows = random.nextBoolean();
        note("log", "truncate", log.end() + (regrows ? ", and grow again" : ""));
        while (regrows && log.end() <= end) {
            log.add(new LogRecord.Claim(log.end() + 1, 0, "stranger").encode());
        }
        servers.forEach(SimulatedServer::start);
        servers.forEach(SimulatedServer::lead);
        await("every replica refuses the log", () -> servers.stream().allMatch(server -> server.refusal() != null));
        if (!servers.stream().map(FailoverRun::entries).allMatch(before::equals)) {
            throw new Violation("C4", "a store has changed although its log had lost records");
        }
    }

    private static List<String> entries(SimulatedServer server) {
        List<String> entries = new ArrayList<>();
        try (Snapshot store = server.disk().snapshot();
                Cursor cursor = store.scan(new byte[0], null, false)) {
            while (cursor.next()) {
                entries.add(HexFormat.of().formatHex(cursor.key()) + "="
                        + HexFormat.of().formatHex(cursor.value()));
            }
        }
        return entries;
    }
}
