package io.ibid.peer.runtime.sync;

import io.ibid.core.database.Database;
import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Timers;
import io.ibid.core.error.IbidException;
import io.ibid.core.mesh.Candidate;
import io.ibid.core.relay.VersionSigner;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.sync.status.SyncFacts;
import io.ibid.core.sync.status.SyncStatus;
import io.ibid.core.value.Value;
import io.ibid.peer.discovery.Discovery;
import io.ibid.peer.platform.OnFirstUse;
import io.ibid.peer.radio.RadioContext;
import io.ibid.peer.radio.RadioMode;
import io.ibid.peer.radio.RadioTransport;
import io.ibid.peer.runtime.thread.Loop;
import io.ibid.peer.runtime.thread.SystemClock;
import io.ibid.peer.transport.Transport;
import io.ibid.peer.transport.link.Wire;
import io.ibid.peer.transport.login.BlockingLogins;
import io.ibid.peer.transport.stream.CustomTransport;
import io.ibid.peer.transport.stream.MessagePipe;
import io.ibid.peer.transport.stream.PeerAddress;
import io.ibid.peer.transport.stream.TcpConnection;
import io.ibid.peer.transport.tls.Authorities;
import io.ibid.peer.transport.tls.CertificateAuthority;
import io.ibid.peer.transport.tls.PeerCredential;
import io.ibid.peer.transport.tls.ServerTrust;
import io.ibid.runtime.diagnosis.UpstreamReport;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.radio.Radio;
import io.ibid.runtime.radio.RadioKind;
import io.ibid.runtime.radio.RadioStatus;
import io.ibid.runtime.sync.ConnectionApprover;
import io.ibid.runtime.sync.ConnectionGate;
import io.ibid.runtime.sync.Dialling;
import io.ibid.runtime.sync.LanStatus;
import io.ibid.runtime.sync.SyncState;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Controls the sync of one open database: ports, addresses, logins and subscriptions. Any thread but the loop's. */
public final class SyncControl implements SyncState {
    /**
     * STOPPED and ACTIVE alternate until the database closes. In CLOSED the loop may have ended, so no method may wait
     * for it.
     */
    private enum Phase {
        STOPPED,
        ACTIVE,
        CLOSED
    }

    /** The transports that find their remote peers themselves. */
    private record Nearby(Lan lan, Map<RadioKind, RadioTransport> radios) {}

    private final Database database;
    private final Loop loop;
    private final Transport transport;
    private final Dialling dialling;
    private final ConnectionGate gate;
    private final Supplier<IbidException> closedError;
    private final Runnable onStart;
    private final OnFirstUse<Nearby> nearby;
    private volatile Consumer<LanStatus.State> lanListener = state -> {};
    private volatile Consumer<RadioStatus> radioListener = radio -> {};
    private final SyncStatus status;
    private final UpstreamReport upstream;
    /** The open ports by address; empty unless sync is active. */
    private final Map<String, Transport.Listener> listeners = new LinkedHashMap<>();

    private List<String> configured = List.of();
    private boolean isUpstreamHeld;
    private volatile Phase phase = Phase.STOPPED;

    /** @param onStart runs after each call of {@link #start} that succeeds */
    public SyncControl(
            Database database,
            Loop loop,
            Timers timers,
            Transport transport,
            Dialling dialling,
            ConnectionGate gate,
            Supplier<LanSetup> lanSetup,
            Supplier<IbidException> closedError,
            Runnable onStart) {
        this.database = database;
        this.loop = loop;
        this.transport = transport;
        this.dialling = dialling;
        this.gate = gate;
        this.closedError = closedError;
        this.onStart = onStart;
        this.nearby = new OnFirstUse<>(() -> newNearby(lanSetup.get(), timers));
        this.status = database.sync().status();
        this.upstream = new UpstreamReport(database, this::facts);
        dialling.whenChanged(() -> transport.setConfiguredAddresses(dialling.addresses()));
        transport.followPrivacySetting(() -> database.parameters().current().get(Catalogue.TRANSPORTS_STRICT_PRIVACY));
        transport.whenCredentialChanges(this::onCredentialChanged);
        transport.whenHandshakeFails((address, failure) -> database.sync().reportRejection(address, null, failure));
    }

