package io.ibid.bluez;

import io.ibid.core.env.Logs;
import io.ibid.peer.platform.ConcurrentBackports;
import io.ibid.peer.platform.Threads;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * An adapter's connections to devices. BlueZ keeps a connection until it is asked to disconnect, and dials in both
 * directions may share one. Each dial and stream therefore holds a lease, and releasing the last lease disconnects.
 * Thread-safe.
 */
final class Connections {
    private static final Logger log = Logs.of(Connections.class);

    /** Only a device that opens stream after stream reaches it. */
    private static final int LEASES_PER_DEVICE_MAX = 8;

    private final Daemon daemon;
    private final List<Lease> leases = new ArrayList<>();

    /** BlueZ disconnects two seconds after the request, which would cut a stream that began meanwhile. */
    private final Set<String> disconnecting = ConcurrentHashMap.newKeySet();

    private boolean isClosed;

    final class Lease {
        private final String device;
        private final CompletableFuture<Boolean> end = new CompletableFuture<>();

        private Lease(String device) {
            this.device = device;
        }

        /** The action runs once the lease is released or the connection is lost, and must not block. */
        @SuppressWarnings("FutureReturnValueIgnored")
        void onEnd(Runnable action) {
            end.thenRun(action);
        }

        boolean hasEnded() {
            return end.isDone();
        }

        /**
         * An expired lease does not disconnect, because the device may have come for another database on this adapter.
         */
        @SuppressWarnings("FutureReturnValueIgnored")
        void expireAfter(long seconds) {
            ConcurrentBackports.completeOnTimeout(end, true, seconds, TimeUnit.SECONDS)
                    .thenRun(() -> remove(this));
        }

        /** Idempotent, and does not block. */
        void release() {
            removeAndDisconnect(this);
            end.complete(true);
        }
    }

    Connections(Daemon daemon) {
        this.daemon = daemon;
    }

    synchronized Lease lease(String device) throws IOException {
        if (isClosed || disconnecting.contains(device)) {
            throw new IOException("the Bluetooth connection is closing");
        }
        if (leasesOf(device).size() == LEASES_PER_DEVICE_MAX) {
            throw new IOException("the Bluetooth connection has too many streams");
        }
        Lease lease = new Lease(device);
        leases.add(lease);
        return lease;
    }

    /** Waits until an earlier connection has finished closing. */
    Lease awaitLease(String device) throws IOException {
        daemon.await("closing the previous connection", () -> !disconnecting.contains(device));
        return lease(device);
    }

    private List<Lease> leasesOf(String device) {
        return leases.stream().filter(lease -> lease.device.equals(device)).toList();
    }

    private synchronized void remove(Lease lease) {
        leases.remove(lease);
    }

    /** A paired device stays connected, because its user may have other uses for it, such as audio. */
    private synchronized void removeAndDisconnect(Lease lease) {
        String device = lease.device;
        if (leases.remove(lease) && leasesOf(device).isEmpty() && !daemon.is(device, Daemon.DEVICE, "Paired")) {
            disconnecting.add(device);
            Threads.start("ibid-bluez-disconnect", () -> disconnect(device));
        }
    }

    private void disconnect(String device) {
        daemon.release(device, Daemon.DEVICE, "Disconnect", "");
        disconnecting.remove(device);
        daemon.wakeWaiters();
    }

    void onDisconnected(String device) {
        List<Lease> lost;
        synchronized (this) {
            lost = leasesOf(device);
            leases.removeAll(lost);
        }
        lost.forEach(Lease::release);
    }

    void close() {
        List<Lease> all;
        synchronized (this) {
            isClosed = true;
            all = List.copyOf(leases);
        }
        all.forEach(Lease::release);
    }

    void awaitDisconnects() {
        try {
            daemon.await("disconnecting", disconnecting::isEmpty);
        } catch (IOException late) {
            log.debug("Bluetooth connections may stay open: {}", late.getMessage());
        }
    }
}
