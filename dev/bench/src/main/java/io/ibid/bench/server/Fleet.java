package io.ibid.bench.server;

import static io.ibid.core.threshold.SyncThreshold.DIAL_LONG_BACKOFF_MS;
import static io.ibid.core.threshold.SyncThreshold.DIAL_SHORT_BACKOFF_MS;
import static io.ibid.core.threshold.SyncThreshold.DIAL_SHORT_OUTAGE_MS;

import com.sun.management.UnixOperatingSystemMXBean;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.server.ServerProcess.Gauge;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Connects {@link LightDevice}s to a server, and keeps them connected. Each dials on a virtual thread. Confined to one
 * thread.
 */
final class Fleet implements AutoCloseable {
    private static final int WORKERS = 4;

    /** Outside a storm few devices dial at once, so that none has to dial twice. */
    private static final int CONCURRENT_DIALS = 8;

    /** The open files reserved for jars, the store and a baseline's devices. */
    private static final int OTHER_FILES = 500;

    private static final long WAIT_SECONDS = 180;
    private static final long STATUS_PAUSE_MS = 1_000;

    /** The server's status rows lag by up to a second, and thousands of sessions take several seconds to end. */
    private static final int STATUS_READS = 30;

    private final List<Member> members = new ArrayList<>();
    private final Semaphore reports = new Semaphore(0);
    private volatile @Nullable Exception lastFailure;
    private final AtomicLong retries = new AtomicLong();

    /**
     * The arrival time of each document. The semaphore counts the arrivals, so that a wait for many documents wakes
     * rarely.
     */
    private final Queue<Long> arrivalsNs = new ConcurrentLinkedQueue<>();

    private final Semaphore arrivals = new Semaphore(0);

    private final Poller poller = new Poller();

    Fleet() throws IOException {}

