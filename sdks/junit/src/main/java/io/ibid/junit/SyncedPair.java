package io.ibid.junit;

import static io.ibid.junit.SyncWait.TIMEOUT;
import static io.ibid.junit.SyncWait.rows;

import io.ibid.Ditto;
import io.ibid.transports.DittoTransportConfig;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Two temporary databases that sync with each other over loopback. {@link TempDatabase} creates them, connected. */
public final class SyncedPair {
    /** The first database listens, and the second one dials. */
    private final Ditto first;

    private final Ditto second;
    private volatile boolean isDisconnected;

    SyncedPair(Ditto first, Ditto second) {
        this.first = first;
        this.second = second;
        first.updateTransportConfig(config ->
                config.listen().tcp().isEnabled(true).interfaceIp("127.0.0.1").port(0));
        reconnect();
    }

    /** Returns one of the databases. */
    public Ditto first() {
        return first;
    }

    /** Returns the other database. */
    public Ditto second() {
        return second;
    }

    /** Cuts the link, and returns when both databases have noticed. Their sync stays active, as in a real outage. */
    public void disconnect() {
        isDisconnected = true;
        second.setTransportConfig(new DittoTransportConfig());
        newWait("disconnected", TIMEOUT).until(() -> !isConnected(first) && !isConnected(second));
    }

    /** Restores the link, starts sync where it is stopped, and returns when both databases are connected. */
    public void reconnect() {
        first.sync.start();
        second.sync.start();
        dial();
        newWait("connected", TIMEOUT).until(() -> isConnected(first) && isConnected(second));
        isDisconnected = false;
    }

    /** Calls {@link #awaitSync(Duration)} with a minute. */
    public void awaitSync() {
        awaitSync(TIMEOUT);
    }

    /**
     * Waits until each database has all changes of the other that it subscribes to. Observers may be called later.
     *
     * @throws AssertionError after the timeout, with the diagnosis of both databases
     * @throws IllegalStateException if the pair is disconnected, or has no subscription
     */
    public void awaitSync(Duration timeout) {
        if (isDisconnected || !first.sync.isActive() || !second.sync.isActive()) {
            throw new IllegalStateException("The pair is disconnected, or its sync is stopped; call reconnect() first");
        }
        if (Stream.of(first, second)
                .allMatch(ditto ->
                        rows(ditto, "SELECT _id FROM system:sync_subscriptions").isEmpty())) {
            throw new IllegalStateException("The pair has no subscription, so nothing syncs; register one,"
                    + " or write @TempDatabase(subscriptions = \"SELECT * FROM tasks\")");
        }
        dial();
        SyncWait wait = newWait("synced", timeout);
        wait.untilSubscriptionsComplete(first);
        wait.untilSubscriptionsComplete(second);
        wait.until(this::isAcknowledged);
    }

    private void dial() {
        String address = SyncWait.address(first);
        second.updateTransportConfig(config -> config.connect().setTcpServers(address));
    }

    /** A received change can cause an answer, so the first database must not commit while the second one is asked. */
    private boolean isAcknowledged() {
        List<String> before = rows(first, SyncWait.ACKNOWLEDGED);
        return !before.isEmpty()
                && !rows(second, SyncWait.ACKNOWLEDGED).isEmpty()
                && rows(first, SyncWait.ACKNOWLEDGED).equals(before);
    }

    private static boolean isConnected(Ditto ditto) {
        return !rows(ditto, SyncWait.CONNECTED).isEmpty();
    }

    private SyncWait newWait(String goal, Duration timeout) {
        return new SyncWait(
                "The pair has not " + goal,
                timeout,
                () -> "first: %s%nsecond: %s".formatted(SyncWait.diagnosis(first), SyncWait.diagnosis(second)));
    }
}
