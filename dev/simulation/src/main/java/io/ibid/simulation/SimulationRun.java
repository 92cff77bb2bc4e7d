package io.ibid.simulation;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.Commit;
import io.ibid.core.store.Decided;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.Touch;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.decision.WriteSettings;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.wire.Message;
import io.ibid.simulation.disk.Destruction;
import io.ibid.simulation.disk.Inspection;
import io.ibid.simulation.fault.Faults;
import io.ibid.simulation.fault.FileFaults;
import io.ibid.simulation.fault.Restores;
import io.ibid.simulation.fault.Roaming;
import io.ibid.simulation.fault.Storm;
import io.ibid.simulation.machine.FileDisk;
import io.ibid.simulation.machine.Machine;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.machine.RunTuning;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.machine.Simulation;
import io.ibid.simulation.network.SimulatedNetwork;
import io.ibid.simulation.network.SimulatedNetwork.Connection;
import io.ibid.simulation.network.VirtualTime;
import io.ibid.simulation.oracle.AntiEntropyFilter;
import io.ibid.simulation.oracle.Guarantees;
import io.ibid.simulation.oracle.IndexOracle;
import io.ibid.simulation.oracle.LeakOracle;
import io.ibid.simulation.oracle.MeshOracle;
import io.ibid.simulation.oracle.MessageLog;
import io.ibid.simulation.oracle.ObserverOracle;
import io.ibid.simulation.oracle.Oracle;
import io.ibid.simulation.oracle.Shares;
import io.ibid.simulation.oracle.ShopOracle;
import io.ibid.simulation.oracle.Violation;
import io.ibid.simulation.population.Rights;
import io.ibid.simulation.population.SimulatedQuery;
import io.ibid.simulation.population.User;
import io.ibid.simulation.scenario.RunPlan;
import io.ibid.simulation.scenario.Scenario;
import io.ibid.simulation.scenario.ScenarioDriver;
import io.ibid.simulation.workload.Backlog;
import io.ibid.simulation.workload.IndexChanges;
import io.ibid.simulation.workload.ShopDay;
import io.ibid.simulation.workload.SubscriptionChanges;
import io.ibid.simulation.workload.Traffic;
import io.ibid.simulation.workload.Workload;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One simulation run: the production database runs in simulated processes, on simulated disks and links, in virtual
 * time. The seed determines every byte of the run.
 *
 * <p>In the <em>busy</em> phase, applications write and faults occur. In the <em>calm</em> phase, all faults are
 * repaired and nothing is written. Within a bounded time, the peers must then converge, acknowledge every commit, and
 * become idle.
 */
public final class SimulationRun implements Simulation {
    private static final int CROWD_WATCHED_ONE_IN = 20;
    private static final double RESTORES_PER_PEER_AND_SECOND = 0.3;
    private static final double FILE_FAULTS_PER_PEER_AND_SECOND = 0.4;
    private static final long REOPENING_US = 500_000;
    private static final double SHOP_ACTIONS_PER_PEER_AND_SECOND = 0.7;
    private static final double MOVES_PER_PEER_AND_SECOND = 0.1;
    private static final long INSPECTION_US = 500_000;

    /** The time that radios get to notice their lost links and to form a stable mesh. */
    private static final long RADIO_MESH_US = 60_000_000;

    private final RunPlan plan;
    private final VirtualTime time = new VirtualTime();
    private final Quiescence quiescence = new Quiescence(time, this::isAnythingStaged, this::lastBuildStepUs);
    private final Trace trace;
    private final Oracle oracle;
    private final SplittableRandom random;
    private final SimulatedNetwork network;
    private final Workload workload;
    private final IndexChanges indexes;
    private final Guarantees guarantees;
    private final LeakOracle leakOracle;
    private final MessageLog seen = new MessageLog();
    private final MeshOracle meshOracle;
    private final Faults faults;
    private final @Nullable FileFaults fileFaults;
    private final Inspection inspection = new Inspection();
    private final SubscriptionChanges subscriptionChanges;
    private final @Nullable Shop shop;
    private final @Nullable Roaming roaming;
    private final List<SimulatedPeer> peers = new ArrayList<>();
    private final List<ObserverOracle> observerOracles = new ArrayList<>();
    private boolean busy = true;
    private long commits;
    private long steps;

    private record Shop(ShopDay day, ShopOracle oracle) {}

