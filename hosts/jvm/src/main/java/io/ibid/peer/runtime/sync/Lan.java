package io.ibid.peer.runtime.sync;

import io.ibid.core.database.Database;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.IbidException;
import io.ibid.core.mesh.Candidate;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.settings.ListedPeer;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.peer.discovery.Discovery;
import io.ibid.peer.discovery.InterfaceFilter;
import io.ibid.peer.discovery.Membership;
import io.ibid.peer.discovery.Neighbour;
import io.ibid.peer.discovery.NeighbourFile;
import io.ibid.peer.discovery.NeighbourTable;
import io.ibid.peer.platform.DaemonThread;
import io.ibid.peer.platform.FullHeap;
import io.ibid.peer.runtime.thread.Loop;
import io.ibid.peer.transport.Transport;
import io.ibid.peer.transport.stream.PeerAddress;
import io.ibid.runtime.radio.RadioKind;
import io.ibid.runtime.sync.Addresses;
import io.ibid.runtime.sync.LanStatus;
import io.ibid.runtime.sync.LanStatus.State;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The local network as a transport of one database: keeps a port open for discovered peers, runs {@link Discovery}, and
 * passes the peers that are heard, remembered or listed to the connection chooser.
 *
 * <p>After any change of the settings, the credential or a neighbour, {@link #reconcile} compares the desired state
 * with the actual one. A thread repeats that every second, or rarely in the background profile, because certificates
 * and announcements expire and a port that was in use may become free. Any thread but the loop's.
 */
final class Lan {
    private static final Logger LOG = Logs.of(Lan.class);

    private static final long RECONCILE_INTERVAL_MS = 1_000;
    private static final String HEARD = "mdns";
    private static final String REMEMBERED = Addresses.REMEMBERED_SOURCE;
    private static final String LISTED = "setting";

    /**
     * The desired state. A change restarts the port and discovery, but keeps the links.
     *
     * @param port 0 for any
     * @param announces false if only the port is needed, for peers that have it in their list
     */
    private record Plan(
            Membership membership,
            Discovery.Platform platform,
            InterfaceFilter interfaces,
            int port,
            boolean announces) {}

    private sealed interface Phase {}

    private record Inactive(State reason) implements Phase {}

    private record Failed(String error) implements Phase {}

    private record Listening(Plan plan, Transport.Listener listener) implements Phase {}

    private record Discovering(
            Plan plan, Transport.Listener listener, Discovery discovery, NeighbourTable table, NeighbourFile file)
            implements Phase {}

    private final LanSetup setup;
    private final Database database;
    private final Loop loop;
    private final Transport transport;
    private final Function<PeerAddress, Transport.Listener> listen;
    private final Semaphore wakeUps = new Semaphore(0);
    /** The candidates that the chooser was last given, by source. */
    private final Map<String, List<Candidate>> published = new HashMap<>();

    private Discovery.Platform platform;
    private LanMode mode = LanMode.LISTED_PEERS;
    private volatile long syncGroup;
    /** Null while sync is stopped. Read once at each start. */
    private @Nullable InterfaceFilter interfaces;
    /** The thread that reconciles; it runs while mDNS or a port is requested. */
    private @Nullable DaemonThread reconciler;

    private Consumer<State> stateListener = state -> {};
    private State reportedState = State.STOPPED;
    private volatile long intervalMs = RECONCILE_INTERVAL_MS;
    private volatile Phase phase = new Inactive(State.STOPPED);

    /** @param listen opens a port whose connections go to this database */
    Lan(
            LanSetup setup,
            Database database,
            Loop loop,
            Transport transport,
            Function<PeerAddress, Transport.Listener> listen) {
        this.setup = setup;
        this.platform = setup.platform();
        this.database = database;
        this.loop = loop;
        this.transport = transport;
        this.listen = listen;
    }

    /** Takes effect at once if sync is active. Turning the LAN off closes the links to discovered peers. */
    synchronized void configure(LanMode newMode, long newSyncGroup) {
        boolean isTurnedOff = newMode == LanMode.OFF && mode != LanMode.OFF;
        mode = newMode;
        syncGroup = newSyncGroup;
        loop.execute(() -> database.setSyncGroup(newSyncGroup));
        reconcile();
        if (isTurnedOff) {
            loop.execute(() ->
                    database.chooser().disconnect(name -> !RadioKind.isRadio(name), "the peer has turned the LAN off"));
        }
    }

    synchronized void setDiscovery(Discovery.Platform replacement) {
        platform = replacement;
        reconcile();
    }

    synchronized void setSyncGroup(long group) {
        configure(mode, group);
    }

    /** Sets the listener for changes of the state. It must not block. */
    synchronized void whenStateChanges(Consumer<State> listener) {
        stateListener = listener;
    }

    synchronized void start() {
        interfaces = InterfaceFilter.ofProcess();
        reconcile();
    }

    synchronized void stop() {
        interfaces = null;
        reconcile();
        wakeUp();
    }

    synchronized void restartDiscovery() {
        if (phase instanceof Discovering discovering) {
            discovering.discovery().restart();
        }
        wakeUp();
    }

    /** Requests a {@link #reconcile} soon. Takes no lock, so the caller may hold any. */
    void wakeUp() {
        if (wakeUps.availablePermits() == 0) {
            wakeUps.release();
        }
    }

    synchronized void reconcile() {
        InterfaceFilter allowed = mode == LanMode.OFF ? null : interfaces;
        int port = Math.toIntExact(database.parameters().current().get(Catalogue.TCP_SERVER_BIND_MDNS_SERVER_PORT));
        boolean announces = allowed != null && mode == LanMode.MDNS && !allowed.allowsNone();
        if (allowed == null || (!announces && port == 0)) {
            reconciler = null;
            deactivate(reasonForInactivity());
        } else if (!transport.canAuthenticate()) {
            startReconciler();
            deactivate(State.NO_CREDENTIAL);
        } else {
            startReconciler();
            activate(new Plan(membership(), platform, allowed, port, announces));
            followAddresses();
        }
        publish(LISTED, allowed == null ? List.of() : listedPeers());
        publishNeighbours();
        reportState();
        followPowerProfile();
    }

    private void followPowerProfile() {
        long wantedMs = database.parameters().current().isInBackground()
                ? SyncThreshold.BACKGROUND_TICK_MS.value()
                : RECONCILE_INTERVAL_MS;
        if (wantedMs != intervalMs) {
            intervalMs = wantedMs;
            wakeUp();
        }
        if (phase instanceof Discovering discovering) {
            discovering.discovery().setPollInterval(wantedMs);
        }
    }

    private State reasonForInactivity() {
        if (interfaces == null) {
            return State.STOPPED;
        }
        if (mode != LanMode.MDNS) {
            return State.DISABLED;
        }
        return transport.canAuthenticate() ? State.NO_INTERFACE : State.NO_CREDENTIAL;
    }

    /** Returns the secrets and the sync group that this peer announces itself with, on radios too. Takes no lock. */
    Membership membership() {
        return Membership.of(setup.self(), setup.databaseId(), syncGroup, setup.sharedKey(), transport.credential());
    }

    private void startReconciler() {
        if (reconciler == null) {
            // A virtual thread would wake a timer thread and two carriers for each round.
            reconciler = new DaemonThread("ibid-lan", () -> FullHeap.outlast(this::reconcileRepeatedly));
            reconciler.start();
        }
    }

    private void reconcileRepeatedly() {
        try {
            do {
                boolean unused = wakeUps.tryAcquire(intervalMs, TimeUnit.MILLISECONDS);
            } while (reconcileUnlessReplaced());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized boolean reconcileUnlessReplaced() {
        if (reconciler == null || !reconciler.isCurrent()) {
            return false;
        }
        reconcile();
        return true;
    }

    private void deactivate(State reason) {
        Phase before = phase;
        phase = new Inactive(reason);
        close(before);
    }

    private static void close(Phase ended) {
        if (ended instanceof Discovering discovering) {
            discovering.discovery().close();
            discovering.listener().close();
        } else if (ended instanceof Listening listening) {
            listening.listener().close();
        }
    }

    private void activate(Plan plan) {
        Phase before = phase;
        if ((before instanceof Discovering discovering && discovering.plan().equals(plan))
                || (before instanceof Listening listening && listening.plan().equals(plan))) {
            return;
        }
        close(before);
        open(plan, () -> new NeighbourFile(setup.neighbourFile(), setup.cipher()));
    }

    /** Replaces a port that this peer has picked when the peer moves to another network. */
    private void followAddresses() {
        if (!(phase instanceof Discovering discovering) || discovering.plan().port() != 0) {
            return;
        }
        if (discovering
                .file()
                .moveTo(NeighbourTable.hostsOf(discovering.discovery().networks()))) {
            close(discovering);
            open(discovering.plan(), discovering::file);
        } else if (discovering.table().showPortWith(discovering.file().hosts())) {
            discovering.discovery().restart();
        }
    }

    private void open(Plan plan, Supplier<NeighbourFile> file) {
        try {
            phase = plan.announces()
                    ? startDiscovery(plan, file.get())
                    : new Listening(plan, listen(plan, plan.port()));
        } catch (IOException | IbidException e) {
            phase = new Failed(String.valueOf(e.getMessage()));
        }
    }

    private Discovering startDiscovery(Plan plan, NeighbourFile file) throws IOException {
        Transport.Listener listener = plan.port() == 0 ? listenAgain(plan, file.port()) : listen(plan, plan.port());
        try {
            NeighbourTable table = new NeighbourTable(
                    plan.membership(),
                    listener.address().port(),
                    () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()),
                    this::wakeUp);
            if (plan.port() == 0) {
                table.showPortWith(file.hosts());
            }
            return new Discovering(plan, listener, plan.platform().start(plan.interfaces(), table), table, file);
        } catch (IOException | RuntimeException e) {
            listener.close();
            throw e;
        }
    }

    /** Opens the port again, and prefers the last number, because the neighbours remember it. */
    private Transport.Listener listenAgain(Plan plan, int lastPort) {
        try {
            return listen(plan, lastPort);
        } catch (IbidException taken) {
            return listen(plan, 0);
        }
    }

    /** The JDK's IPv4 wildcard accepts IPv6 too, where the machine has it. */
    private Transport.Listener listen(Plan plan, int port) {
        return listen.apply(new PeerAddress(plan.interfaces().allowsOnlyLoopback() ? "127.0.0.1" : "0.0.0.0", port));
    }

    private List<Candidate> listedPeers() {
        return database.parameters().current().get(Catalogue.TRANSPORTS_DISCOVERED_PEERS).stream()
                .map(Lan::candidate)
                .toList();
    }

    private static Candidate candidate(ListedPeer listed) {
        Candidate candidate = Candidate.onLan(List.of(listed.address()), "");
        return listed.isForced() ? candidate.forced() : candidate;
    }

    private static Candidate candidate(Neighbour neighbour) {
        return Candidate.onLan(
                neighbour.addresses().stream().map(PeerAddress::toString).toList(),
                neighbour.peer().toString());
    }

    private void publishNeighbours() {
        if (!(phase instanceof Discovering discovering)) {
            publish(HEARD, List.of());
            publish(REMEMBERED, List.of());
            return;
        }
        NeighbourTable table = discovering.table();

        if (table.takeNetworkChange()) { // the chooser resets the backoff of a candidate that returns
            List.of(HEARD, REMEMBERED).forEach(source -> publish(source, List.of()));
        }
        List<Neighbour> heard = table.neighbours();
        publish(HEARD, heard.stream().map(Lan::candidate).toList());
        Set<PeerKey> heardPeers = heard.stream().map(Neighbour::peer).collect(Collectors.toSet());
        Set<PeerKey> departed = table.peersInOtherSyncGroups();
        // On another network, dialling the remembered addresses would identify the device.
        List<Neighbour> remembered =
                transport.isPrivacyStrict() ? List.of() : discovering.file().neighbours(syncGroup);
        publish(
                REMEMBERED,
                remembered.stream()
                        .filter(neighbour ->
                                !heardPeers.contains(neighbour.peer()) && !departed.contains(neighbour.peer()))
                        .map(Lan::candidate)
                        .toList());
        int port = discovering.listener().address().port();
        discovering.file().update(port, syncGroup, heard, departed, System.currentTimeMillis());
    }

    private void publish(String source, List<Candidate> candidates) {
        if (!candidates.equals(Objects.requireNonNullElse(published.put(source, candidates), List.of()))) {
            loop.execute(() -> database.chooser().setCandidates(source, candidates));
        }
    }

    private void reportState() {
        LanStatus status = status();
        if (status.state() == reportedState) {
            return;
        }
        reportedState = status.state();
        if (reportedState == State.FAILED) {
            LOG.warn("Peers on the LAN cannot be discovered: {}; retrying", status.error());
        } else if (reportedState == State.ON) {
            LOG.info("Discovering peers on the LAN; they connect to TCP port {}", status.port());
        }
        stateListener.accept(reportedState);
    }

    /** Returns the status, without blocking. */
    LanStatus status() {
        return switch (phase) {
            case Inactive(State reason) -> LanStatus.inactive(reason);
            case Failed(String error) -> new LanStatus(State.FAILED, error, 0, List.of(), LanStatus.Census.EMPTY);
            case Listening(Plan plan, Transport.Listener listener) ->
                new LanStatus(State.DISABLED, null, listener.address().port(), List.of(), LanStatus.Census.EMPTY);
            case Discovering discovering ->
                LanStatus.of(
                        discovering.listener().address().port(),
                        discovering.discovery().networks(),
                        discovering.table().census());
        };
    }
}
