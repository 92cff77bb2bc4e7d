package io.ibid.peer.discovery.mdns;

import static io.ibid.peer.threshold.DiscoveryThreshold.MDNS_INTERFACES;
import static io.ibid.peer.threshold.DiscoveryThreshold.SLEEP_GAP_MS;

import io.ibid.core.env.Logs;
import io.ibid.peer.discovery.Discovery;
import io.ibid.peer.discovery.InterfaceFilter;
import io.ibid.peer.platform.DaemonThread;
import io.ibid.peer.platform.FullHeap;
import io.ibid.runtime.sync.LanStatus;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/**
 * Runs one {@link MdnsEndpoint} on each usable network interface, on a thread of its own, and replaces it when the
 * interface changes.
 */
public final class MdnsDiscovery implements Discovery {
    private static final Logger log = Logs.of(MdnsDiscovery.class);

    /** The JDK reports no changes of interfaces, so they are polled. */
    private static final long SCAN_INTERVAL_MS = 1_000;

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private final InterfaceFilter filter;
    private final Client client;
    private final Selector selector;
    private final AtomicBoolean isRestartDue = new AtomicBoolean();
    private final DaemonThread thread = new DaemonThread("ibid-mdns", this::run);
    /** By the name of the interface. Discovery thread only. */
    private Map<String, MdnsEndpoint> endpoints = Map.of();
    /** Wall time, because the monotonic clock of some systems stands still during sleep. Discovery thread only. */
    private long lastScanWallMs = System.currentTimeMillis();
    /** Discovery thread only. */
    private boolean hasWarnedOfOmitted;

    private volatile List<LanStatus.Network> networks;
    private volatile long wantedIntervalMs = SCAN_INTERVAL_MS;
    private volatile boolean closed;

    private MdnsDiscovery(InterfaceFilter filter, Client client) throws IOException {
        this.filter = filter;
        this.client = client;
        this.selector = Selector.open();
        this.networks = LocalInterface.scan(filter).stream()
                .map(local -> local.status(false, null))
                .toList();
    }

    /** Starts discovery. This method is the JVM's {@link Discovery.Platform}. */
    public static Discovery start(InterfaceFilter filter, Client client) throws IOException {
        MdnsDiscovery discovery = new MdnsDiscovery(filter, client);
        discovery.thread.start();
        return discovery;
    }

    private void run() {
        try (Closeable closing = this::closeSelector) {
            try {
                FullHeap.outlast(this::serve);
            } finally {
                endpoints.values().forEach(endpoint -> endpoint.close(endpoint));
            }
        } catch (IOException | RuntimeException e) {
            log.error("Discovery on the LAN has stopped; stop and start sync to resume it", e);
            networks = LocalInterface.scan(filter).stream()
                    .map(local -> local.status(false, "mDNS has stopped: " + e))
                    .toList();
        }
    }

    private void serve() throws IOException {
        long nextScanMs = monotonicMs();
        long intervalMs = SCAN_INTERVAL_MS;
        while (!closed) {
            if (monotonicMs() >= nextScanMs || intervalMs != wantedIntervalMs || isRestartDue.get()) {
                scan(intervalMs);
                intervalMs = wantedIntervalMs;
                nextScanMs = monotonicMs() + intervalMs;
            }
            long wakeMs = nextScanMs;
            for (MdnsEndpoint endpoint : endpoints.values()) {
                wakeMs = Math.min(wakeMs, endpoint.sendDue());
            }
            networks = endpoints.values().stream().map(MdnsEndpoint::status).toList();
            selector.select(Math.max(1, wakeMs - monotonicMs()));
            selector.selectedKeys().forEach(key -> ((Runnable) key.attachment()).run());
            selector.selectedKeys().clear();
        }
    }

    /**
     * Updates the endpoints to the current interfaces. After sleep every endpoint is replaced, because switches have
     * expired its multicast membership, and neighbours its service.
     */
    private void scan(long intervalMs) throws IOException {
        long wallMs = System.currentTimeMillis();
        long extraWaitMs = intervalMs - SCAN_INTERVAL_MS;
        boolean hasSlept = SLEEP_GAP_MS.isExceededBy(Math.abs(wallMs - lastScanWallMs) - extraWaitMs);
        lastScanWallMs = wallMs;
        boolean replacesAll = isRestartDue.getAndSet(false) || hasSlept;
        Map<String, MdnsEndpoint> current = new LinkedHashMap<>();
        for (LocalInterface local : LocalInterface.scan(filter, this::warnOfOmitted)) {
            MdnsEndpoint endpoint = endpoints.get(local.name());
            if (endpoint == null || replacesAll || !endpoint.local().equals(local)) {
                log.debug("Discovery starts on {} with {}", local.name(), local.addresses());
                endpoint = new MdnsEndpoint(local, selector, client, MdnsDiscovery::monotonicMs);
                endpoint.sendDue();
            }
            current.put(local.name(), endpoint);
        }
        endpoints.forEach((name, old) -> {
            if (!current.containsValue(old)) {
                old.close(current.getOrDefault(name, old));
            }
        });
        endpoints = current;
    }

    /** Warns only once, because the interfaces of containers come and go all day. */
    private void warnOfOmitted(List<String> names) {
        if (!hasWarnedOfOmitted) {
            hasWarnedOfOmitted = true;
            log.warn(
                    "Discovery uses at most {} network interfaces, and leaves out {}; choose them with IBID_LAN_INTERFACES",
                    MDNS_INTERFACES.intValue(),
                    names);
        }
    }

    private static long monotonicMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public void setPollInterval(long intervalMs) {
        if (intervalMs != wantedIntervalMs) {
            wantedIntervalMs = intervalMs;
            wakeUp();
        }
    }

    @Override
    public void restart() {
        isRestartDue.set(true);
        wakeUp();
    }

    /** Android throws if the selector is closed, as it is once the thread has ended. */
    private synchronized void wakeUp() {
        if (selector.isOpen()) {
            selector.wakeup();
        }
    }

    private synchronized void closeSelector() throws IOException {
        selector.close();
    }

    @Override
    public List<LanStatus.Network> networks() {
        return networks;
    }

    /** Stops discovery, and waits for its thread, so that the goodbyes are sent even if the process ends next. */
    @Override
    public void close() {
        closed = true;
        wakeUp();
        thread.join(CLOSE_TIMEOUT.toMillis());
    }
}