    /**
     * The outcome of a run.
     *
     * @param violation the invariant that failed, or null
     * @param frameChecksum a checksum that is equal for runs that send the same frames at the same times
     * @param traceHash a hash that is equal for runs with the same trace
     * @param steps the number of writes, faults and other actions that the run has injected
     * @param messages the kinds of messages that were sent
     * @param shares for each invariant, the share of documents that it checked
     * @param trace the last lines of the trace
     * @param syncState after a violation, a line for each session and each remote peer without one; otherwise empty
     */
    public record Report(
            long seed,
            int peers,
            long transactions,
            long commits,
            long frames,
            long frameChecksum,
            long events,
            long traceHash,
            long steps,
            SortedSet<String> messages,
            SortedMap<String, Shares.Share> shares,
            List<String> trace,
            List<String> syncState,
            @Nullable Violation violation) {

        /** Reports a violation in the single-document histories, which are checked before the run starts. */
        static Report ofHistory(long seed, String wrong) {
            Violation violation = new Violation("I1", wrong);
            return new Report(
                    seed,
                    0,
                    0,
                    0,
                    0,
                    0,
                    0,
                    0,
                    0,
                    Collections.emptySortedSet(),
                    Collections.emptySortedMap(),
                    List.of(),
                    List.of(),
                    violation);
        }

        /** Returns a summary in one line. */
        @Override
        public String toString() {
            return "seed " + seed + ": " + peers + " peers, " + transactions + " transactions, " + commits
                    + " commits, " + frames
                    + " frames (checksum " + Long.toHexString(frameChecksum) + "), " + events + " events, trace "
                    + Long.toHexString(traceHash)
                    + (violation == null ? "" : ": " + violation.getMessage());
        }
    }

    private SimulationRun(RunPlan plan, Consumer<String> listener) {
        this.plan = plan;
        this.trace = new Trace(time, listener);
        this.random = new SplittableRandom(plan.seed());
        Machine machine = plan.machine();
        this.network = new SimulatedNetwork(time, random.split(), machine.latencyUsMax(), machine.bytesPerSecond());
        this.guarantees = new Guarantees(plan.population());
        this.oracle = new Oracle(guarantees, plan.isCrowd() ? CROWD_WATCHED_ONE_IN : 1);
        this.leakOracle = new LeakOracle(guarantees, plan.peers());
        this.workload = new Workload(plan.population(), plan.traffic(), oracle, leakOracle, random.split());
        this.indexes = new IndexChanges(plan.seed(), plan.traffic());
        for (int i = 0; i < plan.peers(); i++) {
            boolean isServer = plan.population().servers().get(i);
            SimulatedPeer peer =
                    new SimulatedPeer(time, network, machine, random.split(), i, isServer, SimulatedPeer.DATABASE);

            peer.priorities = query -> plan.priority(peer.number(), query);
            if (plan.hasPriorities()) {
                guarantees.prioritized(i, peer.priorities);
            }
            peer.powerProfile = plan.isInBackground(i) ? "BACKGROUND" : "FOREGROUND";
            if (plan.scenario() == null) {
                peer.interceptor = () -> new AntiEntropyFilter(oracle, peer, inspection);
            }
            if (plan.isOnFiles(i)) {
                peer.useFiles(inspection);
                peer.onSalvaged = () -> inspection.run(() -> salvaged(peer));
            }
            peers.add(peer);
        }
        network.tap((from, to, frame) -> leakOracle.sent(numberOf(from), numberOf(to), frame));
        if (machine.isProgressive()) {
            guarantees.trustCompleteness(this::isComplete);
        }
        this.meshOracle = new MeshOracle(plan.conditions(), oracle, peers);
        this.faults = new Faults(this, plan.traffic().powerCutPercent(), random.split());
        this.fileFaults = plan.damagesFiles()
                ? new FileFaults(this, faults, plan.population().servers()::get, random.split())
                : null;
        this.subscriptionChanges = new SubscriptionChanges(
                this, plan.population(), plan.traffic(), guarantees, plan.isOrdered(), random.split());
        this.shop = plan.isShop() ? openShop() : null;
        this.roaming = plan.hasRadios() ? new Roaming(this, devices(), random.split()) : null;
        if (plan.isStormy()) {
            Storm storm = new Storm(
                    this, machine, faults, subscriptionChanges, shop == null ? null : shop.day, random.split());
            listen(storm::connected, storm::onMessage);
        } else if (!plan.isCrowd()) {
            listen(connection -> {}, (connection, message) -> {});
        }
    }