    private Nearby newNearby(LanSetup setup, Timers timers) {
        Lan lan = new Lan(setup, database, loop, transport, this::listen);
        lan.whenStateChanges(state -> lanListener.accept(state));
        RadioContext context = new RadioContext(
                database,
                loop,
                new SystemClock(),
                timers,
                transport,
                link -> gate.admit(link, database.sync()::accept));
        Map<RadioKind, RadioTransport> radios = new EnumMap<>(RadioKind.class);
        for (RadioKind kind : RadioKind.values()) {
            RadioTransport radio = new RadioTransport(kind, context, lan::membership);
            radio.whenConditionChanges(condition -> radioListener.accept(condition));
            radios.put(kind, radio);
        }
        return new Nearby(lan, radios);
    }

    private Lan lan() {
        return nearby.get().lan();
    }

    private Collection<RadioTransport> radios() {
        return nearby.get().radios().values();
    }

    /** Discovery and radios announce themselves with the credential's secrets. */
    private void onCredentialChanged() {
        nearby.ifCreated(created -> {
            created.lan().wakeUp();
            created.radios().values().forEach(RadioTransport::wakeUp);
        });
    }

    /** See {@link SyncStatus#hasArrived}. */
    public boolean hasArrived(long commit, @Nullable String peerKey) {
        return status.hasArrived(commit, peerKey);
    }

    /**
     * Gives this server a certificate with the server role, so that devices which have logged in can connect to its
     * peer port, also from other machines. Call it before {@link #start}, and again when an argument changes, which
     * restarts all sessions.
     *
     * @param requiresCredentials whether peers on loopback need a certificate too, as they do when a provider is
     *     configured
     */
    public void actAsServer(Authorities authorities, boolean requiresCredentials) {
        CertificateAuthority authority = authorities.oldest();
        if (authorities.oldestGeneration() > 0) {
            onLoop(() -> database.revocations().setSigner(authority::sign));
            database.revocations().signAgain();
        }
        database.sync()
                .access()
                .setSigner(new VersionSigner(
                        database.databaseId(), authority.publicKey(), authorities.oldestGeneration(), authority::sign));
        transport.actAsServer(authorities, requiresCredentials);
    }

    /**
     * Sets the development token that peers must present if they dial this server on plain TCP. A change ends the links
     * that the former token has admitted.
     *
     * @param token null admits every peer on loopback
     */
    public void demandToken(@Nullable String token) {
        transport.demandToken(token);
    }

    /** Sets the development token for the configured addresses on plain TCP. Each dial calls the supplier. */
    public void presentToken(Supplier<Optional<String>> token) {
        transport.presentToken(token);
    }

    /**
     * Makes this server a regional one, whose upstream are the addresses that it dials. Call it before {@link #start}
     * and any statement.
     */
    public void actAsRegionalServer() {
        onLoop(database.sync()::actAsRegionalServer);
        onLoop(upstream::onRegional);
    }

    /** Keeps a regional server from dialling its upstream, or lets it dial again. */
    public synchronized void holdUpstream(boolean isHeld) {
        isUpstreamHeld = isHeld && upstream.isRegional();
        redial();
    }

    /** Returns the addresses that {@link #holdUpstream} keeps this server from dialling. */
    public synchronized List<String> heldUpstream() {
        return isUpstreamHeld ? configured : List.of();
    }

    public UpstreamReport upstream() {
        return upstream;
    }

    /** Returns whether this peer can authenticate to other peers now, by a shared key or a valid certificate. */
    @Override
    public boolean hasCredential() {
        return transport.canAuthenticate();
    }

    /** Returns whether this peer has a shared key or a server, and so may connect to peers on other machines. */
    public boolean mayLeaveMachine() {
        return transport.mayLeaveMachine();
    }

    /** Returns why a login at this peer's own HTTP port does not admit a remote peer; null if it does. */
    public @Nullable String whyLoginsAreRefused() {
        return transport.whyLoginsAreRefused();
    }

