package io.ibid.junit;

import static io.ibid.junit.SyncWait.rows;
import static java.util.stream.Collectors.joining;

import io.ibid.Ditto;
import io.ibid.DittoAuthenticator;
import io.ibid.DittoException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A real server with the app's permissions and schema, and any number of logged-in devices. {@link TempDatabase}
 * creates it, and needs {@code ibid} on the {@code PATH}. Not thread-safe.
 *
 * <p>A device has only the links that the test gives it. To destroy a device, close it.
 */
public final class SyncedFleet {
    private static final int RETRY_MS = 100;
    private static final String UNDELIVERED = "SELECT `collection`, document_id, reason FROM system:undelivered";
    private static final String WAITING = UNDELIVERED + " WHERE reason = 'waiting'";
    private static final String REFUSED = "SELECT reason FROM system:sync_degradations";

    private final ChildServer server;
    private final Function<String, Ditto> openWithServerUrl;
    private final Consumer<AutoCloseable> afterwards;
    private final List<FleetMember> members = new ArrayList<>();

    private static final class FleetMember {
        final Ditto ditto;
        final CuttableProxy uplink;
        final Set<FleetMember> dialled = new HashSet<>();
        volatile String user;

        FleetMember(Ditto ditto, CuttableProxy uplink, String user) {
            this.ditto = ditto;
            this.uplink = uplink;
            this.user = user;
        }

        DittoAuthenticator auth() {
            return Objects.requireNonNull(ditto.getAuth());
        }

        boolean isSyncing() {
            return !ditto.isClosed() && ditto.sync.isActive();
        }

        boolean isOnline() {
            return isSyncing() && !uplink.isCut();
        }
    }

    SyncedFleet(ChildServer server, Function<String, Ditto> openWithServerUrl, Consumer<AutoCloseable> afterwards) {
        this.server = server;
        this.openWithServerUrl = openWithServerUrl;
        this.afterwards = afterwards;
    }

    /**
     * Opens a new device, which is logged in and connected to the server.
     *
     * @param user the user's id, or for permissions with claims a JSON object such as <code>{"sub": "ann", "groups":
     *     ["north"]}</code>
     */
    public Ditto device(String user) {
        CuttableProxy uplink = new CuttableProxy(server.port());
        afterwards.accept(uplink);
        Ditto ditto = openWithServerUrl.apply(uplink.url());
        FleetMember member = new FleetMember(ditto, uplink, user);
        ditto.updateTransportConfig(config -> {
            config.listen().tcp().isEnabled(true).interfaceIp("127.0.0.1").port(0);
            config.connect().retryIntervalMs(RETRY_MS);
        });
        start(member);
        members.add(member);
        awaitLinks();
        return ditto;
    }

    /**
     * Logs the device's user out, and another one in.
     *
     * @param user as for {@link #device}
     * @throws IllegalStateException if the device is disconnected from the server
     */
    public void logIn(Ditto device, String user) {
        FleetMember member = memberOf(device);
        if (member.uplink.isCut()) {
            throw new IllegalStateException("A login needs the server; call connect(device) first");
        }
        member.user = user;
        member.auth().logout();
        start(member);
        awaitLinks();
    }

    private void start(FleetMember member) {
        DittoAuthenticator auth = member.auth();
        DittoException rejection = auth.login(server.tokenOf(member.user), ChildServer.PROVIDER)
                .toCompletableFuture()
                .join()
                .exception();
        if (rejection != null) {
            throw rejection;
        }
        auth.setExpirationHandler((ditto, timeLeft) ->
                auth.login(server.tokenOf(member.user), ChildServer.PROVIDER).thenRun(() -> {}));
        member.ditto.sync.start();
    }

    /**
     * Runs a statement on the server with every right, as a backend does, and returns its rows.
     *
     * @throws IllegalArgumentException if the server refuses the statement
     */
    public List<Map<String, @Nullable Object>> executeOnServer(String statement) {
        return server.execute(statement);
    }

    /** Restores the device's link to the server. */
    public void connect(Ditto device) {
        memberOf(device).uplink.restore();
        awaitLinks();
    }