    private List<SimulatedPeer> devices() {
        return peers.stream()
                .filter(peer -> !isAbsent(peer) && !plan.population().servers().get(peer.number()))
                .toList();
    }

    private Shop openShop() {
        ShopOracle shopOracle = new ShopOracle(oracle, peers);
        ShopDay day = new ShopDay(this, plan.traffic(), workload, guarantees, shopOracle, random.split());
        day.open();
        inspectRegularly(shopOracle);
        return new Shop(day, shopOracle);
    }

    private void inspectRegularly(ShopOracle shopOracle) {
        time.after(busy ? INSPECTION_US : Quiescence.QUIET_US, () -> {
            inspection.run(shopOracle::inspect);
            inspectRegularly(shopOracle);
        });
    }

    private void listen(Consumer<Connection> connected, BiConsumer<Connection, Message> onMessage) {
        // Only a hostile peer sends from the address of an absent peer, and its frames need not be decodable.
        network.listen(connection -> {
            connected.accept(connection);
            return isAbsent(peer(connection.from()))
                    ? frame -> {}
                    : seen.reader(message -> onMessage.accept(connection, message))
                            .andThen(quiescence::onFrame);
        });
    }

    /**
     * Runs a seed with a full trace.
     *
     * @param trace receives the legend, and a line for each event
     */
    public static Report run(long seed, RunOptions options, Consumer<String> trace) {
        return run(options.plan(seed), trace);
    }

    static Report run(RunPlan plan) {
        return runTuned(plan, line -> {});
    }

    /** Runs a plan with a full trace. */
    static Report run(RunPlan plan, Consumer<String> trace) {
        Trace.LEGEND.forEach(trace);
        Report report = runTuned(plan, trace);
        if (plan.tuning() != null) {
            trace.accept("# thresholds: " + plan.tuning());
        }
        return report;
    }

    private static Report runTuned(RunPlan plan, Consumer<String> trace) {
        return RunTuning.run(
                plan.tuning(), () -> RunTuning.run(plan.ablation(), () -> new SimulationRun(plan, trace).run()));
    }

    /**
     * Starts the peer, now or later. In storms and with progressive initial sync, some peers start late, so that they
     * have a long backfill.
     */
    private void arrive(SimulatedPeer peer) {
        boolean isLate =
                plan.isStormy() ? random.nextBoolean() : plan.machine().isProgressive() && random.nextInt(5) == 0;
        if (!isLate) {
            start(peer);
        } else {
            time.after(random.nextLong(plan.traffic().busyMs() * 1_000), () -> {
                if (peer.process() == null) {
                    start(peer);
                }
            });
        }
    }

    private Report run() {
        Violation violation = null;
        try {
            trace.add("simulator", "begin", plan.population());
            Scenario scenario = plan.scenario();
            if (scenario == null) {
                runBusyPhase(plan.traffic());
            } else {
                scenario.play(new ScenarioDriver(this, oracle, random.split()));
            }
            calm();
            if (shop != null) {
                shop.day.renewAll();
                shop.day.awaitDelivery();
            }
            if (roaming != null) {
                time.runUntil(time.nowUs() + RADIO_MESH_US);
                runUntilQuiet();
                meshOracle.radiosFormOneMesh();
                roaming.reunite();
            }
            runUntilQuiet();
            checkFinalState();
            if (shop != null) {
                closeShop(shop);
            } else if (scenario == null && subscriptionChanges.openScopes()) {
                settleAgain();
            }
        } catch (Violation found) {
            violation = found;
        } catch (RuntimeException | AssertionError broken) { // an assertion of the database has failed
            violation = new Violation("broken", broken);
        }
        return new Report(
                plan.seed(),
                plan.peers(),
                oracle.transactions(),
                commits,
                network.frames(),
                network.checksum(),
                time.done(),
                trace.hash(),
                steps,
                seen.labels(),
                oracle.shares().byInvariant(),
                trace.last(),
                violation == null ? List.of() : syncState(),
                violation);
    }

    /** Checks convergence again, after the last sync scope or login has stopped withholding documents. */
    private void settleAgain() {
        runUntilQuiet();
        if (roaming != null) {
            meshOracle.radiosFormOneMesh();
        }
        checkFinalState();
    }

    private void checkFinalState() {
        leakOracle.check();
        if (plan.scenario() == null) {
            seen.requireNoViolationReported();
        }
        meshOracle.settled(plan.traffic().collections());
        observerOracles.forEach(ObserverOracle::settled);
    }