    /**
     * Adds a transport of the application's own, which is dialled while sync is active.
     *
     * @throws IbidException {@code transport/identity-required} without a shared key or a server;
     *     {@code validation/invalid} if its name is taken
     */
    public synchronized void addTransport(CustomTransport custom) {
        if (phase == Phase.CLOSED) {
            throw closedError.get();
        }
        transport.addCustom(custom);
        expectRemotePeer(false);
        redial();
    }

    /** Removes a transport, ends its session and closes its stream. */
    public synchronized void removeTransport(CustomTransport custom) {
        transport.removeCustom(custom);
        redial();
    }

    private void redial() {
        if (phase == Phase.ACTIVE) {
            configure(configured);
            dial();
        }
    }

    /**
     * Returns the identity service's metadata of a peer that is connected directly or waits for approval; empty for any
     * other peer. Any thread.
     */
    public Value.Struct identityMetadata(PeerKey peer) {
        return identityMetadata().apply(peer);
    }

    /** Returns a snapshot of {@link #identityMetadata(PeerKey)}, for looking up many peers. Any thread. */
    @Override
    public Function<PeerKey, Value.Struct> identityMetadata() {
        return transport.identityMetadata();
    }

    /** Returns the identity service's metadata of this peer; empty without a login. */
    public Value.Struct ownIdentityMetadata() {
        PeerCredential credential = transport.credential();
        return credential == null ? Value.Struct.EMPTY : credential.grant().metadata();
    }

    /** Sets which {@code https} and {@code wss} servers are trusted. Call it before the first login. */
    public void trustServers(ServerTrust trust) {
        transport.trustServers(trust);
    }

    /** Returns the rows of {@code system:sync_peers}, one for every known remote peer, connected or not. */
    public List<Value.Struct> remotePeers() {
        return status.peerRows();
    }

    /** Records that this server has rejected a device's login, for {@code system:sync_diagnosis}. */
    public void reportRejectedLogin(InetAddress client, PeerKey device, ConnectionFailure failure) {
        String address = new PeerAddress(client.getHostAddress(), 0).toString();
        loop.execute(() -> database.sync().reportRejection(address, device, failure));
    }

    /** Returns the logins at the servers that are dialled by URL. */
    public BlockingLogins logins() {
        return transport.logins();
    }

    /** Sets the handler that must approve each later connection; null allows all. */
    public void askBeforeConnecting(@Nullable ConnectionApprover approver) {
        gate.ask(approver);
    }

    /**
     * Records that the application is set up to sync, so that EVICT retains unsynced changes even before sync starts.
     */
    public void expectRemotePeer(boolean isServer) {
        if (isServer) {
            database.sync().deliveries().expectServer();
        } else {
            database.sync().deliveries().expectRemotePeer();
        }
    }

    /**
     * Opens the ports, then dials. Nothing is sent or received before this call. No effect while active.
     *
     * @param listen {@code host:port} to accept remote peers on; port 0 means any free one
     * @param connect {@code host:port} of remote peers, and URLs of servers (see {@link #logins}), to keep a connection
     *     to
     * @throws IbidException {@code transport/listen-failed}, {@code transport/identity-required} or
     *     {@code validation/invalid}, naming the address; no port stays open then
     */
    public void start(List<String> listen, List<String> connect) {
        activate(listen, connect);
        onStart.run();
    }

    private synchronized void activate(List<String> listen, List<String> connect) {
        if (phase == Phase.CLOSED) {
            throw closedError.get();
        }
        if (phase == Phase.ACTIVE) {
            return;
        }
        List<String> addresses = normalized(connect);
        try {
            new LinkedHashSet<>(listen).forEach(this::open);
        } catch (RuntimeException e) {
            closeListeners();
            throw e;
        }
        phase = Phase.ACTIVE;
        configure(addresses);
        dial();
        lan().start();
        radios().forEach(RadioTransport::start);
    }

