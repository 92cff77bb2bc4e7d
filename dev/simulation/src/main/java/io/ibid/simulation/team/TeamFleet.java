package io.ibid.simulation.team;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Login;
import io.ibid.core.crdt.Dot;
import io.ibid.core.database.Database;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.Commit;
import io.ibid.core.store.Decided;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.Ablation;
import io.ibid.simulation.failover.FailoverContext;
import io.ibid.simulation.failover.SimulatedLog;
import io.ibid.simulation.machine.Fleet;
import io.ibid.simulation.machine.Machine;
import io.ibid.simulation.machine.OptionalCapabilities;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.network.SimulatedNetwork;
import io.ibid.simulation.network.VirtualTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The machines of a run: three to five devices, some of them neighbours, and a server or a cluster. */
final class TeamFleet implements Fleet {
    private static final List<OptionalCapabilities> DRAWN_CAPABILITIES = List.of(
            OptionalCapabilities.CERTIFICATE_ONLY, OptionalCapabilities.CREDENTIAL_ONLY, OptionalCapabilities.ALL);

    private final VirtualTime time;
    private final FailoverContext.Events trace;
    private final Checks checks;
    private final EditOracle edits;
    private final SimulatedNetwork network;
    private final Deployment deployment;
    private final TeamServer server;
    private final List<SimulatedPeer> peers = new ArrayList<>();
    private final List<TeamApp> apps = new ArrayList<>();

    /** The addresses that each device dials, by its own. */
    private final Map<String, List<String>> dials = new TreeMap<>();

    private long lastCommitUs;

    TeamFleet(
            VirtualTime time, SplittableRandom random, FailoverContext.Events trace, Checks checks, EditOracle edits) {
        this.time = time;
        this.trace = trace;
        this.checks = checks;
        this.edits = edits;
        Machine machine =
                (random.nextBoolean() ? Machine.cramped(random) : Machine.draw(random)).withSmallBatches(random);
        this.network = new SimulatedNetwork(time, random.split(), machine.latencyUsMax(), machine.bytesPerSecond());
        this.deployment = random.nextInt(3) == 0
                ? Deployment.Cluster.of(new FailoverContext(
                        time,
                        random.split(),
                        new SimulatedLog(time, random.split()),
                        network,
                        machine.unitBytesMax(),
                        trace,
                        this::onLeading))
                : new Deployment.Single(addPeer(machine, random, /* isServer= */ true));
        this.server = new TeamServer(this, deployment, checks);
        if (deployment instanceof Deployment.Single(SimulatedPeer peer)) {
            peer.logIn(Grant.SERVER);
            peer.interceptor = server::interceptor;
        }
        int neighbourPercent = 30 * random.nextInt(4);
        for (int left = random.nextInt(3, 6); left > 0; left--) {
            addDevice(addPeer(machine, random, /* isServer= */ false), neighbourPercent, random);
        }
    }

    private SimulatedPeer addPeer(Machine machine, SplittableRandom random, boolean isServer) {
        SimulatedPeer peer = new SimulatedPeer(
                time, network, machine, random.split(), peers.size(), isServer, SimulatedPeer.DATABASE);
        peer.requiresLogins = true;
        peers.add(peer);
        return peer;
    }

    private void addDevice(SimulatedPeer device, int neighbourPercent, SplittableRandom random) {
        List<String> addresses = new ArrayList<>(List.of(server.address()));
        dials.keySet().stream()
                .filter(other -> random.nextInt(100) < neighbourPercent)
                .forEach(addresses::add);
        dials.put(device.address(), addresses);
        if (random.nextBoolean()) {
            device.capabilities = DRAWN_CAPABILITIES.get(random.nextInt(DRAWN_CAPABILITIES.size()));
        }
        if (Ablation.WRITE_LOGGED_OUT.isOn()) {
            device.environment.put("DITTO_LOGGED_OUT_WRITES", "ALLOW");
        }
        String user = TeamSchema.USERS.get(apps.size() % TeamSchema.USERS.size());
        TeamApp app = new TeamApp(device, user, server, this, random.split());
        device.install(app);
        apps.add(app);
    }

    TeamServer server() {
        return server;
    }

    Deployment deployment() {
        return deployment;
    }

    List<TeamApp> apps() {
        return apps;
    }

