package io.ibid.peer.radio;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.threshold.Tuning;
import io.ibid.peer.threshold.RadioThreshold;
import io.ibid.runtime.radio.ByteStream;
import io.ibid.runtime.radio.Radio;
import io.ibid.runtime.radio.RadioKind;
import io.ibid.testkit.Wait;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Floods of advertisements and streams, and a driver that blocks. Together the scenarios cross every threshold of
 * radios.
 */
@Tag("slow")
final class RadioThresholdTest {
    private final RadioTokens tokens = RadioTokensTest.tokens("demo", 0, "key", "login");
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    /** Blocks in a low-power scan until it is interrupted, and in a dial until it is released. */
    private final class StuckRadio implements Radio, Radio.Listener {
        final Semaphore release = new Semaphore(0);

        @Override
        public void advertise(byte[] advertisement) {
            events.add(
                    RadioTokensTest.tokens("demo", 0, "key").read(advertisement).isPresent() ? "by key" : "by login");
        }

        @Override
        public void scan(ScanMode mode) {
            while (mode == ScanMode.LOW_POWER && !Thread.currentThread().isInterrupted()) {
                LockSupport.park();
            }
            events.add("scan " + mode);
        }

        @Override
        public ByteStream dial(String handle) {
            events.add("dial");
            release.acquireUninterruptibly();
            return stream("late");
        }

        @Override
        public void close() {
            events.add("radio closed");
        }

        @Override
        public void onSeen(String handle, byte[] advertisement, int rssi) {}

        @Override
        public void onAccepted(ByteStream stream) {}

        @Override
        public void onCondition(List<Radio.Problem> problems) {
            events.add(problems.toString());
        }

        DriverThread start() {
            DriverThread thread = new DriverThread(
                    RadioKind.BLUETOOTH, (listener, settings) -> this, Radio.Settings.DEFAULT, tokens, this);
            thread.start(new CountDownLatch(0));
            return thread;
        }
    }

    private ByteStream stream(String name) {
        return new ByteStream(InputStream.nullInputStream(), new ByteArrayOutputStream() {
            @Override
            public void close() {
                events.add(name + " closed");
            }
        });
    }

    private void await(String event) {
        Wait.until(event, () -> events.removeIf(seen -> seen.contains(event)));
    }

    @Test
    void both_sides_of_every_threshold_are_reached() throws IOException {
        Tuning tuning = Tuning.production()
                .with(RadioThreshold.RADIO_ALTERNATION_MS, 20)
                .with(RadioThreshold.RADIO_DIAL_MS, 50);
        try (Tuning.Scope scope = tuning.install()) {
            strangersAreCountedAndDisplaceNobody();
            tokenlessDevicesAreBoundedAndExpire();
            aReplayGetsOnlyEverySecondDial();
            anUnprovenStreamIsDisplaced();
            aStuckDialFailsAndItsLateStreamIsClosed();
        }
        try (Tuning.Scope scope = tuning.with(RadioThreshold.RADIO_CALL_MS, 100)
                .with(RadioThreshold.RADIO_REOPEN_MS, 250)
                .recordingTo(tuning.coverage())
                .install()) {
            aBlockedRadioIsReportedAndReopened();
        }
        assertThat(tuning.coverage().gaps(RadioThreshold.values())).isEmpty();
    }

    private void strangersAreCountedAndDisplaceNobody() {
        Advertisements heard = new Advertisements(tokens);
        for (int i = 0; i < 1_000; i++) {
            assertThat(heard.add("stranger " + i, new byte[i % 20], -50, 0)).isFalse();
        }
        for (int i = 0; i < 1_000; i++) {
            assertThat(heard.add("neighbour " + i, tokens.next(), -50, 0)).isEqualTo(i == 0);
        }
        assertThat(heard.drain()).hasSize(256);
        assertThat(heard.strangers(59_999)).isEqualTo(64);
        assertThat(heard.strangers(60_000)).isZero();
    }

    private void tokenlessDevicesAreBoundedAndExpire() {
        TokenlessDevices devices = new TokenlessDevices();
        devices.setBackground(true, 0);
        for (int i = 0; i < 1_000; i++) {
            devices.onSeen("stranger " + i, -50, 0);
            devices.onStranger("stranger " + i, 0, 0);
        }
        assertThat(devices.strangers(899_999)).isEqualTo(256);
        assertThat(devices.strangers(900_000)).isZero();
    }

    private void aReplayGetsOnlyEverySecondDial() {
        RadioTokenOrigins origins = new RadioTokenOrigins();
        byte[] token = tokens.next();
        assertThat(origins.handleToDial(token, 7, "origin", 0)).isEqualTo("origin");
        origins.onDialFailed(8);
        assertThat(origins.handleToDial(token, 7, "copy", 1)).isEqualTo("origin");
        origins.onDialFailed(7);
        assertThat(origins.handleToDial(token, 7, "copy", 2)).isEqualTo("copy");
        origins.onDialFailed(7);
        assertThat(origins.handleToDial(token, 7, "copy", 3)).isEqualTo("origin");
        assertThat(origins.handleToDial(token, 7, "new address", 60_000)).isEqualTo("new address");
        assertThat(origins.handleToDial(token, 7, "next address", 70_000)).isEqualTo("new address");
        assertThat(origins.handleToDial(token, 7, "next address", 72_999)).isEqualTo("new address");
        assertThat(origins.handleToDial(token, 7, "next address", 73_000)).isEqualTo("next address");
    }

    private void anUnprovenStreamIsDisplaced() throws IOException {
        RadioStreams streams = new RadioStreams(RadioKind.BLUETOOTH);
        RadioPipe proven = streams.addAccepted(stream("proven"));
        proven.write(List.of(new byte[100]));
        List<RadioPipe> silent = Stream.generate(() -> streams.addAccepted(stream("silent")))
                .limit(4)
                .toList();
        assertThat(silent).extracting(RadioPipe::isClosed).containsExactly(true, false, false, false);
        assertThat(proven.isClosed()).isFalse();
        assertThatThrownBy(proven::read).hasMessageContaining("out of range");
        streams.close();
        await("proven closed");
    }

    private void aStuckDialFailsAndItsLateStreamIsClosed() {
        StuckRadio radio = new StuckRadio();
        DriverThread thread = radio.start();
        assertThatThrownBy(thread.dial("first")::join).hasCauseInstanceOf(TimeoutException.class);
        await("dial");
        thread.advertise();
        await("by key");
        await("by login");
        try (Tuning.Scope patient = Tuning.inForce()
                .with(RadioThreshold.RADIO_DIAL_MS, Wait.LIMIT_MS)
                .install()) {
            assertThatThrownBy(thread.dial("second")::join).hasMessageContaining("an earlier dial");
        }
        await("a dial has ignored its timeout");
        await("radio closed");
        thread.scan(Radio.ScanMode.CONTINUOUS);
        await("scan CONTINUOUS");
        radio.release.release();
        await("late closed");
        thread.close();
        await("radio closed");
    }

    private void aBlockedRadioIsReportedAndReopened() {
        DriverThread thread = new StuckRadio().start();
        thread.scan(Radio.ScanMode.LOW_POWER);
        await("a call has not returned within 100 ms");
        await("radio closed");
        await("radio closed");
        thread.scan(Radio.ScanMode.CONTINUOUS);
        await("scan CONTINUOUS");
        thread.close();
    }
}
