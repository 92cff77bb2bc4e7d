package io.ibid.peer.radio.gatt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.testkit.Wait;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GattStreamTest {
    private final Recorder writes = new Recorder();
    private final Recorder notifications = new Recorder();
    private GattStream dialler;
    private GattStream listener;

    private static final class Recorder implements GattStream.Carrier {
        final List<byte[]> pieces = new CopyOnWriteArrayList<>();
        final AtomicInteger disconnections = new AtomicInteger();
        volatile Consumer<byte[]> receiver = piece -> {};

        @Override
        public void send(byte[] piece) {
            pieces.add(piece);
            receiver.accept(piece);
        }

        @Override
        public void disconnect() {
            disconnections.incrementAndGet();
        }
    }

    private void connect(int mtu) throws IOException {
        dialler = GattStream.forDialler(mtu, writes);
        dialler.open();
        listener = GattStream.accept(writes.pieces.getFirst(), notifications);
        writes.receiver = listener::receive;
        notifications.receiver = dialler::receive;
    }

    @ParameterizedTest
    @CsvSource({"0,20", "23,20", "247,244", "503,500", "517,500"})
    void bytes_arrive_whole_in_pieces_that_fit_the_mtu(int mtu, int pieceBytes) throws Exception {
        connect(mtu);
        byte[] bytes = new byte[300 * pieceBytes];
        new Random(mtu).nextBytes(bytes);
        FutureTask<byte[]> read = new FutureTask<>(dialler.input()::readAllBytes);
        Thread.startVirtualThread(read);
        listener.output().write(bytes);
        listener.close();

        assertThat(read.get()).isEqualTo(bytes);
        assertThat(notifications.pieces.stream().mapToInt(piece -> piece.length).max())
                .hasValue(pieceBytes);
        Wait.until(() -> writes.disconnections.get() == 1 && notifications.disconnections.get() == 1);
    }

    @Test
    void a_writer_waits_for_credit_until_the_stream_is_closed() throws Exception {
        connect(517);
        FutureTask<Void> write = new FutureTask<>(() -> {
            listener.output().write(new byte[100_000]);
            return null;
        });
        Thread writer = Thread.startVirtualThread(write);
        Wait.until(() -> writer.getState() == Thread.State.WAITING);
        assertThat(notifications.pieces).hasSize(8);
        dialler.close();
        assertThatThrownBy(write::get).hasMessageContaining("is closed");
    }

    @Test
    void pieces_are_read_in_order_until_one_repeats() throws IOException {
        listener = GattStream.accept(hex("0007 00 00 01f4"), notifications);
        for (String piece : List.of("0007 01 40 0a", "0008 02 40 ff", "00", "0007 03 40 0c", "0007 02 40 0b")) {
            listener.receive(hex(piece));
        }
        listener.receive(hex("0007 03 40 0c"));
        assertThat(listener.input().readNBytes(3)).isEqualTo(hex("0a0b0c"));
        assertThatThrownBy(listener.input()::read).hasMessageContaining("repeated");
    }

    @Test
    @Tag("slow")
    void a_lost_piece_ends_the_stream() {
        listener = GattStream.accept(hex("0007 00 00 01f4"), notifications);
        listener.receive(hex("0007 02 40 0b"));
        assertThatThrownBy(listener.input()::read).hasMessageContaining("was lost");
    }

    @Test
    void a_piece_beyond_the_credit_ends_the_stream() throws IOException {
        listener = GattStream.accept(hex("0007 00 00 01f4"), notifications);
        for (int sequence = 1; sequence <= 9; sequence++) {
            listener.receive(hex("0007 0" + sequence + " 40 0a"));
        }
        assertThat(listener.input().readNBytes(8)).hasSize(8);
        assertThatThrownBy(listener.input()::read).hasMessageContaining("exceeded its credit");
    }

    @ParameterizedTest
    @CsvSource({"00", "0007 00 00 01", "0007 00 00 0013", "0007 00 00 01f5", "0007 01 00 0014", "0007 00 40 0014"})
    void other_pieces_open_no_stream(String piece) {
        assertThat(GattStream.accept(hex(piece), notifications)).isNull();
    }

    @Test
    void info_names_the_psm_also_in_a_later_version() throws IOException {
        assertThat(GattProfile.info(128)).isEqualTo(hex("01 0080"));
        assertThat(GattProfile.info(128, hex("0a0b"))).isEqualTo(hex("01 0080 0a0b"));
        assertThat(GattProfile.psm(hex("02 00ff 1234"))).isEqualTo(255);
        assertThatThrownBy(() -> GattProfile.psm(hex("01 00"))).hasMessageContaining("malformed");
    }

    private static byte[] hex(String text) {
        return HexFormat.of().parseHex(text.replace(" ", ""));
    }
}