    /** Links two devices directly. */
    public void connect(Ditto one, Ditto other) {
        if (memberOf(one).equals(memberOf(other))) {
            throw new IllegalArgumentException("A link needs two different devices");
        }
        if (!memberOf(other).dialled.contains(memberOf(one))) {
            memberOf(one).dialled.add(memberOf(other));
        }
        awaitLinks();
    }

    /** Cuts the device's link to the server, also for logins. Its sync stays active, as in a real outage. */
    public void disconnect(Ditto device) {
        memberOf(device).uplink.cut();
        awaitLinks();
    }

    /** Cuts the link between two devices. */
    public void disconnect(Ditto one, Ditto other) {
        memberOf(one).dialled.remove(memberOf(other));
        memberOf(other).dialled.remove(memberOf(one));
        awaitLinks();
    }

    /** Calls {@link #awaitSync(Duration)} with a minute. */
    public void awaitSync() {
        awaitSync(SyncWait.TIMEOUT);
    }

    /**
     * Waits until every change has gone as far as the links, subscriptions and permissions let it. Observers may be
     * called later.
     *
     * @throws AssertionError after the timeout, with the diagnosis of each device
     */
    public void awaitSync(Duration timeout) {
        SyncWait wait = new SyncWait("The fleet has not synced", timeout, this::diagnosis);
        awaitLinks(wait);
        syncing().stream()
                .filter(member -> linkCount(member) > 0)
                .forEach(member -> wait.untilSubscriptionsComplete(member.ditto));
        // A received change can cause another one, so nobody may commit while the others are asked.
        wait.until(() -> {
            List<Object> before = positions();
            return isAcknowledged() && positions().equals(before);
        });
    }

    private boolean isAcknowledged() {
        return server.execute(SyncWait.ACKNOWLEDGED).size() == onlineCount()
                && syncing().stream().allMatch(this::hasSentAll);
    }

    /** A remote peer never acknowledges the commit of a change that it has refused. */
    private boolean hasSentAll(FleetMember member) {
        if (member.isOnline() && !rows(member.ditto, WAITING).isEmpty()) {
            return false;
        }
        int refused = rows(member.ditto, REFUSED).size();
        String settled = refused == 0
                ? SyncWait.ACKNOWLEDGED
                : SyncWait.CONNECTED + " AND coalesce(lag.documents, 0) <= " + refused;
        return rows(member.ditto, settled).size() == linkCount(member);
    }

    private List<Object> positions() {
        List<Object> positions = new ArrayList<>();
        positions.add(server.execute(SyncWait.CONNECTED));
        syncing().forEach(member -> positions.add(rows(member.ditto, SyncWait.CONNECTED)));
        return positions;
    }

    private void awaitLinks() {
        awaitLinks(new SyncWait("The fleet's links have not changed", SyncWait.TIMEOUT, this::diagnosis));
    }

    /** Returns when both ends of each link have noticed its state. */
    private void awaitLinks(SyncWait wait) {
        for (FleetMember member : syncing()) {
            List<String> addresses = member.dialled.stream()
                    .filter(FleetMember::isSyncing)
                    .map(remote -> SyncWait.address(remote.ditto))
                    .toList();
            member.ditto.updateTransportConfig(config -> config.connect().setTcpServers(addresses));
        }
        wait.until(() -> server.execute(SyncWait.CONNECTED).size() == onlineCount()
                && syncing().stream()
                        .allMatch(
                                member -> rows(member.ditto, SyncWait.CONNECTED).size() == linkCount(member)));
    }

    private long onlineCount() {
        return members.stream().filter(FleetMember::isOnline).count();
    }

    private long linkCount(FleetMember member) {
        return (member.isOnline() ? 1 : 0)
                + syncing().stream()
                        .filter(other -> member.dialled.contains(other) || other.dialled.contains(member))
                        .count();
    }

    private List<FleetMember> syncing() {
        return members.stream().filter(FleetMember::isSyncing).toList();
    }

    private FleetMember memberOf(Ditto device) {
        return members.stream()
                .filter(member -> member.ditto.equals(device))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException("The database is not a device of this fleet"));
    }

    private String diagnosis() {
        return syncing().stream()
                .map(member -> member.user + ": " + SyncWait.diagnosis(member.ditto) + rows(member.ditto, UNDELIVERED))
                .collect(joining(System.lineSeparator()));
    }
}