    /**
     * Switches to other ports and addresses, without disturbing those that stay. No effect while inactive.
     *
     * @param failed receives the error of each port or address that cannot be used; the others still take effect
     */
    public synchronized void change(List<String> listen, List<String> connect, Consumer<RuntimeException> failed) {
        if (phase != Phase.ACTIVE) {
            return;
        }
        listenOn(listen, failed);
        List<String> addresses = new ArrayList<>();
        for (String address : connect) {
            trying(() -> addresses.addAll(normalized(List.of(address))), failed);
        }
        configure(addresses);
        dial();
    }

    /** Opens and closes ports until they match the list. */
    private void listenOn(List<String> listen, Consumer<RuntimeException> failed) {
        for (String address : List.copyOf(listeners.keySet())) {
            if (!listen.contains(address)) {
                close(address);
            }
        }
        for (String address : listen) {
            if (!listeners.containsKey(address)) {
                trying(() -> open(address), failed);
            }
        }
    }

    private void configure(List<String> addresses) {
        configured = addresses;
        transport.dialCustom(addressesToDial());
    }

    private List<String> addressesToDial() {
        return phase == Phase.ACTIVE && !isUpstreamHeld
                ? Stream.concat(configured.stream(), transport.customAddresses().stream())
                        .toList()
                : List.of();
    }

    /**
     * Replaces the peers that a source, such as mDNS, has discovered. While sync is active, the connection rule decides
     * which are dialled. A discovered peer is a server only if its certificate says so. Does not block.
     */
    public void setDiscovered(String source, List<Candidate> candidates) {
        List<Candidate> copy = List.copyOf(candidates);
        loop.execute(() -> database.chooser().setCandidates(source, copy));
    }

    /** Allows links between discovered peers only within this group. Configured addresses ignore it. */
    public void setSyncGroup(long group) {
        lan().setSyncGroup(group);
        radios().forEach(RadioTransport::reconcile);
    }

    /**
     * Sets how peers are found on the local network, and {@link #setSyncGroup the sync group}. The default is
     * {@code LISTED_PEERS}.
     */
    public void configureLan(LanMode mode, long syncGroup) {
        lan().configure(mode, syncGroup);
        radios().forEach(RadioTransport::reconcile);
    }

    /** Replaces mDNS with a discovery of the application's own. Open links stay. */
    public void setDiscovery(Discovery.Platform platform) {
        lan().setDiscovery(platform);
    }

    /** Returns the state of the LAN. Any thread; does not block. */
    @Override
    public LanStatus lanStatus() {
        return lan().status();
    }

    /** Sets the listener for changes of the LAN's state. It must not block. */
    public void whenLanStateChanges(Consumer<LanStatus.State> listener) {
        lanListener = listener;
    }

    /** Sets the listener for changes of any radio's state or problems. It must not block. */
    public void whenRadioConditionChanges(Consumer<RadioStatus> listener) {
        radioListener = listener;
    }

    /** Gives this database a Bluetooth driver of its own; null returns to the platform's. */
    public void setRadio(Radio.@Nullable Driver driver) {
        radio(RadioKind.BLUETOOTH).setDriver(driver);
    }

    /** Turns a radio on or off; radios are off by default. Turning one off closes only its own links. */
    public void setRadioEnabled(RadioKind kind, boolean isEnabled) {
        radio(kind).configure(isEnabled ? RadioMode.REQUESTED : RadioMode.OFF, Radio.Settings.DEFAULT);
    }

    public RadioTransport radio(RadioKind kind) {
        return Objects.requireNonNull(nearby.get().radios().get(kind));
    }

    /** Returns one status for each kind of radio. Any thread; does not block. */
    @Override
    public List<RadioStatus> radioStatuses() {
        return radios().stream().map(RadioTransport::status).toList();
    }

    private static void trying(Runnable attempt, Consumer<RuntimeException> failed) {
        try {
            attempt.run();
        } catch (RuntimeException e) {
            failed.accept(e);
        }
    }

    private static List<String> normalized(List<String> addresses) {
        return addresses.stream()
                .map(text -> ServerAddress.isUrl(text)
                        ? ServerAddress.parse(text).toString()
                        : PeerAddress.parse(text).toString())
                .toList();
    }

