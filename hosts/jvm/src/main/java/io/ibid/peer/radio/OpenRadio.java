package io.ibid.peer.radio;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.Links;
import io.ibid.core.env.Logs;
import io.ibid.core.mesh.CandidateStatus;
import io.ibid.core.mesh.RadioScheduler;
import io.ibid.peer.discovery.Membership;
import io.ibid.peer.platform.Host;
import io.ibid.peer.platform.Platform;
import io.ibid.peer.radio.Advertisements.Heard;
import io.ibid.peer.transport.stream.NetworkErrors;
import io.ibid.runtime.radio.ByteStream;
import io.ibid.runtime.radio.Radio;
import io.ibid.runtime.radio.Radio.Problem;
import io.ibid.runtime.radio.RadioKind;
import io.ibid.runtime.radio.RadioStatus;
import io.ibid.runtime.radio.RadioStatus.Sighting;
import io.ibid.runtime.radio.RadioStatus.State;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One open radio under one membership. It connects the core's {@link RadioScheduler}, which runs on the loop, to the
 * driver and to TLS. Thread-safe.
 */
final class OpenRadio {
    private static final Logger log = Logs.of(OpenRadio.class);

    private record FailedDial(String address, ConnectionFailure failure) {}

    private final RadioKind kind;
    private final RadioContext context;
    private final Runnable onChange;
    private final RadioTokens tokens;
    private final Advertisements advertisements;
    private final TokenlessDevices tokenless = new TokenlessDevices();
    private final RadioStreams streams;
    private final DriverThread driver;
    private final RadioScheduler scheduler;
    private final RadioProber prober;

    /** The current problems, the worst first; null until the driver has reported its condition. */
    private volatile @Nullable List<Problem> problems;

    private volatile @Nullable FailedDial failedDial;
    private volatile boolean isClosed;

    /** @param onChange is called when the status or the credential may have changed, and must not block */
    OpenRadio(
            RadioKind kind,
            RadioContext context,
            Radio.Driver driver,
            Radio.Settings settings,
            Membership membership,
            Runnable onChange) {
        this.tokens = new RadioTokens(membership);
        this.kind = kind;
        this.context = context;
        this.onChange = onChange;
        this.advertisements = new Advertisements(tokens);
        this.streams = new RadioStreams(kind);
        this.driver = new DriverThread(kind, driver, settings, tokens, new DriverEvents());
        this.scheduler =
                new RadioScheduler(context.database().chooser(), new Commands(), kind.transport(), kind.profile());
        this.prober = new RadioProber(context, tokenless, tokens, scheduler, this.driver, streams);
    }

    /** @param adapterFreed the result of the previous radio's {@link #close} */
    void start(CountDownLatch adapterFreed) {
        context.transport().routeRadio(kind.transport(), scheduler::isAddress, scheduler::dial);
        driver.start(adapterFreed);
    }

    void setBackground(boolean isInBackground) {
        context.loop().execute(() -> scheduler.setBackground(isInBackground));
        tokenless.setBackground(isInBackground, context.clock().monotonicMs());
        prober.wakeUp();
    }

    /** Ends this radio's links, and no others. The returned latch is released once the driver has closed the radio. */
    CountDownLatch close() {
        isClosed = true;
        context.loop().execute(this::followCondition);
        driver.close();
        streams.close();
        return driver.ended();
    }

    /** Starts or stops the scheduler according to the radio's condition. Loop only. */
    private void followCondition() {
        if (!isClosed && stateWith(problems) == State.ON) {
            scheduler.start();
        } else {
            scheduler.stop("the peer has turned " + kind.title() + " off");
            driver.stopAdvertising();
        }
    }

    /**
     * Returns the state for these problems. A radio that cannot advertise still dials, and one whose scan was refused
     * keeps its links.
     */
    private static State stateWith(@Nullable List<Problem> present) {
        if (present == null) {
            return State.STARTING;
        }
        return present.stream().anyMatch(problem -> problem.kind().compareTo(Problem.Kind.NO_SCAN_PERMISSION) <= 0)
                ? State.BLOCKED
                : State.ON;
    }

    RadioStatus status(boolean isRequested) {
        List<RadioScheduler.Sighting> sightings = scheduler.sightings();
        long nowMs = context.clock().monotonicMs();
        List<Sighting> heard = new ArrayList<>();
        List<Sighting> lost = new ArrayList<>();
        FailedDial failed = failedDial;
        ConnectionFailure failure = null;
        for (RadioScheduler.Sighting seen : sightings) {
            (seen.isInRange() ? heard : lost)
                    .add(new Sighting(seen.address(), seen.keyPrefix(), seen.rssi(), nowMs - seen.lastSeenMs()));
            if (failed != null
                    && seen.isInRange()
                    && seen.address().equals(failed.address())
                    && !isInMesh(failed.address())) {
                failure = failed.failure();
            }
        }
        List<Problem> present = problems;
        return new RadioStatus(
                kind,
                stateWith(present),
                isRequested,
                present == null ? List.of() : present,
                List.copyOf(heard),
                List.copyOf(lost),
                advertisements.strangers(nowMs) + tokenless.strangers(nowMs),
                failure);
    }

