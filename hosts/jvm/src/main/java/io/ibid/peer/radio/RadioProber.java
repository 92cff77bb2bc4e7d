package io.ibid.peer.radio;

import io.ibid.core.env.CoalescingTimer;
import io.ibid.core.env.Logs;
import io.ibid.core.mesh.RadioScheduler;
import io.ibid.core.mesh.RadioScheduler.Scan;
import io.ibid.peer.platform.Host;
import io.ibid.peer.platform.Platform;
import io.ibid.peer.radio.Advertisements.Heard;
import io.ibid.peer.transport.stream.NetworkErrors;
import java.io.IOException;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/**
 * Runs the probes that {@link TokenlessDevices} asks for, and reports the neighbours among those devices to the
 * scheduler. It has a timer only while such a device is in range. Loop only, except for {@link #wakeUp}.
 */
final class RadioProber {
    private static final Logger log = Logs.of(RadioProber.class);

    /**
     * The longest time between two rounds. The gap lets the scheduler dial, and its jitter separates two devices that
     * have heard each other at the same moment.
     */
    private static final long ROUND_MS = 1_000;

    /** The time between two rounds of a settled radio, within which a low-power scan must repeat a sighting. */
    private static final long IDLE_ROUND_MS = 19_000;

    private final RadioContext context;
    private final TokenlessDevices devices;
    private final RadioTokens tokens;
    private final RadioScheduler scheduler;
    private final DriverThread driver;
    private final RadioStreams streams;

    /** Whether a round is scheduled, or its probe is in flight. */
    private final AtomicBoolean isBusy = new AtomicBoolean();

    private final CoalescingTimer idleRound;
    private Scan scan = Scan.OFF;

    RadioProber(
            RadioContext context,
            TokenlessDevices devices,
            RadioTokens tokens,
            RadioScheduler scheduler,
            DriverThread driver,
            RadioStreams streams) {
        this.context = context;
        this.devices = devices;
        this.tokens = tokens;
        this.scheduler = scheduler;
        this.driver = driver;
        this.streams = streams;
        this.idleRound = new CoalescingTimer(context.timers(), this::wakeUp);
    }

    void onScan(Scan mode) {
        scan = mode;
        wakeUp();
    }

    /** Schedules a round if there may be work. Any thread. */
    void wakeUp() {
        if (!isBusy.get() && devices.isAnyInRange(nowMs()) && isBusy.compareAndSet(false, true)) {
            context.timers().after(ThreadLocalRandom.current().nextLong(ROUND_MS / 4, ROUND_MS), this::runRound);
        }
    }

    private void runRound() {
        devices.presumedNeighbours(nowMs()).forEach(this::report);
        String handle = devices.nextProbe(nowMs()).orElse(null);
        if (handle != null && scheduler.tryReserve()) {
            probe(handle);
        } else {
            endRound();
        }
    }

    private void endRound() {
        isBusy.set(false);
        if (scan == Scan.OFF) {
            idleRound.cancel();
        } else if (scan == Scan.CONTINUOUS || devices.nextProbe(nowMs()).isPresent()) {
            wakeUp();
        } else {
            idleRound.schedule(IDLE_ROUND_MS);
        }
    }

    private void probe(String handle) {
        long startedMs = nowMs();
        Runnable endWork = Host.current().beginSyncWork();
        var unused = requestPrefix(handle).whenComplete((prefix, failed) -> {
            context.loop().execute(() -> {
                if (failed != null) {
                    log.debug("The probe of {} has failed: {}", handle, NetworkErrors.describe(failed));
                    devices.onProbeFailed(handle, SilentDeviceException.retryAfterMs(failed), startedMs, nowMs());
                } else if (prefix.isPresent()) {
                    devices.onNeighbour(handle, prefix.getAsInt()).ifPresent(this::report);
                } else {
                    devices.onStranger(handle, startedMs, nowMs());
                }
                devices.presumedNeighbours(nowMs()).forEach(this::report);
                scheduler.release();
                endRound();
            });
            endWork.run();
        });
    }

    private CompletableFuture<OptionalInt> requestPrefix(String handle) {
        CompletableFuture<OptionalInt> prefix = new CompletableFuture<>();
        var unused = driver.dial(handle).whenComplete((stream, unreachable) -> {
            if (unreachable != null) {
                prefix.completeExceptionally(unreachable);
                return;
            }
            Platform.current().startIo("ibid-radio-probe", () -> {
                try {
                    prefix.complete(RadioTokenProbe.request(streams.add(handle, stream), tokens));
                } catch (IOException | RuntimeException failed) {
                    prefix.completeExceptionally(failed);
                }
            });
        });
        return prefix;
    }

    private void report(Heard heard) {
        scheduler.onSeen(heard.prefix(), heard.handle(), heard.rssi());
    }

    private long nowMs() {
        return context.clock().monotonicMs();
    }
}
