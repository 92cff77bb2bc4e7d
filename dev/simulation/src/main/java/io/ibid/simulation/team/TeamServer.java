package io.ibid.simulation.team;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.database.Database;
import io.ibid.core.membership.FilledSets;
import io.ibid.core.membership.Membership;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.membership.SetsUnavailableException;
import io.ibid.core.removal.LoginOnDevice;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.DecodedGrants;
import io.ibid.simulation.machine.Fleet;
import io.ibid.simulation.machine.SimulatedLoginService;
import io.ibid.simulation.machine.SimulatedLoginService.IssuedLogin;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.network.SimulatedNetwork;
import io.ibid.simulation.oracle.MessageLog;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What a server adds to its database: it issues logins with filled rules, and gives each session the sets of its login.
 * It also shows all traffic of the server to the oracles. One thread.
 */
final class TeamServer {
    /** No login expires during a run, so that only the sets can end a right. */
    private static final long LOGIN_MS = 30 * 86_400_000L;

    private static final boolean TRACES_MESSAGES = Boolean.getBoolean("ibid.simulation.messages");

    private final PermissionsTemplate template =
            PermissionsTemplate.parseWithoutClaims((Value.Struct) Json.parse(TeamSchema.PERMISSIONS));
    private final Fleet fleet;
    private final Deployment deployment;
    private final Checks checks;
    private final AcceptanceOracle acceptance;
    private final SentEntries sent;
    private final KnownAuthors authors;
    private final GrantOracle grants;
    private final RightsHistory history;
    private final ClockHistory clocks;
    private final Map<String, ContinuityOracle> continuityByAddress = new HashMap<>();
    private final MessageLog messages = new MessageLog();

    /** The sets of each login, by its time. They outlive failovers and restores, as a cache of tokens may. */
    private final TreeMap<Long, Membership> memberships = new TreeMap<>();

    /** The database that was opened last, to which new connections lead. Null before the first. */
    private @Nullable Opened newest;

    /** The dialling end of the connection that is being made. */
    private DeviceEnd dialling = new DeviceEnd();

    private UnaryOperator<Message> planted = UnaryOperator.identity();

    /** @param committedUs the virtual time of each commit */
    private record Opened(Database database, RemovalOracle removals, Map<Long, Long> committedUs) {}

    /** Holds the user that a connection's HELLO has named; before that, a user without rights. */
    private static final class DeviceEnd {
        private String user = "";

        /** Null before HELLO. */
        private @Nullable StoreId store;

        /** Null on a connection between neighbours. */
        private SentEntries.@Nullable Downlink downlink;

        /** Null on a connection between neighbours. */
        private ContinuityOracle.@Nullable Uplink uplink;
    }

    TeamServer(Fleet fleet, Deployment deployment, Checks checks) {
        this.fleet = fleet;
        this.deployment = deployment;
        this.checks = checks;
        this.acceptance = new AcceptanceOracle(checks);
        this.sent = new SentEntries(checks);
        this.authors = new KnownAuthors(fleet.time());
        this.grants = new GrantOracle(fleet.time(), authors, checks);
        this.history = new RightsHistory(fleet.time());
        this.clocks = new ClockHistory(fleet.time());
        fleet.network().listen(this::readerOf);
    }

    String address() {
        return deployment.address();
    }

    /** Returns null while no server can respond. */
    @Nullable
    Database database() {
        return newest != null && deployment.serves(newest.database()) ? newest.database() : null;
    }

    KnownAuthors authors() {
        return authors;
    }

    GrantOracle grants() {
        return grants;
    }

    ContinuityOracle continuityOf(SimulatedPeer device) {
        return continuityByAddress.computeIfAbsent(
                device.address(), first -> new ContinuityOracle(device, fleet.time(), history, checks));
    }

    void onRestored() {
        authors.onServerRestored();
        history.onRestored();
    }

    void onClockJumped() {
        if (newest != null) {
            clocks.read(newest.database());
        }
    }

    private void observe(Opened opened, Published state) {
        opened.committedUs().put(state.commitId(), fleet.time().nowUs());
        if (opened.equals(newest)) {
            history.observe(state);
        }
    }

    void onOpened(Database database) {
        Opened opened = new Opened(database, new RemovalOracle(database, clocks, checks), new HashMap<>());
        newest = opened;
        try (Published state = database.published()) {
            observe(opened, state);
        }
        database.listen(commit -> observe(opened, commit.after()));
        database.listen(grants::onCommit);
        database.sync().setMemberships((device, grant, credential) -> memberships.get(grant.issuedAtMs()));
        database.listen(database.attachments().fetchAutomatically());
        database.listen(acceptance::onCommit);
        database.indexing().resume();
    }

    /** Responds to a login or an exchange once it is recorded. */
    void respond(SimulatedPeer device, Value.Struct request, Consumer<@Nullable IssuedLogin> done) {
        IssuedLogin login = issue(device, request);
        if (login == null) {
            done.accept(null);
            return;
        }
        Database database = Objects.requireNonNull(database());
        StoreId store = request.get("storeId") instanceof Value.Text(String hex)
                ? StoreId.of(HexFormat.of().parseHex(hex))
                : null;
        if (store != null) {
            authors.onNamed(device.address(), store);
        }
        database.sync()
                .loginRecorder()
                .record(
                        new LoginOnDevice(device.peerKey(), store, login.grant(), template, /* clockAheadMs= */ 0),
                        failure -> done.accept(failure == null ? login : null));
    }