    /** Takes over a connection that was accepted elsewhere, such as by the web server. */
    public void attach(Wire wire) {
        transport.attach(wire, link -> gate.admit(link, database.sync()::accept));
    }

    /** Takes over a WebSocket in which the remote peer authenticates by TLS, as it does over TCP. */
    public void attachPeer(MessagePipe socket) {
        transport.attachPeer(socket, link -> gate.admit(link, database.sync()::accept));
    }

    /** Takes over a connection of a cluster's peer port. */
    public void attachTcp(TcpConnection connection) {
        transport.attachTcp(connection, link -> gate.admit(link, database.sync()::accept));
    }

    private void open(String address) {
        listeners.put(address, listen(PeerAddress.parse(address)));
    }

    private Transport.Listener listen(PeerAddress address) {
        database.sync().deliveries().expectRemotePeer();
        return transport.listen(address, link -> gate.admit(link, database.sync()::accept));
    }

    private void close(String address) {
        Transport.Listener listener = listeners.remove(address);
        if (listener != null) {
            listener.close();
        }
    }

    private void dial() {
        List<String> addresses = addressesToDial();
        onLoop(() -> dialling.dial(addresses));
    }

    /** Ends all sessions and closes the ports; subscriptions stay for the next start. Idempotent. */
    public synchronized void stop() {
        if (phase == Phase.ACTIVE) {
            phase = Phase.STOPPED;
            lan().stop();
            closeListeners();
            onLoop(dialling::stop);
            radios().forEach(RadioTransport::stop);
            configure(List.of());
        }
    }

    /** Stops sync permanently, because the database closes. */
    public synchronized void close() {
        stop();
        phase = Phase.CLOSED;
    }

    public synchronized boolean isActive() {
        return phase == Phase.ACTIVE;
    }

    /** Returns the state of sync for a diagnosis; null unless sync is active. */
    @Override
    public synchronized @Nullable SyncFacts facts() {
        AtomicReference<@Nullable SyncFacts> facts = new AtomicReference<>();
        if (phase != Phase.CLOSED && dialling.isActive()) {
            onLoop(() -> facts.set(dialling.isActive() ? database.sync().facts() : null));
        }
        return facts.get();
    }

    /** Returns the addresses of the open ports. Where port 0 was requested, the address has the chosen port. */
    @Override
    public synchronized List<String> listening() {
        return listeners.values().stream()
                .map(listener -> listener.address().toString())
                .toList();
    }

    /** Applies changed system parameters to the sessions before it returns. */
    public void parametersChanged() {
        onLoop(database::parametersChanged);
        nearby.ifCreated(created -> {
            created.lan().reconcile();
            created.radios().values().forEach(RadioTransport::reconcile);
        });
    }

    /** Dials without backoff, probes the open links, and restarts discovery. No effect while inactive. */
    public synchronized void reconnect() {
        if (phase == Phase.ACTIVE) {
            loop.execute(dialling::reconnect);
            lan().restartDiscovery();
        }
    }

    /**
     * Drops the sync state of a remote peer, as its long absence would. Returns false and does nothing while the peer
     * is connected.
     */
    public boolean tryExpirePeer(PeerKey peer) {
        AtomicBoolean isExpired = new AtomicBoolean();
        onLoop(() -> isExpired.set(database.sync().tryExpirePeer(peer)));
        return isExpired.get();
    }

    /** Sets the longest delay between two attempts to dial an address; 0 restores the built-in backoff. */
    public void setRetryIntervalMs(long intervalMs) {
        loop.execute(() -> database.sync().setRetryIntervalMs(intervalMs));
    }

    private void closeListeners() {
        List.copyOf(listeners.keySet()).forEach(this::close);
    }

    /** Runs the task on the loop and waits for its end, so that start and stop have taken effect when they return. */
    private void onLoop(Runnable task) {
        loop.<Boolean>call(
                done -> {
                    try {
                        task.run();
                    } finally {
                        done.complete(true);
                    }
                },
                closedError);
    }
}