    /** Returns how long no peer has committed. */
    long idleUs() {
        return time.nowUs() - lastCommitUs;
    }

    @Override
    public void start(SimulatedPeer peer) {
        List<String> addresses = dials.getOrDefault(peer.address(), List.of());
        Database database = peer.start(
                        addresses,
                        isServer(peer) ? List.of() : appOn(peer).subscriptions().queries())
                .database();
        trace(peer.address(), "start", "as " + peer.capabilities + ", dials " + addresses);
        database.listen(commit -> onCommit(peer.address(), commit));
        if (isServer(peer)) {
            server.onOpened(database);
            return;
        }
        database.sync().deliveries().expectServer();
        database.listen(server.continuityOf(peer)::onCommit);
        if (peer.takeRestored()) {
            appOn(peer).onRestored();
            try (Published backup = database.published()) {
                edits.onDeviceRestored(peer, backup);
            }
        }
    }

    private TeamApp appOn(SimulatedPeer device) {
        return apps.stream().filter(app -> app.device() == device).findFirst().orElseThrow();
    }

    private boolean isServer(SimulatedPeer peer) {
        return peer.address().equals(server.address());
    }

    private void onLeading(Database leader) {
        checks.count("terms of leaders");
        SimulatedAuthority.signVersionsOf(leader);
        leader.setLogin(new Login(Grant.SERVER, List.of(SimulatedAuthority.KEY)));
        leader.sync().intercept(server.interceptor());
        leader.listen(commit -> onCommit(server.address(), commit));
        server.onOpened(leader);
    }

    private void onCommit(String who, Commit commit) {
        lastCommitUs = time.nowUs();
        StringBuilder line = new StringBuilder().append(commit.id());
        commit.touched()
                .forEach(touch -> line.append(touch.evicted() ? " -" : " ").append(TeamSchema.name(touch.key())));
        trace(who, commit.origin() == null ? "commit" : "unit", line);
    }

    /** Heals the network, and restarts each peer that is down or whose disk has failed. */
    void repair() {
        network.healAll();
        deployment.repair();
        for (SimulatedPeer peer : peers) {
            if (peer.disk().isRefusing()) {
                peer.die(/* isPowerCut= */ false);
            }
            if (peer.process() == null) {
                start(peer);
            }
        }
    }

    @Override
    public void restored(SimulatedPeer peer) {
        checks.count(isServer(peer) ? "restores of the server" : "restores of devices");
        if (isServer(peer)) {
            edits.onServerRestored();
            server.onRestored();
        }
    }

    @Override
    public void timeJumped() {
        checks.count("jumps of clocks");
        server.onClockJumped();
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
    public void trace(String who, String what, Object with) {
        trace.add(who, what, with);
    }

    void writeAsBackend(Database database, Consumer<Transaction> statements, Consumer<Boolean> done) {
        write("backend", database, statements.andThen(this::recordGrants), done);
    }

    /** Reports each write of the transaction as one that can grant a right. */
    private void recordGrants(Transaction transaction) {
        for (DocumentKey key : TeamSchema.ALL) {
            Dot dot = transaction.dotOf(key);
            if (dot != null) {
                server.grants()
                        .onWritten(
                                "backend",
                                transaction.base().storeId(),
                                GrantOracle.BACKEND,
                                key,
                                dot,
                                /* canGrant= */ true);
            }
        }
    }

    /** Submits a transaction, and reports whether it has succeeded. */
    void write(String who, Database database, Consumer<Transaction> statements, Consumer<Boolean> done) {
        database.writer()
                .submitShared(
                        head -> {
                            Transaction transaction =
                                    head.transaction(database.settings().writing());
                            statements.accept(transaction);
                            return transaction.seal();
                        },
                        decided -> {
                            if (decided instanceof Decided.Failed(Throwable cause)) {
                                onFailed(who, cause);
                            }
                            done.accept(!(decided instanceof Decided.Failed));
                        });
    }

    /** Faults may fail any operation, but only with an error that has a code. */
    void onFailed(String who, Throwable cause) {
        trace(who, "failed", String.valueOf(cause.getMessage()));
        if (!(cause instanceof IbidException)) {
            checks.report("broken", who + " has failed with " + cause);
        }
    }
}