    /** Returns null if the device cannot reach the server, or if the sets are unavailable. */
    private @Nullable IssuedLogin issue(SimulatedPeer device, Value.Struct request) {
        Database database = database();
        if (database == null || fleet.network().isApart(device.address(), address())) {
            return null;
        }
        boolean isExchange = request.get("exchange") != Value.MISSING;
        Grant login = isExchange
                ? SimulatedLoginService.decode(request.get("exchange"))
                : logIn(((Value.Text) request.get("token")).value());
        Membership membership = Objects.requireNonNull(memberships.get(login.issuedAtMs()));
        try (Published state = database.published()) {
            FilledSets filled = membership.at(state);
            membership.onIssued(filled);
            checks.count(isExchange ? "exchanges" : "logins of " + device.capabilities);
            Grant credential = grant(login.userId(), filled.permissions(), login.issuedAtMs());
            continuityOf(device).onIssued(credential);
            authors.onIssued(device.address(), login.userId());
            acceptance.onIssued(device.peerKey(), login);
            authors.onClockRead(wallMs());
            return new IssuedLogin(
                    credential,
                    /* hasSets= */ true,
                    device.capabilities.followsSets() && !Ablation.CREDENTIAL_ONLY.isOn()
                            ? filled.forLogin(wallMs())
                            : null);
        } catch (SetsUnavailableException failure) {
            fleet.trace(address(), "failed", String.valueOf(failure.getMessage()));
            return null;
        }
    }

    long wallMs() {
        return Objects.requireNonNull(newest).database().clock().wallMs();
    }

    private Grant logIn(String user) {
        long loginMs = wallMs();
        while (memberships.containsKey(loginMs)) {
            loginMs++;
        }
        memberships.put(loginMs, new Membership(template, user, loginMs, this::wallMs));
        return grant(user, Permissions.NONE, loginMs);
    }

    private static Grant grant(String user, Permissions permissions, long loginMs) {
        return new Grant(user, permissions, Value.Struct.EMPTY, /* isServer= */ false, loginMs, loginMs + LOGIN_MS);
    }

    /** The network asks for the dialling end first, and for the accepting end right after it. */
    private Consumer<byte[]> readerOf(SimulatedNetwork.Connection end) {
        if (!end.from().equals(address())) {
            DeviceEnd device = new DeviceEnd();
            dialling = device;
            if (end.to().equals(address())) {
                device.downlink = sent.connect();
                device.uplink = Objects.requireNonNull(continuityByAddress.get(end.from()))
                        .onConnected(Objects.requireNonNull(newest).committedUs());
            }
            return messages.reader(message -> {
                trace(end, message);
                if (device.uplink != null) {
                    device.uplink.onDeviceSent(message);
                }
                if (message instanceof Message.Hello hello
                        && end.to().equals(address())
                        && hello.credential().length > 0) {
                    authors.onClockRead(HybridClock.milliseconds(hello.hlc()));
                    authors.onClockRead(wallMs());
                    device.store = hello.storeId();
                    authors.onNamed(end.from(), hello.storeId());
                    device.user = DecodedGrants.of(hello.credential()).userId();
                } else if (message instanceof Message.Staged staged && device.downlink != null) {
                    device.downlink.onOffered(staged);
                } else if (message instanceof Message.Chunk chunk && !end.to().equals(address())) {
                    chunk.entries()
                            .forEach(entry -> checks.count(
                                    entry.signature() == null ? "relayed versions" : "relayed signed versions"));
                }
            });
        }
        DeviceEnd device = dialling;
        RemovalOracle removals = Objects.requireNonNull(newest).removals();
        SentEntries.Downlink downlink = Objects.requireNonNull(device.downlink);
        return messages.reader(downlink.frames(), message -> {
                    trace(end, message);
                    Objects.requireNonNull(device.uplink).onServerSent(message);
                    if (message instanceof Message.Chunk || message instanceof Message.Reuse) {
                        removals.catchUp();
                        downlink.entriesOf(message).forEach(entry -> removals.onSent(device.user, entry));
                    } else if (message instanceof Message.Ack) {
                        authors.onSynced(end.to(), Objects.requireNonNull(device.store));
                    }
                })
                .andThen(frame -> removals.onSent(device.user, frame));
    }

    private void trace(SimulatedNetwork.Connection end, Message message) {
        if (message instanceof Message.Fault fault) {
            fleet.trace(end.from(), "error", "to " + end.to() + ": " + fault.code() + " " + fault.text());
        } else if (TRACES_MESSAGES && !(message instanceof Message.Ping)) {
            fleet.trace(end.from(), "send", "to " + end.to() + ": " + describe(message));
        }
    }

    private static Object describe(Message message) {
        return message instanceof Message.Chunk chunk
                ? "lane " + chunk.lane() + " "
                        + chunk.entries().stream()
                                .map(entry -> TeamSchema.name(entry.key()) + " "
                                        + entry.delta().vv())
                                .toList()
                : message;
    }

    /** Returns an interceptor for one database of the server. */
    Interceptor interceptor() {
        return acceptance.interceptor(planted);
    }

    void plant(UnaryOperator<Message> fault) {
        planted = fault;
    }

    void requireNoAccusation() {
        messages.requireNoViolationReported();
    }
}