    /** Checks the limit on open files. The server's process inherits the limit, and needs as many files. */
    static void requireFileLimit(int devices) {
        int needed = devices + OTHER_FILES;
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                && system.getMaxFileDescriptorCount() < needed) {
            throw new BenchmarkFailure(devices + " devices need " + needed + " open files, but the limit is "
                    + system.getMaxFileDescriptorCount() + "; raise it with ulimit -n");
        }
    }

    static List<DeviceLogin> logIn(ServerProcess server, int count) throws InterruptedException {
        return Workers.run(WORKERS, worker -> {
                    List<DeviceLogin> logins = new ArrayList<>();
                    try (HttpConnection connection = server.connect()) {
                        for (int i = worker; i < count; i += WORKERS) {
                            logins.add(DeviceLogin.ofNewDevice(connection, server.filter(), i % ServerProcess.STORES));
                        }
                    }
                    return logins;
                })
                .stream()
                .flatMap(List::stream)
                .toList();
    }

    /** Adds devices, spread over the given number of stores, and returns when all have synced. */
    void connect(ServerProcess server, List<DeviceLogin> logins, int stores) throws InterruptedException {
        Semaphore dialing = new Semaphore(CONCURRENT_DIALS);
        for (int i = 0; i < logins.size(); i++) {
            Member member = new Member(new LightDevice(logins.get(i), i % stores));
            members.add(member);
            if (!dialing.tryAcquire(WAIT_SECONDS, TimeUnit.SECONDS)) {
                throw new BenchmarkFailure("no device has connected within " + WAIT_SECONDS + " s" + lastFailure());
            }
            member.start(server, dialing::release);
        }
        awaitSynced(logins.size());
    }

    /** Lets all devices dial at once. */
    void reconnect(ServerProcess server) {
        members.forEach(member -> member.start(server, () -> {}));
    }

    /**
     * Waits until {@code count} devices have received one document each, and the server has stored their small peer
     * info.
     */
    void awaitSynced(int count) throws InterruptedException {
        awaitDocuments(count);
        if (!reports.tryAcquire(count, WAIT_SECONDS, TimeUnit.SECONDS)) {
            throw new BenchmarkFailure("only " + reports.availablePermits() + " of " + count
                    + " devices have uploaded their small peer info within " + WAIT_SECONDS + " s" + lastFailure());
        }
    }

    /** One device, and the thread that keeps it connected. */
    private final class Member implements LightDevice.Listener {
        private final LightDevice device;
        private @Nullable Thread thread;
        private volatile boolean isStopped;

        // Each runs only once after a start.
        private Runnable onConnected = () -> {};
        private Runnable onReported = () -> {};

        Member(LightDevice device) {
            this.device = device;
        }

        void start(ServerProcess server, Runnable whenConnected) {
            isStopped = false;
            onConnected = whenConnected;
            onReported = reports::release;
            thread = Thread.startVirtualThread(() -> keepConnected(server));
        }

        /** Backs off as the SDK does once a restart has taken a second or more. */
        private void keepConnected(ServerProcess server) {
            long startNs = System.nanoTime();
            long delayMs = DIAL_SHORT_BACKOFF_MS.value();
            while (!isStopped) {
                try {
                    device.runSession(server, poller, this);
                } catch (RuntimeException e) {
                    lastFailure = e;
                    return;
                } catch (IOException e) {
                    if (isStopped) {
                        return;
                    }
                    lastFailure = e;
                    retries.incrementAndGet();
                }
                try {
                    Thread.sleep(
                            Math.round(delayMs * ThreadLocalRandom.current().nextDouble(0.8, 1.2)));
                } catch (InterruptedException stopped) {
                    return;
                }
                if (DIAL_SHORT_OUTAGE_MS.isReachedBy((System.nanoTime() - startNs) / 1_000_000)) {
                    delayMs = DIAL_LONG_BACKOFF_MS.cap(2 * delayMs);
                }
            }
        }

        @Override
        public void onConnected() {
            onConnected.run();
            onConnected = () -> {};
        }

        @Override
        public void onOrder() {
            arrivalsNs.add(System.nanoTime());
            arrivals.release();
        }

        @Override
        public void onReported() {
            onReported.run();
            onReported = () -> {};
        }

        /** Interrupts the thread, which then closes its socket. */
        void stop() {
            isStopped = true;
            if (thread != null) {
                thread.interrupt();
            }
        }

        void join() throws InterruptedException {
            if (thread != null) {
                thread.join();
            }
        }
    }

    /** Returns the {@link System#nanoTime} at which each of the next documents has arrived. */
    List<Long> awaitDocuments(int count) throws InterruptedException {
        if (!arrivals.tryAcquire(count, WAIT_SECONDS, TimeUnit.SECONDS)) {
            throw new BenchmarkFailure("only " + arrivals.availablePermits() + " of " + count
                    + " documents have arrived within " + WAIT_SECONDS + " s" + lastFailure());
        }
        List<Long> times = new ArrayList<>(count);
        while (times.size() < count) {
            times.add(arrivalsNs.remove());
        }
        return times;
    }

    /** Disconnects all devices until {@link #reconnect}. */
    void disconnect() throws InterruptedException {
        members.forEach(Member::stop);
        for (Member member : members) {
            member.join();
        }
    }

    /** Returns how many dials have failed, or have led to a session that broke. */
    long retries() {
        return retries.get();
    }

    /** Also fails if a device has received a document that was not meant for it. */
    void requireAllConnected(ServerProcess server) throws IOException, InterruptedException {
        long sessions = countSessions(server, members.size());
        if (sessions != members.size()) {
            throw new BenchmarkFailure(
                    "the server has " + sessions + " sessions for " + members.size() + " devices" + lastFailure());
        }
        if (!arrivalsNs.isEmpty()) {
            throw new BenchmarkFailure("the devices have received " + arrivalsNs.size() + " documents too many");
        }
    }

    /** Like {@link #disconnect}, and waits until the server has noticed. */
    void disconnectFrom(ServerProcess server) throws IOException, InterruptedException {
        disconnect();
        long sessions = countSessions(server, 0);
        if (sessions > 0) {
            throw new BenchmarkFailure("the server still has " + sessions + " sessions of disconnected devices");
        }
    }

    /** Counts the server's sessions, and retries for a while if their number is not the expected one. */
    private static long countSessions(ServerProcess server, int expected) throws IOException, InterruptedException {
        long sessions = server.read(Gauge.CONNECTED_DEVICES);
        for (int reads = 1; sessions != expected && reads < STATUS_READS; reads++) {
            Thread.sleep(STATUS_PAUSE_MS);
            sessions = server.read(Gauge.CONNECTED_DEVICES);
        }
        return sessions;
    }

    private String lastFailure() {
        return lastFailure == null ? "" : "; the last failure of a device: " + lastFailure;
    }

    @Override
    public void close() {
        members.forEach(Member::stop);
        poller.close();
    }
}
