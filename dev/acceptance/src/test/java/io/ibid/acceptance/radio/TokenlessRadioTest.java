package io.ibid.acceptance.radio;

import static io.ibid.testbed.radio.BluetoothStack.APPLE_BACKGROUND;
import static io.ibid.testbed.radio.BluetoothStack.APPLE_FOREGROUND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.DittoConfig;
import io.ibid.acceptance.radio.Cabin.Tablet;
import io.ibid.testbed.radio.BluetoothStack;
import io.ibid.testbed.radio.SimulatedAir;
import io.ibid.testkit.Wait;
import io.ibid.transports.DittoByteStream;
import io.ibid.transports.DittoRadio;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Peers that advertise only the service UUID, on simulated radios with Apple's limits. */
@Tag("slow")
final class TokenlessRadioTest {
    private static final int REQUEST_BYTES = 9;
    private static final int RESPONSE_BYTES = 30;

    private Cabin cabin;

    @BeforeEach
    void open(@TempDir Path folder) {
        cabin = new Cabin(folder, SimulatedAir.Physics.FAST);
    }

    @AfterEach
    void close() {
        cabin.close();
    }

    private Tablet phone(String name, BluetoothStack stack) {
        return cabin.tablet(name, 0).on(stack);
    }

    @Test
    void two_iphones_reconnect_in_the_background() {
        Tablet one = phone("one", APPLE_FOREGROUND).start();
        Tablet two = phone("two", APPLE_FOREGROUND).start();
        one.send("tea", two);

        one.on(APPLE_BACKGROUND).adapter().changeAddress();
        two.on(APPLE_BACKGROUND).adapter().changeAddress();
        one.adapter().cutLinks();
        two.send("after a change of address", one);
        one.adapter().cutLinks();
        two.send("without a new sighting", one);
    }

    @ParameterizedTest
    @Tag("long")
    @CsvSource({
        "LINUX, APPLE_FOREGROUND",
        "ANDROID, APPLE_FOREGROUND",
        "APPLE_FOREGROUND, LINUX",
        "APPLE_FOREGROUND, APPLE_BACKGROUND",
        "APPLE_BACKGROUND, APPLE_BACKGROUND",
        "APPLE_BACKGROUND, ANDROID"
    })
    void it_suffices_that_one_side_hears_the_other(BluetoothStack scanner, BluetoothStack advertiser) {
        Tablet dialler = phone("dialler", scanner);
        dialler.adapter()
                .setProblems(List.of(new DittoRadio.Problem(
                        DittoRadio.Problem.Kind.NO_ADVERTISE_PERMISSION, "So it must dial.", "None.")));
        dialler.start().send("tea", phone("listener", advertiser).start());
    }

    @ParameterizedTest
    @Tag("long")
    @ValueSource(booleans = {false, true})
    void two_iphones_that_dial_at_once_end_with_one_link(boolean doBothFail) {
        CountDownLatch firstDials = new CountDownLatch(2);
        List<Tablet> phones = List.of(phone("one", APPLE_BACKGROUND), phone("two", APPLE_BACKGROUND));
        for (Tablet phone : phones) {
            phone.ditto()
                    .sync
                    .setRadio(listener -> new CollidingRadio(phone.adapter().open(listener), firstDials, doBothFail));
            phone.start();
        }
        phones.getFirst().send("tea", phones.getLast());
        Wait.until(() -> phones.getFirst().adapter().linkCount() == 1);
    }

    @Test
    @Tag("long")
    void a_stranger_of_another_database_is_probed_only_once() {
        Tablet stranger = cabin.tablet("stranger", 0, new DittoConfig.Builder("other").smallPeersOnlyConnect(Cabin.KEY))
                .on(APPLE_FOREGROUND)
                .start();
        Tablet one = phone("one", APPLE_FOREGROUND).start();
        one.send("tea", phone("two", APPLE_FOREGROUND).start());

        stranger.await("SELECT * FROM system:sync_diagnosis WHERE message LIKE '%all have another shared key%'", 1);
        Wait.until(() -> stranger.adapter().sentBytes(), bytes -> bytes == 2 * (REQUEST_BYTES + RESPONSE_BYTES));
        Wait.until(() -> stranger.adapter().linkCount() == 0);
        assertThat(stranger.rows(Cabin.ORDERS)).isEmpty();
    }

    @Test
    @Tag("long")
    void a_row_of_mixed_devices_converges_despite_losses(@TempDir Path folder) {
        List<BluetoothStack> stacks = List.of(
                BluetoothStack.LINUX,
                APPLE_FOREGROUND,
                APPLE_BACKGROUND,
                APPLE_BACKGROUND,
                BluetoothStack.ANDROID,
                APPLE_FOREGROUND);
        try (Cabin lossy = new Cabin(folder, SimulatedAir.Physics.BLUETOOTH_LE)) {
            List<Tablet> row = IntStream.range(0, stacks.size())
                    .mapToObj(seat -> lossy.tablet("seat" + seat, 7.0 * seat)
                            .on(stacks.get(seat))
                            .start())
                    .toList();
            row.forEach(phone -> phone.order(phone.key()));
            row.forEach(phone -> phone.await(Cabin.ORDERS, row.size()));
        }
    }

    /** Holds back its first dial until the other radio dials too. */
    private record CollidingRadio(DittoRadio radio, CountDownLatch firstDials, boolean fails) implements DittoRadio {
        @Override
        public DittoByteStream dial(String handle) throws IOException {
            if (firstDials.getCount() > 0) {
                firstDials.countDown();
                Wait.until(() -> firstDials.getCount() == 0);
                if (fails) {
                    throw new IOException("the device is dialling too");
                }
            }
            return radio.dial(handle);
        }

        @Override
        public void advertise(byte[] advertisement) {
            radio.advertise(advertisement);
        }

        @Override
        public void scan(ScanMode mode) {
            radio.scan(mode);
        }

        @Override
        public void close() {
            radio.close();
        }
    }
}
