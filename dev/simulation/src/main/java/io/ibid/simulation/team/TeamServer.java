package io.ibid.simulation.team;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.database.Database;
import io.ibid.core.membership.FilledSets;
import io.ibid.core.membership.Membership;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.membership.SetsUnavailableException;
import io.ibid.core.store.read.Published;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.Fleet;
import io.ibid.simulation.machine.Release;
import io.ibid.simulation.machine.SimulatedLoginService;
import io.ibid.simulation.machine.SimulatedLoginService.IssuedLogin;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.network.SimulatedNetwork;
import io.ibid.simulation.oracle.MessageLog;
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

    private final PermissionsTemplate template =
            PermissionsTemplate.parseWithoutClaims((Value.Struct) Json.parse(TeamSchema.PERMISSIONS));
    private final Fleet fleet;
    private final Deployment deployment;
    private final Checks checks;
    private final AcceptanceOracle acceptance;
    private final MessageLog messages = new MessageLog();

    /** The sets of each login, by its time. They outlive failovers and restores, as a cache of tokens may. */
    private final TreeMap<Long, Membership> memberships = new TreeMap<>();

    /** The database that was opened last, to which new connections lead. Null before the first. */
    private @Nullable Opened newest;

    /** The dialling end of the connection that is being made. */
    private DeviceEnd dialling = new DeviceEnd();

    private UnaryOperator<Message> planted = UnaryOperator.identity();

    private record Opened(Database database, RemovalOracle removals) {}

    /** Holds the user that a connection's HELLO has named; before that, a user without rights. */
    private static final class DeviceEnd {
        private String user = "";
    }

    TeamServer(Fleet fleet, Deployment deployment, Checks checks) {
        this.fleet = fleet;
        this.deployment = deployment;
        this.checks = checks;
        this.acceptance = new AcceptanceOracle(checks);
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

    void onOpened(Database database) {
        newest = new Opened(database, new RemovalOracle(database, checks));
        database.sync().setMemberships((device, grant, credential) -> memberships.get(grant.issuedAtMs()));
        database.listen(database.attachments().fetchAutomatically());
        database.listen(acceptance::onCommit);
        database.indexing().resume();
    }

    /** Responds to a login or an exchange. Returns null if the device cannot reach the server, or if the sets are unavailable. */
    @Nullable
    IssuedLogin issue(SimulatedPeer device, Value.Struct request) {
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
            checks.count(isExchange ? "exchanges" : "logins of " + device.release);
            return new IssuedLogin(
                    grant(login.userId(), filled.permissions(), login.issuedAtMs()),
                    device.release == Release.CURRENT ? filled.forLogin(wallMs()) : null);
        } catch (SetsUnavailableException failure) {
            fleet.trace(address(), "failed", String.valueOf(failure.getMessage()));
            return null;
        }
    }

    long wallMs() {
        return Objects.requireNonNull(newest).database().clock().wallMs();
    }

    private Grant logIn(String user) {
        long nowMs = SimulatedPeer.WALL_START_MS + fleet.time().nowUs() / 1_000;
        long loginMs = memberships.isEmpty() ? nowMs : Math.max(nowMs, memberships.lastKey() + 1);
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
            return messages.reader(message -> {
                traceError(end, message);
                if (message instanceof Message.Hello hello && end.to().equals(address())) {
                    device.user = Grant.decode(hello.credential()).userId();
                } else if (message instanceof Message.Chunk chunk && !end.to().equals(address())) {
                    chunk.entries()
                            .forEach(entry -> checks.count(
                                    entry.signature() == null ? "relayed versions" : "relayed signed versions"));
                }
            });
        }
        DeviceEnd device = dialling;
        RemovalOracle removals = Objects.requireNonNull(newest).removals();
        return messages.reader(message -> {
                    traceError(end, message);
                    if (message instanceof Message.Chunk chunk) {
                        chunk.entries().forEach(entry -> removals.onSent(device.user, entry));
                    } else if (message instanceof Message.Reuse) {
                        checks.count("M1 exempt lanes");
                    }
                })
                .andThen(frame -> removals.onSent(device.user, frame));
    }

    private void traceError(SimulatedNetwork.Connection end, Message message) {
        if (message instanceof Message.Fault fault) {
            fleet.trace(end.from(), "error", "to " + end.to() + ": " + fault.code() + " " + fault.text());
        }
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