    private void closeShop(Shop open) {
        boolean mayBeBackfilling = open.day.deliverLeftovers();
        open.oracle.requireAllDelivered();
        if (open.day.grantAllRights()) {
            settleAgain();
            mayBeBackfilling = false;
        }
        open.day.awaitBlobsAtRestoredServer();
        if (plan.endsWithBacklog()) {
            new Backlog(this, random.split(), mayBeBackfilling).deliver();
        }
        seen.requireNoViolationReported();
    }

    private void runUntilQuiet() {
        time.runUntil(time.nowUs() + plan.calmMs() * 1_000);
        quiescence.await(plan.overtimeMs() * 1_000, plan.heartbeatMs() * 1_000);
    }

    private long lastBuildStepUs() {
        return peers.stream()
                .map(SimulatedPeer::process)
                .mapToLong(process -> process == null ? 0 : process.lastBuildStepUs())
                .max()
                .orElse(0);
    }

    private boolean isAnythingStaged() {
        return inspection.get(() -> peers.stream()
                .map(SimulatedPeer::process)
                .anyMatch(process -> process != null && process.stagedBytes() > 0));
    }

    private List<String> syncState() {
        List<String> lines = new ArrayList<>();
        for (SimulatedPeer peer : peers) {
            SimulatedPeer.Process process = peer.process();
            if (process != null) {
                process.database().sync().describe().forEach(line -> lines.add(peer.address() + ": " + line));
            }
        }
        return lines;
    }

    /** Runs the busy phase of a run without a scenario, in which all actions are random. */
    private void runBusyPhase(Traffic traffic) {
        peers.stream().filter(peer -> !isAbsent(peer)).forEach(this::arrive);
        repeat(traffic.writesPerSecond(), () -> write(any()));
        repeat(traffic.faultsPerSecond(), faults::injectOne);
        repeat(traffic.indexingsPerSecond(), this::changeIndex);
        repeat(traffic.subscriptionChangesPerSecond(), subscriptionChanges::changeSubscription);
        repeat(traffic.scopesPerSecond(), subscriptionChanges::changeScope);
        if (shop != null) {
            ShopDay day = shop.day;
            repeat(SHOP_ACTIONS_PER_PEER_AND_SECOND * plan.peers(), () -> day.act(any()));
        }
        if (roaming != null) {
            repeat(MOVES_PER_PEER_AND_SECOND * plan.peers(), roaming::injectOne);
        }
        if (fileFaults != null) {
            double perPeer = FILE_FAULTS_PER_PEER_AND_SECOND / (plan.hasRadios() ? 10 : 1);
            repeat(perPeer * plan.peers(), () -> fileFaults.injectOne(any()));
        }
        if (plan.restoresFolders()) {
            Restores restores = new Restores(this, random.split());
            double perPeer = plan.hasRadios() ? RESTORES_PER_PEER_AND_SECOND / 10 : RESTORES_PER_PEER_AND_SECOND;
            repeat(perPeer * plan.peers(), () -> restores.backUpOrRestore(any()));
        }
        time.runUntil(traffic.busyMs() * 1_000);
    }

    @Override
    public VirtualTime time() {
        return time;
    }

    @Override
    public SimulatedNetwork network() {
        return network;
    }

    @Override
    public List<SimulatedPeer> peers() {
        return peers;
    }

    @Override
    public SimulatedPeer peer(String address) {
        return peers.get(numberOf(address));
    }

    @Override
    public SortedSet<String> seen() {
        return seen.labels();
    }

    @Override
    public void trace(String who, String what, Object with) {
        trace.add(who, what, with);
    }

    @Override
    public void timeJumped() {
        guarantees.timeJumped();
    }

    // ---- peers

    @Override
    public void start(SimulatedPeer peer) {
        int number = peer.number();
        List<String> neighbours = new ArrayList<>();
        plan.population()
                .dials()
                .get(number)
                .forEach(other -> neighbours.add(peers.get(other).address()));
        List<String> queries = new ArrayList<>();
        if (!plan.population().servers().get(number)) {
            guarantees.subscribed(number).forEach(query -> queries.add(query.query()));
        }
        SimulatedPeer.Process process;
        try {
            process = peer.start(neighbours, queries, guarantees.scopes(number));
        } catch (IbidException failure) {
            startAgainLater(peer, failure);
            return;
        }
        process.database().listen(commit -> inspection.run(() -> published(peer, commit)));
        indexes.begin(process.database().indexing());
        if (shop != null) {
            shop.day.started(peer, process.database());
        }
        if (random.nextInt(100) < plan.traffic().watchPercent()) {
            List<String> collections = plan.traffic().collections();
            observerOracles.add(new ObserverOracle(
                    peer, collections.get(random.nextInt(collections.size())), time, random.split()));
        }
        inspection.run(() -> started(peer, process));
    }

