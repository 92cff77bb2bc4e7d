package io.ibid.peer.radio;

import io.ibid.core.env.Backoff;
import io.ibid.core.env.Logs;
import io.ibid.peer.platform.DaemonThread;
import io.ibid.peer.platform.Threads;
import io.ibid.peer.platform.Watchdog;
import io.ibid.peer.threshold.RadioThreshold;
import io.ibid.peer.transport.stream.NetworkErrors;
import io.ibid.runtime.radio.ByteStream;
import io.ibid.runtime.radio.Radio;
import io.ibid.runtime.radio.Radio.Problem;
import io.ibid.runtime.radio.Radio.ScanMode;
import io.ibid.runtime.radio.RadioKind;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Makes all calls to one driver, so that a driver that blocks or throws harms only its own radio. Callers set the
 * desired state of the radio, and this thread applies the latest one. A failure becomes a {@link Problem}, and the
 * radio is reopened after a backoff.
 *
 * <p>Thread-safe. No method blocks.
 */
final class DriverThread {
    private static final Logger log = Logs.of(DriverThread.class);

    private static final long FIRST_BACKOFF_MS = 250;

    private record Dial(String handle, CompletableFuture<ByteStream> outcome) {}

    private final RadioKind kind;
    private final Radio.Driver driver;
    private final Radio.Settings settings;
    private final RadioTokens tokens;
    private final Radio.Listener listener;
    private final Semaphore wakeUps = new Semaphore(0);
    private final CountDownLatch closing = new CountDownLatch(1);
    private final CountDownLatch ended = new CountDownLatch(1);
    private final AtomicReference<byte[]> advertisement = new AtomicReference<>(new byte[0]);
    private final AtomicReference<@Nullable Dial> nextDial = new AtomicReference<>();
    private final AtomicBoolean isDialling = new AtomicBoolean();
    private volatile ScanMode scanMode = ScanMode.OFF;

    DriverThread(
            RadioKind kind, Radio.Driver driver, Radio.Settings settings, RadioTokens tokens, Radio.Listener listener) {
        this.kind = kind;
        this.driver = driver;
        this.settings = settings;
        this.tokens = tokens;
        this.listener = listener;
    }

    /** @param adapterFreed the {@link #ended} latch of the radio that has used the adapter before */
    void start(CountDownLatch adapterFreed) {
        Threads.start("ibid-" + kind.transport(), () -> run(adapterFreed));
    }

    void advertise() {
        advertisement.set(tokens.next());
        wakeUps.release();
    }

    void stopAdvertising() {
        advertisement.set(new byte[0]);
        wakeUps.release();
    }

    private void renewToken() {
        advertisement.updateAndGet(token -> token.length == 0 ? token : tokens.next());
    }

    void scan(ScanMode mode) {
        scanMode = mode;
        wakeUps.release();
    }

    /**
     * Dials once the current scan mode is in effect. The future completes within the timeout, even if the driver hangs.
     */
    CompletableFuture<ByteStream> dial(String handle) {
        CompletableFuture<ByteStream> outcome = new CompletableFuture<>();
        nextDial.set(new Dial(handle, outcome));
        wakeUps.release();
        if (closing.getCount() == 0) {
            failWaitingDial();
        }
        Watchdog timeout =
                new Watchdog(RadioThreshold.RADIO_DIAL_MS, () -> outcome.completeExceptionally(new TimeoutException()));
        var unused = outcome.whenComplete((stream, failure) -> timeout.close());
        return outcome;
    }

    private void failWaitingDial() {
        Dial dial = nextDial.getAndSet(null);
        if (dial != null) {
            dial.outcome().completeExceptionally(new IOException("the radio is closed"));
        }
    }

    void close() {
        closing.countDown();
        failWaitingDial();
        wakeUps.release();
    }

    /** Returns a latch that is released once the radio is closed. */
    CountDownLatch ended() {
        return ended;
    }

