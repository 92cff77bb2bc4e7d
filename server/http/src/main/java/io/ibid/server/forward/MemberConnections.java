package io.ibid.server.forward;

import static io.ibid.server.threshold.ForwardingThreshold.FORMER_LEADER_SILENCE_MS;
import static io.ibid.server.threshold.ForwardingThreshold.IDLE_MEMBER_CONNECTIONS;
import static io.ibid.server.threshold.ForwardingThreshold.IDLE_MEMBER_CONNECTION_MS;
import static io.ibid.server.threshold.ForwardingThreshold.LEADER_WAIT_MS;

import io.ibid.core.threshold.Threshold;
import io.ibid.server.tls.ClusterTls;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * This server's connections to the other servers: a pool of idle ones, and a watchdog for those in use. A paused leader
 * neither responds nor closes its connections, so the watchdog aborts each connection that waits for a server which no
 * longer leads. Thread-safe.
 */
final class MemberConnections implements AutoCloseable {
    private static final long SWEEP_EVERY_MS = 100;

    private final Cluster cluster;
    private final ClusterTls tls;

    /** The idle connections by address, most recently used first. The map is its own lock. */
    private final Map<String, Deque<MemberConnection>> idle = new HashMap<>();

    private final Set<Lease> leases = ConcurrentHashMap.newKeySet();
    private final Thread watch;
    private volatile boolean isClosed;

    MemberConnections(Cluster cluster, ClusterTls tls) {
        this.cluster = cluster;
        this.tls = tls;
        this.watch = Thread.ofVirtual().name("cluster-connection-watch").start(this::watch);
    }

    /** The use of one connection. Closing it closes the connection, unless it was {@linkplain #recycle recycled}. */
    final class Lease implements AutoCloseable {
        private final MemberConnection connection;
        private final @Nullable String databaseId;

        /**
         * Since when the other server has been silent while not being the leader. Confined to the watchdog's thread.
         */
        private long suspectSinceNs = System.nanoTime();

        private Lease(MemberConnection connection, @Nullable String databaseId) {
            this.connection = connection;
            this.databaseId = databaseId;
        }

        MemberConnection connection() {
            return connection;
        }

        /**
         * Aborts the connection if its server is silent and no longer leads. While no leader is known, the server gets
         * more time, because it may yet turn out to be the leader.
         */
        private void abortIfSuperseded(long nowNs) {
            String leader = databaseId == null ? connection.address() : cluster.leaderOf(databaseId);
            if (connection.address().equals(leader) || !connection.isSilentSince(suspectSinceNs)) {
                suspectSinceNs = nowNs;
                return;
            }
            Threshold patienceMs = leader == null ? LEADER_WAIT_MS : FORMER_LEADER_SILENCE_MS;
            if (patienceMs.isReachedBy(TimeUnit.NANOSECONDS.toMillis(nowNs - suspectSinceNs)) && leases.remove(this)) {
                connection.abort("it is silent, and no longer leads");
            }
        }

        /** Returns the connection to the pool. Its last response must have been read to the end. */
        void recycle() {
            if (leases.remove(this)) {
                keep(connection);
            }
        }

        @Override
        public void close() {
            if (leases.remove(this)) {
                connection.close();
            }
        }
    }

    /**
     * Leases an idle connection to a server, or opens a new one.
     *
     * @param databaseId the database that the server is expected to lead; null if the request needs no leader
     */
    Lease lease(String address, @Nullable String databaseId) throws IOException {
        MemberConnection kept = takeIdle(address);
        Lease lease = new Lease(kept != null ? kept : new MemberConnection(address), databaseId);
        leases.add(lease);
        try {
            if (isClosed) {
                throw new IOException("this server is stopping");
            }
            if (kept == null) {
                lease.connection.connect(tls);
            }
            lease.connection.whileSilent(0, () -> {});
            return lease;
        } catch (IOException | RuntimeException e) {
            lease.close();
            throw e;
        }
    }

    private @Nullable MemberConnection takeIdle(String address) {
        while (true) {
            MemberConnection connection;
            synchronized (idle) {
                Deque<MemberConnection> kept = idle.get(address);
                connection = kept == null ? null : kept.poll();
            }
            if (connection == null || !connection.isStale()) {
                return connection;
            }
            connection.close();
        }
    }

    private void keep(MemberConnection connection) {
        synchronized (idle) {
            Deque<MemberConnection> kept = idle.computeIfAbsent(connection.address(), unused -> new ArrayDeque<>());
            if (!isClosed && !IDLE_MEMBER_CONNECTIONS.isReachedBy(kept.size())) {
                kept.push(connection);
                return;
            }
        }
        connection.close();
    }

    /** Returns the number of connections in use. */
    int leased() {
        return leases.size();
    }

    private void watch() {
        try {
            while (true) {
                Thread.sleep(SWEEP_EVERY_MS);
                long nowNs = System.nanoTime();
                leases.forEach(lease -> lease.abortIfSuperseded(nowNs));
                closeIdle(connection -> IDLE_MEMBER_CONNECTION_MS.isReachedBy(connection.idleMs()));
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void closeIdle(Predicate<MemberConnection> isExpired) {
        List<MemberConnection> expired = new ArrayList<>();
        synchronized (idle) {
            for (Deque<MemberConnection> kept : idle.values()) {
                while (!kept.isEmpty() && isExpired.test(kept.getLast())) {
                    expired.add(kept.removeLast());
                }
            }
            idle.values().removeIf(Deque::isEmpty);
        }
        expired.forEach(MemberConnection::close);
    }

    @Override
    public void close() {
        isClosed = true;
        watch.interrupt();
        leases.forEach(lease -> lease.connection.abort("this server is stopping"));
        closeIdle(connection -> true);
    }
}
