package io.ibid.runtime.sync;

import io.ibid.core.database.Database;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.Logins;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Starts and stops the sync of a database, and keeps its dialers and its logins in line with the configured addresses.
 * An address is the URL of a server, {@code host:port}, or the name of a transport of the application's own. Loop only,
 * except for {@link #isActive}.
 */
public final class Dialling {
    private final Database database;
    private final Logins logins;
    private final List<Runnable> listeners = new ArrayList<>();

    /** The addresses that the core has dialers for. They stay after a stop, so that the status still lists them. */
    private final Set<String> addresses = new LinkedHashSet<>();

    private volatile boolean isActive;

    public Dialling(Database database, Logins logins) {
        this.database = database;
        this.logins = logins;
    }

    /** Any thread. */
    public boolean isActive() {
        return isActive;
    }

    /** Returns the addresses that are being dialled; none unless sync is active. */
    public List<String> addresses() {
        return isActive ? List.copyOf(addresses) : List.of();
    }

    /**
     * Adds a listener that runs when sync starts or stops or the addresses change, before any new address is dialled.
     */
    public void whenChanged(Runnable listener) {
        database.assertOnLoop();
        listeners.add(listener);
    }

    /**
     * Starts sync unless it is active, and dials exactly these addresses. The connections to addresses that were
     * already dialled are not disturbed.
     */
    public void dial(Collection<String> wanted) {
        for (String address : List.copyOf(addresses)) {
            if (!wanted.contains(address)) {
                addresses.remove(address);
                database.sync().disconnect(address);
            }
        }
        List<String> added = wanted.stream()
                .distinct()
                .filter(each -> !addresses.contains(each))
                .toList();
        addresses.addAll(added);
        boolean wasActive = isActive;
        isActive = true;
        listeners.forEach(Runnable::run);
        logins.setDialled(addresses);
        for (String address : added) {
            if (ServerAddress.isUrl(address)) {
                database.sync().deliveries().expectServerAt(address);
            }
            database.sync().connect(address);
        }
        if (!wasActive) {
            database.sync().start();
        }
    }

    /** Ends all sessions, dials and renewals. The subscriptions stay for the next start. Idempotent. */
    public void stop() {
        if (isActive) {
            isActive = false;
            database.sync().stop();
            logins.setDialled(List.of());
            listeners.forEach(Runnable::run);
        }
    }

    /** Dials and logs in without backoff, and probes the open links, because the network has changed. */
    public void reconnect() {
        if (isActive) {
            logins.retryNow();
            database.sync().onNetworkChanged();
            database.chooser().resetBackoff();
        }
    }
}
