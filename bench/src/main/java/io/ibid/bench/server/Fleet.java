package io.ibid.bench.server;

import com.sun.management.UnixOperatingSystemMXBean;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.server.ServerProcess.Gauge;
import java.io.Closeable;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Connects {@link LightDevice}s to a server, and keeps them connected, each on a virtual thread. Confined to one thread. */
final class Fleet implements Closeable {
    /** Few devices connect at once, so that no handshake or keepalive times out behind the others. */
    private static final int WORKERS = 4;

    /** For jars, the store and a baseline's devices. */
    private static final int OTHER_FILES = 500;

    private static final long WAIT_SECONDS = 180;
    private static final int DIALS_MAX = 10;
    private static final long RETRY_MS = 1_000;

    /** The server's status rows lag by up to a second. */
    private static final int STATUS_READS = 5;

    private final Queue<LightDevice> devices = new ConcurrentLinkedQueue<>();
    private final BlockingQueue<Exception> disconnects = new LinkedBlockingQueue<>();
    private final AtomicLong retries = new AtomicLong();

    /** When each document after the first sync has arrived. The semaphore counts them, so that a wait for many wakes few times. */
    private final Queue<Long> arrivalsNs = new ConcurrentLinkedQueue<>();

    private final Semaphore arrivals = new Semaphore(0);

    /** The server's process inherits the limit, and needs as many files. */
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
                    try (HttpConnection connection = new HttpConnection(server.sockets(), server.port())) {
                        for (int i = worker; i < count; i += WORKERS) {
                            logins.add(DeviceLogin.ofNewDevice(connection));
                        }
                    }
                    return logins;
                })
                .stream()
                .flatMap(List::stream)
                .toList();
    }

    /** Spreads the devices over so many stores, and returns when all have synced. */
    void connect(ServerProcess server, List<DeviceLogin> logins, int stores) throws InterruptedException {
        Workers.run(WORKERS, worker -> {
            for (int i = worker; i < logins.size(); i += WORKERS) {
                LightDevice device = new LightDevice(logins.get(i), i % stores);
                devices.add(device);
                device.sync(server);
                Thread.startVirtualThread(() -> listen(device));
            }
            return worker;
        });
    }

    /** Lets all devices dial at once. A device whose handshake fails retries after one to two seconds. */
    void reconnect(ServerProcess server) {
        devices.forEach(device -> Thread.startVirtualThread(() -> {
            try {
                redial(device, server);
                onDocument();
                listen(device);
            } catch (IOException | InterruptedException | RuntimeException e) {
                disconnects.add(e);
            }
        }));
    }

    private void redial(LightDevice device, ServerProcess server) throws IOException, InterruptedException {
        for (int dials = 1; ; dials++) {
            try {
                device.sync(server);
                return;
            } catch (IOException e) {
                if (dials == DIALS_MAX) {
                    throw e;
                }
                retries.incrementAndGet();
                Thread.sleep(RETRY_MS + ThreadLocalRandom.current().nextLong(RETRY_MS));
            }
        }
    }

    private void listen(LightDevice device) {
        try {
            device.listen(this::onDocument);
        } catch (IOException | RuntimeException e) {
            disconnects.add(e);
        }
    }

    private void onDocument() {
        arrivalsNs.add(System.nanoTime());
        arrivals.release();
    }

    /** Returns the {@link System#nanoTime} at which each of the next documents has arrived. */
    List<Long> awaitDocuments(int count) throws InterruptedException {
        if (!arrivals.tryAcquire(count, WAIT_SECONDS, TimeUnit.SECONDS)) {
            throw new BenchmarkFailure("only " + arrivals.availablePermits() + " of " + count
                    + " documents have arrived within " + WAIT_SECONDS + " s" + firstDisconnect());
        }
        List<Long> times = new ArrayList<>(count);
        while (times.size() < count) {
            times.add(arrivalsNs.remove());
        }
        return times;
    }

    /** Waits until every device has noticed that the server is gone. */
    void awaitDisconnects() throws InterruptedException {
        for (int left = devices.size(); left > 0; left--) {
            if (disconnects.poll(WAIT_SECONDS, TimeUnit.SECONDS) == null) {
                throw new BenchmarkFailure(left + " devices are still connected to a server that has stopped");
            }
        }
    }

    long retries() {
        return retries.get();
    }

    /** Also fails if a device has received a document that was not meant for it. */
    void requireAllConnected(ServerProcess server) throws IOException, InterruptedException {
        long sessions = server.read(Gauge.CONNECTED_DEVICES);
        for (int reads = 1; sessions != devices.size() && reads < STATUS_READS; reads++) {
            Thread.sleep(RETRY_MS);
            sessions = server.read(Gauge.CONNECTED_DEVICES);
        }
        if (!disconnects.isEmpty() || sessions != devices.size()) {
            throw new BenchmarkFailure(
                    "the server has " + sessions + " sessions for " + devices.size() + " devices" + firstDisconnect());
        }
        if (!arrivalsNs.isEmpty()) {
            throw new BenchmarkFailure("the devices have received " + arrivalsNs.size() + " documents too many");
        }
    }

    private String firstDisconnect() {
        return disconnects.isEmpty() ? "" : "; the first disconnect: " + disconnects.peek();
    }

    @Override
    public void close() throws IOException {
        for (LightDevice device : devices) {
            device.close();
        }
    }
}
