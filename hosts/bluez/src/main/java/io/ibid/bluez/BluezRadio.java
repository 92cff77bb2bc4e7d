package io.ibid.bluez;

import io.ibid.core.env.Backoff;
import io.ibid.core.env.Logs;
import io.ibid.peer.platform.Threads;
import io.ibid.transports.DittoByteStream;
import io.ibid.transports.DittoRadio;
import io.ibid.transports.DittoRadio.Problem;
import io.ibid.transports.DittoRadio.Problem.Kind;
import io.ibid.transports.DittoRadio.ScanMode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A radio whose callers only set the desired state. One thread brings BlueZ into that state after each change on either
 * side.
 */
final class BluezRadio implements DittoRadio {
    private static final Logger log = Logs.of(BluezRadio.class);

    private static final long RETRY_MS_MIN = 1_000;
    private static final long RETRY_MS_MAX = 30_000;

    private final Machine machine;
    private final @Nullable String adapterName;
    private final Listener listener;
    private final Settings settings;
    private final Semaphore changes = new Semaphore(0);

    private volatile byte[] advertisement = {};
    private volatile ScanMode scanMode = ScanMode.OFF;
    private volatile boolean isClosed;

    // Only the radio's thread writes these. Each exists only while the one before it does.
    private @Nullable Bus bus;
    private @Nullable Daemon daemon;
    private volatile @Nullable PoweredAdapter adapter;

    /** @param needsRetry whether the problems can pass without a signal from D-Bus */
    private record Outcome(List<Problem> problems, boolean needsRetry) {}

    private BluezRadio(Machine machine, @Nullable String adapterName, Listener listener, Settings settings) {
        this.machine = machine;
        this.adapterName = adapterName;
        this.listener = listener;
        this.settings = settings;
    }

    static BluezRadio open(Machine machine, @Nullable String adapterName, Listener listener, Settings settings) {
        BluezRadio radio = new BluezRadio(machine, adapterName, listener, settings);
        Threads.start("ibid-bluez", radio::run);
        return radio;
    }

    @Override
    public void advertise(byte[] bytes) {
        advertisement = bytes.clone();
        changes.release();
    }

    @Override
    public void scan(ScanMode mode) {
        scanMode = mode;
        changes.release();
    }

    @Override
    public DittoByteStream dial(String handle) throws IOException {
        PoweredAdapter current = adapter;
        if (isClosed || current == null) {
            throw new IOException(isClosed ? "the radio is closed" : "no Bluetooth adapter is ready");
        }
        return current.dial(handle);
    }

    @Override
    public void close() {
        isClosed = true;
        changes.release();
    }

    private void run() {
        if (!machine.isLinux()) {
            listener.onCondition(List.of(Problems.notLinux(machine.system())));
            return;
        }
        List<Problem> reported = null;
        Backoff backoff = new Backoff(RETRY_MS_MIN, RETRY_MS_MAX);
        try {
            while (!isClosed) {
                Outcome outcome = reconcile();
                if (!isClosed && !outcome.problems().equals(reported)) {
                    reported = outcome.problems();
                    backoff.reset();
                    listener.onCondition(reported);
                }
                long retryMs = backoff.nextDelayMs();
                awaitChange(outcome.needsRetry() ? retryMs : Long.MAX_VALUE);
            }
        } catch (InterruptedException interrupted) {
            log.warn("Bluetooth has stopped, because its thread was interrupted");
        } finally {
            dropBus();
        }
    }

    private void awaitChange(long limitMs) throws InterruptedException {
        long waitMs = adapter == null ? limitMs : Math.min(limitMs, adapter.msUntilDue());
        if (changes.tryAcquire(waitMs, TimeUnit.MILLISECONDS)) {
            changes.drainPermits();
        }
    }

    private Outcome reconcile() {
        if (bus != null && !bus.isConnected()) {
            dropBus();
        }
        if (bus == null) {
            if (!machine.hasAdapter(adapterName)) {
                return new Outcome(List.of(Problems.noAdapter(adapterName)), true);
            }
            try {
                bus = Bus.connect(machine.busAddress(), changes::release);
            } catch (IOException unreachable) {
                return new Outcome(List.of(Problems.noBus(machine.busAddress(), unreachable)), true);
            }
        }
        try {
            return reconcileDaemon(bus);
        } catch (IOException | RuntimeException failed) {
            log.debug("Using BlueZ failed", failed);
            dropBus();
            return new Outcome(List.of(Problems.refused("use the adapters", Kind.NO_SCAN_PERMISSION, failed)), true);
        }
    }

    private Outcome reconcileDaemon(Bus connected) throws IOException {
        String owner = connected.bluezOwner();
        if (daemon != null && !daemon.owner().equals(owner)) {
            dropBus();
            return reconcile();
        }
        if (owner == null) {
            return new Outcome(List.of(Problems.noDaemon()), false);
        }
        if (daemon == null) {
            daemon = Daemon.attach(connected, owner, machine, changes::release);
        }
        return reconcileAdapter(daemon);
    }

    private Outcome reconcileAdapter(Daemon running) throws IOException {
        if (adapter != null && adapter.isLost()) {
            dropAdapter();
        }
        if (adapter == null) {
            List<String> paths = running.paths(Daemon.GATT_MANAGER, "/").stream()
                    .filter(path -> adapterName == null || Daemon.nameOf(path).equals(adapterName))
                    .toList();
            Optional<String> powered = paths.stream()
                    .filter(path -> running.is(path, Daemon.ADAPTER, "Powered"))
                    .findFirst();
            if (powered.isEmpty()) {
                Problem problem =
                        paths.isEmpty() ? Problems.noAdapter(adapterName) : Problems.switchedOff(paths.get(0));
                return new Outcome(List.of(problem), false);
            }
            adapter = new PoweredAdapter(running, powered.get(), listener, settings, changes::release);
        }
        List<Problem> refusals = adapter.apply(advertisement, scanMode);
        return new Outcome(
                Stream.concat(refusals.stream(), adapter.warnings().stream()).toList(), !refusals.isEmpty());
    }

    private void dropAdapter() {
        PoweredAdapter last = adapter;
        adapter = null;
        if (last != null) {
            last.close();
        }
    }

    private void dropBus() {
        dropAdapter();
        daemon = null;
        if (bus != null) {
            bus.close();
            bus = null;
        }
    }
}
