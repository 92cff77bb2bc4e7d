package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.env.LinkProfile;
import io.ibid.core.value.Value;
import io.ibid.simulation.network.Route;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Pacing and profiles, on links whose buffers hide how slow they are. */
@Tag("slow")
class SlowLinkTest extends SessionFixture {
    private static final int SLOW_BYTES_PER_SECOND = 20_000;
    private static final int STALL_MS = 400;

    private final AttachmentLab attachments = new AttachmentLab(lab);
    private Route route;
    private int edits;

    private void connect(LinkProfile profile, long bytesPerSecond, long delayMs) {
        server = lab.peer(false);
        device = lab.peer(false);
        route = lab.network.add(new Route("route", server.address(), profile, bytesPerSecond, delayMs));
        lab.start(server, List.of());
        lab.write(server, t -> Lab.insert(t, "notes", "n", "x", 0));
        device.start(List.of(route.address()), List.of(AttachmentLab.ALL_PHOTOS, "SELECT * FROM notes"));
        lab.run(2_000);
    }

    private AttachmentLab.Watched fetch(int bytes) {
        Blob content = attachments.share(server, "p" + bytes, AttachmentLab.bytes(bytes));
        lab.run(500);
        return attachments.fetch(device, content);
    }

    private long msUntilAnEditArrives() {
        int value = ++edits;
        long startUs = lab.time.nowUs();
        lab.write(server, t -> Lab.set(t, "notes", "n", "x", value));
        while (!Lab.field(device, "notes", "n", "x").equals(Integer.toString(value))) {
            lab.run(5);
        }
        return (lab.time.nowUs() - startUs) / 1_000;
    }

    /** Edits for twenty seconds, in which the link stalls three times. */
    private void assertThatEditsArriveWithinASecond() {
        for (int i = 0; i < 30; i++) {
            if (i % 10 == 5) {
                lab.network.stall(route, STALL_MS);
            }
            assertThat(msUntilAnEditArrives()).as("edit %d", i).isLessThan(1_000);
            lab.run(350);
        }
    }

    private long msUntilComplete(AttachmentLab.Watched fetch) {
        long ms = 0;
        for (; fetch.completed == null && ms < 100_000; ms += 10) {
            lab.run(10);
        }
        return ms;
    }

    @ParameterizedTest
    @EnumSource
    void an_edit_overtakes_an_attachment_which_still_fills_the_link(LinkProfile profile) {
        connect(profile, SLOW_BYTES_PER_SECOND, 50);
        AttachmentLab.Watched fetch = fetch(500_000);
        long startUs = lab.time.nowUs();
        assertThatEditsArriveWithinASecond();
        assertThat(fetch.completed).isNull();
        msUntilComplete(fetch);
        assertThat(lab.time.nowUs() - startUs).as("25 s at the full speed").isLessThan(32_000_000);
    }

    @Test
    void an_edit_overtakes_a_backfill() {
        connect(LinkProfile.LAN, SLOW_BYTES_PER_SECOND, 50);
        insertCars(server, 2_000);
        lab.subscribe(device, CARS);
        assertThatEditsArriveWithinASecond();
        assertThat(Lab.knows(device, "cars", "id-101999")).isFalse();
        lab.run(15_000);
        assertThat(Lab.knows(device, "cars", "id-101999")).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"LAN", "BLUETOOTH_LE"})
    void two_hundred_updates_a_second_are_sustained_beside_an_attachment(LinkProfile profile) {
        connect(profile, SLOW_BYTES_PER_SECOND, 50);
        fetch(500_000);
        for (int second = 1; second <= 8; second++) {
            if (second % 3 == 0) {
                lab.network.stall(route, STALL_MS);
            }
            for (int i = 0; i < 200; i++) {
                String id = "n" + i;
                int value = second;
                lab.begin(server, t -> Lab.insert(t, "notes", id, "x", value));
                lab.run(5);
            }
            assertThat(Lab.field(device, "notes", "n0", "x")).isEqualTo(Integer.toString(second));
        }
        lab.run(1_000);
        assertThat(Lab.field(device, "notes", "n199", "x")).isEqualTo("8");
    }

    @Test
    void a_fast_link_is_filled_without_a_long_slow_start() {
        connect(LinkProfile.LAN, 100_000_000, 10);
        assertThat(msUntilComplete(fetch(2_000_000))).isLessThanOrEqualTo(240);
        for (int i = 0; i < 10; i++) {
            lab.run(5_000);
            msUntilAnEditArrives();
        }
        assertThat(msUntilComplete(fetch(2_000_001))).isLessThanOrEqualTo(160);
    }

    @Test
    void a_half_open_link_is_closed_after_one_window_of_data() {
        connect(LinkProfile.LAN, SLOW_BYTES_PER_SECOND, 50);
        AttachmentLab.Watched fetch = fetch(300_000);
        lab.run(5_000);
        route.setUp(false);
        long before = route.bytes();
        lab.run(13_000);
        assertThat(route.bytes() - before).isLessThan(8_000);
        assertThat(List.of(server, device))
                .flatMap(peer -> Lab.process(peer).database().sync().describe())
                .allMatch(line -> line.startsWith("no session"));
        route.setUp(true);
        lab.run(25_000);
        assertThat(fetch.completed).isNotNull();
    }

    @Test
    void a_bluetooth_session_survives_a_long_stall() {
        connect(LinkProfile.BLUETOOTH_LE, SLOW_BYTES_PER_SECOND, 50);
        lab.sent.clear();
        insertCars(server, 400);
        lab.subscribe(device, CARS);
        lab.run(1_000);
        lab.network.stall(route, 18_000);
        lab.run(30_000);
        assertThat(Lab.knows(device, "cars", "id-100399")).isTrue();
        assertThat(lab.labels()).doesNotContain("HELLO");
        assertThat(lab.sent).allMatch(frame -> frame.bytes() < 1_530);

        route.setUp(false);
        lab.run(31_000);
        assertThat(Lab.row(device, "sync_peers", server.peerKey().toString()).get("status"))
                .isEqualTo(Value.of("Not Connected"));
    }
}