    private void run(CountDownLatch adapterFreed) {
        try {
            boolean unused = adapterFreed.await(RadioThreshold.RADIO_CALL_MS.value(), TimeUnit.MILLISECONDS);
            Backoff backoff = new Backoff(FIRST_BACKOFF_MS, RadioThreshold.RADIO_REOPEN_MS::cap);
            for (long delayMs = 0; !closing.await(delayMs, TimeUnit.MILLISECONDS); delayMs = backoff.nextDelayMs()) {
                long openedNs = System.nanoTime();
                new Attempt().run();
                if (RadioThreshold.RADIO_REOPEN_MS.isReachedBy(
                        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - openedNs))) {
                    backoff.reset();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            ended.countDown();
        }
    }

    /** One radio, from its opening until it fails or is closed. Its later events are dropped. */
    private final class Attempt implements Radio.Listener {
        private final Thread thread = Thread.currentThread();
        private volatile boolean isOver;

        void run() {
            try (Radio radio = callInTime(() -> driver.open(this, settings))) {
                drive(radio);
            } catch (RuntimeException | LinkageError | InterruptedException failed) {
                log.debug("The {} driver has failed", kind.title(), failed);
                fail(NetworkErrors.describe(failed));
            }
            boolean unused = Thread.interrupted(); // by the timeout of a call
            failWaitingDial();
        }

        private void drive(Radio radio) throws InterruptedException {
            renewToken(); // a reopened radio has a new address
            byte[] advertised = {};
            ScanMode applied = ScanMode.OFF;
            OptionalLong alternationNs = OptionalLong.empty();
            while (closing.getCount() > 0 && !isOver) {
                Dial dial = nextDial.get();
                ScanMode mode = scanMode;
                byte[] token = Objects.requireNonNull(advertisement.get());
                if (!Arrays.equals(token, advertised)) {
                    runInTime(() -> radio.advertise(token.clone()));
                    advertised = token;
                    alternationNs = nextAlternationNs(token);
                }
                if (mode != applied) {
                    runInTime(() -> radio.scan(mode));
                    applied = mode;
                }
                if (dial != null && nextDial.compareAndSet(dial, null) && !tryStartDial(radio, dial)) {
                    fail("a dial has ignored its timeout"); // closing the radio should end it
                    return;
                }
                awaitChange(alternationNs);
            }
        }

        /** The jitter keeps a credential from always falling between the windows of a neighbour's scan. */
        private OptionalLong nextAlternationNs(byte[] token) {
            if (token.length == 0 || !tokens.alternates()) {
                return OptionalLong.empty();
            }
            long longestNs = TimeUnit.MILLISECONDS.toNanos(RadioThreshold.RADIO_ALTERNATION_MS.startTimer());
            return OptionalLong.of(
                    System.nanoTime() + ThreadLocalRandom.current().nextLong(longestNs / 2, longestNs));
        }

        private void awaitChange(OptionalLong alternationNs) throws InterruptedException {
            if (!alternationNs.isPresent()) {
                wakeUps.acquire();
            } else if (!wakeUps.tryAcquire(alternationNs.getAsLong() - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                RadioThreshold.RADIO_ALTERNATION_MS.expired();
                renewToken();
            }
            wakeUps.drainPermits();
        }

        private void runInTime(Runnable call) {
            var unused = callInTime(() -> {
                call.run();
                return true;
            });
        }

        private <T> T callInTime(Supplier<T> call) {
            try (Watchdog watchdog = new Watchdog(RadioThreshold.RADIO_CALL_MS, this::onBlocked)) {
                return call.get();
            }
        }

        private synchronized void onBlocked() {
            if (!isOver) {
                thread.interrupt();
                fail("a call has not returned within " + RadioThreshold.RADIO_CALL_MS.value() + " ms");
            }
        }

        private synchronized void fail(String cause) {
            onCondition(List.of(new Problem(
                    Problem.Kind.UNAVAILABLE,
                    "The " + kind.title() + " driver has failed: " + cause + ".",
                    "Ibid reopens the radio by itself; if the failure lasts, switch the adapter off and on.")));
            isOver = true;
        }

        @Override
        public void onSeen(String handle, byte[] advertisement, int rssi) {
            if (!isOver) {
                listener.onSeen(handle, advertisement, rssi);
            }
        }

        @Override
        public void onAccepted(ByteStream stream) {
            if (isOver) {
                RadioPipe.discard(stream);
            } else {
                listener.onAccepted(stream);
            }
        }

        @Override
        public synchronized void onCondition(List<Problem> problems) {
            if (!isOver) {
                listener.onCondition(problems);
            }
        }
    }

    private boolean tryStartDial(Radio radio, Dial dial) {
        if (!isDialling.compareAndSet(false, true)) {
            dial.outcome().completeExceptionally(new IOException("the driver has not returned from an earlier dial"));
            return false;
        }
        DaemonThread dialling = new DaemonThread("ibid-dial-" + kind.transport(), () -> connect(radio, dial));
        dialling.start();
        var unused = dial.outcome().whenComplete((stream, failure) -> {
            if (failure instanceof TimeoutException) {
                dialling.interrupt();
            }
        });
        return true;
    }

    private void connect(Radio radio, Dial dial) {
        try {
            ByteStream stream = radio.dial(dial.handle());
            isDialling.set(false);
            if (!dial.outcome().complete(stream)) {
                RadioPipe.discard(stream);
            }
        } catch (IOException | RuntimeException | LinkageError failed) {
            isDialling.set(false);
            dial.outcome().completeExceptionally(failed);
        }
    }
}