    /**
     * Retries a failed start. Only a transient fault may keep a peer from opening its store, and the peer must not
     * report that fault as damage.
     */
    private void startAgainLater(SimulatedPeer peer, IbidException failure) {
        FileDisk files = peer.files();
        if (files == null || !files.hadTransientFault() || failure.code() != ErrorCode.STORE_BACKEND) {
            throw new Violation("I20", failure);
        }
        trace.add(peer.address(), "failed", String.valueOf(failure.getMessage()));
        startLater(peer);
    }

    private void startLater(SimulatedPeer peer) {
        time.after(REOPENING_US, () -> {
            if (peer.process() == null) {
                start(peer);
            }
        });
    }

    private void started(SimulatedPeer peer, SimulatedPeer.Process process) {
        int number = peer.number();
        try (Published state = process.database().published()) {
            trace.add(peer.address(), "start", "at commit " + state.commitId() + " " + guarantees.subscribed(number));
            boolean isRestored = peer.takeRestored();
            noteDestruction(peer, state, isRestored);
            meshOracle.started(number, state);
            leakOracle.started(number, state);
            if (isRestored) {
                oracle.restored(number, state);
            } else {
                oracle.reopened(number, state);
            }
            if (plan.scenario() == null) {
                meshOracle.tokensHold(peer, state);
            }
            IndexOracle.checkSearches(peer, state, plan.traffic().collections());
        }
        IndexOracle.check(peer);
    }

    /**
     * Handles a salvage, which the oracles treat as a restart. They cannot read a store that a failed salvage has left
     * closed, so that process is killed.
     */
    private void salvaged(SimulatedPeer peer) {
        if (Objects.requireNonNull(peer.files()).isOpen()) {
            trace.add(peer.address(), "salvage", "");
            started(peer, Objects.requireNonNull(peer.process()));
        } else {
            trace.add(peer.address(), "crash", "after a failed salvage");
            peer.die(false);
            startLater(peer);
        }
    }

    private void noteDestruction(SimulatedPeer peer, Published state, boolean isRestored) {
        FileDisk files = peer.files();
        if (files != null) {
            Destruction destruction = files.takeDestruction();
            oracle.damaged(peer.number(), state, destruction::covers, isRestored);
            if (destruction.coversUsers() && LoginTable.usersLostAt(state.image()) != null) {
                guarantees.usersLost(peer.number());
            }
            if (shop != null) {
                shop.oracle.damaged(peer.number(), destruction);
            }
        }
    }

    @Override
    public void restored(SimulatedPeer peer) {
        oracle.forgetStoresOf(peer.number());
        guarantees.restored(peer.number());
        if (shop != null) {
            shop.oracle.restored(peer.number());
        }
    }

    private void published(SimulatedPeer peer, Commit commit) {
        commits++;
        quiescence.onCommit();
        if (commit.collections().contains(DocumentKey.SMALL_PEER_INFO)) {
            quiescence.onPeerInfo();
        }
        StringBuilder touched = new StringBuilder();
        for (Touch touch : commit.touched()) {
            touched.append(touch.evicted() ? " -" : " ").append(Oracle.name(touch.key()));
        }
        trace.add(peer.address(), commit.origin() == null ? "commit" : "unit", commit.id() + touched.toString());
        StoreId origin = commit.origin();
        if (origin != null && plan.scenario() == null) {
            meshOracle.applied(peer.number(), commit.after(), origin);
            if (plan.isStormy()) {
                meshOracle.tokenHolds(peer.number(), commit.after(), origin);
            }
        }
        oracle.published(peer.number(), commit);
        if (shop != null) {
            shop.oracle.published(peer.number(), commit);
        }
        if (!plan.isCrowd()) {
            leakOracle.published(peer.number(), commit);
        }
        leakOracle.check();
        observerOracles.forEach(observer -> observer.publishedBy(peer, commit));
    }