    private boolean isInMesh(String address) {
        return context.database().chooser().statuses().stream()
                .filter(status -> status.candidate().addresses().contains(address))
                .map(CandidateStatus::state)
                .anyMatch(state -> state == CandidateStatus.State.CONNECTED || state == CandidateStatus.State.RELAYED);
    }

    private void secure(String address, String handle, ByteStream stream, Links.Dialler dialler) {
        RadioPipe pipe = streams.add(address, stream);
        try {
            failedDial = null;
            context.transport().dialRadio(pipe, dialler);
        } catch (IOException | RuntimeException failed) {
            pipe.close();
            ConnectionFailure failure = NetworkErrors.classify(failed);
            onDialFailed(
                    address,
                    handle,
                    failure.kind() == ConnectionFailure.Kind.ABANDONED
                            ? new ConnectionFailure(
                                    ConnectionFailure.Kind.NO_RESPONSE,
                                    pipe.broken().failure().text())
                            : failure,
                    0,
                    dialler);
        }
    }

    /** Serves an accepted stream, which begins with a probe or with TLS. Blocks. */
    private void serve(RadioPipe pipe) {
        try {
            if (!RadioTokenProbe.tryRespond(pipe, tokens)) {
                context.transport().attachRadio(pipe, context.acceptor());
            }
        } catch (IOException ended) {
            log.debug("The stream of {} has ended without a handshake: {}", pipe.remoteAddress(), ended.getMessage());
            pipe.close();
        }
    }

    private ConnectionFailure unreachable(Throwable failed) {
        String cause = failed instanceof TimeoutException ? "the dial timed out" : NetworkErrors.describe(failed);
        return new ConnectionFailure(
                ConnectionFailure.Kind.NO_RESPONSE,
                "the device is out of " + kind.title() + " range, or busy: " + cause);
    }

    private void onDialFailed(
            String address, String handle, ConnectionFailure failure, long retryAfterMs, Links.Dialler dialler) {
        failedDial = new FailedDial(address, failure);
        advertisements.onDialFailed(prefixIn(address));
        tokenless.onDialFailed(handle);
        context.loop().execute(() -> dialler.failed(failure, retryAfterMs));
        onChange.run();
    }

    private static int prefixIn(String address) {
        return Integer.parseInt(address.substring(address.indexOf(':') + 1), 16);
    }

    /** Loop only. */
    private final class Commands implements RadioScheduler.Radio {
        @Override
        public void advertise() {
            driver.advertise();
            onChange.run(); // no event announces the expiry of a certificate
        }

        @Override
        public void scan(RadioScheduler.Scan mode) {
            driver.scan(Radio.ScanMode.valueOf(mode.name()));
            prober.onScan(mode);
        }

        @Override
        public void dial(String address, String handle, Links.Dialler dialler) {
            Runnable endWork = Host.current().beginSyncWork();
            var unused = driver.dial(handle).whenComplete((stream, failed) -> {
                if (failed == null) {
                    Platform.current().startIo("ibid-dial-" + address, () -> {
                        secure(address, handle, stream, dialler);
                        endWork.run();
                    });
                } else {
                    endWork.run();
                    onDialFailed(
                            address, handle, unreachable(failed), SilentDeviceException.retryAfterMs(failed), dialler);
                }
            });
        }
    }

    private final class DriverEvents implements Radio.Listener {
        @Override
        public void onSeen(String handle, byte[] advertisement, int rssi) {
            Objects.requireNonNull(handle, "handle");
            long nowMs = context.clock().monotonicMs();
            boolean needsDrain;
            if (advertisement.length > 0) {
                needsDrain = advertisements.add(handle, advertisement, rssi, nowMs);
            } else {
                OptionalInt prefix = tokenless.onSeen(handle, rssi, nowMs);
                needsDrain = prefix.isPresent() && advertisements.enqueue(new Heard(prefix.getAsInt(), handle, rssi));
                if (prefix.isEmpty()) {
                    prober.wakeUp();
                }
            }
            if (needsDrain) {
                context.loop()
                        .execute(() -> advertisements
                                .drain()
                                .forEach(heard -> scheduler.onSeen(heard.prefix(), heard.handle(), heard.rssi())));
            }
        }

        @Override
        public void onAccepted(ByteStream stream) {
            RadioPipe pipe = streams.addAccepted(stream);
            if (!pipe.isClosed()) {
                Platform.current().startIo("ibid-accept-" + kind.transport(), () -> serve(pipe));
            }
        }

        @Override
        public void onCondition(List<Problem> present) {
            List<Problem> sorted =
                    present.stream().sorted(Comparator.comparing(Problem::kind)).toList();
            if (!isClosed && !sorted.equals(problems)) {
                problems = sorted;
                context.loop().execute(OpenRadio.this::followCondition);
                onChange.run();
            }
        }
    }
}