    /** Returns whether the peer reports the subscription as complete to its application. */
    private boolean isComplete(int peer, SimulatedQuery query) {
        SimulatedPeer.Process process = peers.get(peer).process();
        return process != null
                && (plan.population().servers().get(peer)
                        || process.stateOf(query.query()).equals("complete"));
    }

    private static int numberOf(String address) {
        return Integer.parseInt(address, SimulatedPeer.ADDRESS.length(), address.length(), 10);
    }

    @Override
    public void restrict(SimulatedPeer peer, SyncScopes scopes) {
        guarantees.restricted(peer.number(), scopes);
        leakOracle.restricted(peer.number());
        SimulatedPeer.Process process = peer.process();
        if (process != null) {
            process.restrictTo(scopes);
        }
    }

    // ---- actions

    /** Repeats an action at random times during the busy phase. */
    private void repeat(double perSecond, Runnable event) {
        long waitUs = (long) (-Math.log(1 - random.nextDouble()) * 1_000_000 / perSecond);
        step(waitUs, () -> {
            event.run();
            repeat(perSecond, event);
        });
    }

    @Override
    public void step(long waitUs, Runnable event) {
        time.after(waitUs, () -> {
            if (busy && steps < plan.stepsMax()) {
                steps++;
                event.run();
            }
        });
    }

    private SimulatedPeer any() {
        return peers.get(random.nextInt(peers.size()));
    }

    @Override
    public void write(SimulatedPeer peer) {
        if (workload.mayWrite(peer.number()) && (shop == null || shop.day.hasUser(peer))) {
            Rights rights = guarantees.user(peer.number()).rights();
            write(peer, transaction -> workload.write(peer.number(), rights, transaction), () -> {});
        }
    }

    @Override
    public void write(SimulatedPeer peer, Consumer<Transaction> writes, Runnable done) {
        SimulatedPeer.Process process = peer.process();
        if (process == null) {
            return;
        }
        WriteSettings settings = process.database().settings().writing();
        User user = guarantees.user(peer.number());
        process.database()
                .writer()
                .submitShared(
                        head -> decide(peer.number(), user, head, head.transaction(settings), writes), decided -> {
                            if (decided instanceof Decided.Failed(Throwable cause)) {
                                trace.add(peer.address(), "failed", String.valueOf(cause.getMessage()));
                                if (cause instanceof Violation found) {
                                    throw found;
                                }
                                retractIfRejected(
                                        peer, process.database().store().head());
                            }
                            done.run();
                        });
    }

    private Change decide(int peer, User user, Head head, Transaction transaction, Consumer<Transaction> writes) {
        retractIfRejected(peers.get(peer), head);
        writes.accept(transaction);
        Change change = transaction.seal();
        // A write that the disk rejects must leave no trace, so the oracle does not record it.
        boolean isRejected = peers.get(peer).anyDisk() instanceof PowerCutStorage disk && disk.rejectsWrites();
        if (change instanceof Change.Local local && !isRejected) {
            inspection.run(() -> {
                if (shop == null) {
                    oracle.decided(peer, head, local);
                } else {
                    shop.oracle.decided(peer, user, head, local);
                }
            });
        }
        return change;
    }

    /**
     * Removes a rejected write from the oracle. With sorted files, a rejection is known only after the write has been
     * decided.
     */
    private void retractIfRejected(SimulatedPeer peer, Head head) {
        SimulatedPeer.Process process = peer.process();
        if (peer.files() != null
                && process != null
                && !process.database().store().hasUnfinishedWrite()) {
            inspection.run(() -> oracle.retractIfRejected(peer.number(), head));
        }
    }

    private void changeIndex() {
        SimulatedPeer peer = any();
        SimulatedPeer.Process process = peer.process();
        if (process != null) {
            trace.add(peer.address(), "index", indexes.change(process.database().indexing()));
        }
    }

    private void calm() {
        busy = false;
        trace.add("simulator", "calm", "");
        network.healAll();
        if (roaming != null) {
            roaming.settle();
        }
        subscriptionChanges.calm(shop != null);
        if (fileFaults != null) {
            fileFaults.calm();
        }
        for (SimulatedPeer peer : peers) {
            if (peer.anyDisk() instanceof PowerCutStorage disk && disk.isRefusing()) {
                peer.die(false);
            }
            if (peer.process() == null && !isAbsent(peer)) {
                start(peer);
            }
        }
        if (fileFaults != null) {
            fileFaults.readAll();
        }
    }

    private boolean isAbsent(SimulatedPeer peer) {
        return plan.absent().contains(peer.number());
    }
}
