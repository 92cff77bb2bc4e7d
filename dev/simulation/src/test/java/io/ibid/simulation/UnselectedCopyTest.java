package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A copy that has left the device's subscription is removed when the document is deleted elsewhere. */
class UnselectedCopyTest extends SessionFixture {
    private static final String OPEN_ORDERS = "SELECT * FROM `orders` WHERE `status` != 'COMPLETE'";
    private static final String MENU = "SELECT * FROM `menu`";
    private static final long HOUR_MS = 3_600_000;

    private void ordersLeaveTheSubscription(List<String> ids, boolean byTheDevice) {
        server = lab.peer(true);
        device = lab.peer(false);
        lab.start(server, List.of());
        lab.start(device, List.of(server), OPEN_ORDERS);
        lab.write(server, t -> ids.forEach(id -> Lab.insert(t, "orders", id, "status", "OPEN")));
        lab.run(1_000);
        lab.write(
                byTheDevice ? device : server, t -> ids.forEach(id -> Lab.set(t, "orders", id, "status", "COMPLETE")));
        lab.run(2_000);
        assertThat(shown(ids)).isEqualTo(ids);
    }

    private List<String> shown(List<String> ids) {
        return ids.stream()
                .filter(id -> Lab.field(device, "orders", id, "status").equals("COMPLETE"))
                .toList();
    }

    private void deviceReturnsAfter(long ms) {
        device.die(false);
        lab.run(ms);
        lab.start(device, List.of(server), OPEN_ORDERS);
        lab.run(30_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_daily_comparison_brings_a_deletion_that_happened_in_another_session(boolean byTheDevice) {
        ordersLeaveTheSubscription(List.of("deleted", "kept"), byTheDevice);
        deviceReturnsAfter(1_000);
        lab.write(server, t -> Lab.delete(t, "orders", "deleted"));

        deviceReturnsAfter(26 * HOUR_MS);

        assertThat(shown(List.of("deleted", "kept"))).containsExactly("kept");
    }

    @ParameterizedTest
    @ValueSource(strings = {"another condition", "after connecting", "after another collection"})
    void an_app_that_starts_every_day_gets_the_deletion_however_it_subscribes(String how) {
        ordersLeaveTheSubscription(List.of("deleted", "kept"), true);
        lab.subscribe(device, MENU);
        lab.run(1_000);
        device.die(false);
        lab.write(server, t -> Lab.delete(t, "orders", "deleted"));
        lab.run(26 * HOUR_MS);

        switch (how) {
            case "another condition" -> lab.start(device, List.of(server), OPEN_ORDERS + " AND `day` = 2");
            case "after connecting" -> subscribeLate();
            default -> subscribeLate(MENU);
        }
        lab.run(30_000);

        assertThat(shown(List.of("deleted", "kept"))).containsExactly("kept");
    }

    private void subscribeLate(String... earlierQueries) {
        lab.start(device, List.of(server), earlierQueries);
        lab.run(60_000);
        lab.subscribe(device, OPEN_ORDERS);
    }

    @Test
    @Tag("slow")
    void comparisons_go_on_after_a_subscription_was_cancelled_during_one() {
        ordersLeaveTheSubscription(List.of("deleted", "kept"), true);
        device.die(false);
        lab.run(26 * HOUR_MS);
        lab.start(device, List.of(server), OPEN_ORDERS);
        lab.run(5_000);
        lab.sent.clear();
        for (int ms = 0; ms < 30_000 && !hasSentRecon(); ms++) {
            lab.run(1);
        }
        assertThat(hasSentRecon()).isTrue();
        lab.unsubscribe(device, OPEN_ORDERS);
        lab.run(1_000);
        lab.subscribe(device, OPEN_ORDERS);
        lab.run(1_000);
        lab.write(server, t -> Lab.delete(t, "orders", "deleted"));

        lab.run(26 * HOUR_MS);

        assertThat(shown(List.of("deleted", "kept"))).containsExactly("kept");
    }

    private boolean hasSentRecon() {
        return lab.sent.stream().flatMap(frame -> frame.messages().stream()).anyMatch(Message.Recon.class::isInstance);
    }

    @Test
    void a_session_that_starts_without_its_resume_token_brings_the_deletion() {
        try (Tuning.Scope scope =
                Tuning.production().with(SyncThreshold.RESUME_EVICTIONS, 0).install()) {
            ordersLeaveTheSubscription(List.of("deleted", "evicted"), true);
            device.die(false);
            lab.write(server, t -> Lab.delete(t, "orders", "deleted"));
            lab.start(device, List.of(), OPEN_ORDERS);
            lab.write(device, t -> Lab.evict(t, "orders", "evicted"));

            deviceReturnsAfter(1_000);

            assertThat(shown(List.of("deleted", "evicted"))).isEmpty();
        }
    }

    @Test
    void more_copies_than_one_comparison_can_name_follow_hour_by_hour() {
        List<String> ids = IntStream.range(0, 12).mapToObj(i -> "order-" + i).toList();
        try (Tuning.Scope scope =
                Tuning.production().with(SyncThreshold.RECONCILIATION_WANTED, 5).install()) {
            ordersLeaveTheSubscription(ids, true);
            deviceReturnsAfter(1_000);
            lab.write(server, t -> ids.subList(0, 8).forEach(id -> Lab.delete(t, "orders", id)));
            deviceReturnsAfter(26 * HOUR_MS);
            assertThat(shown(ids)).hasSizeGreaterThan(4);

            lab.run(2 * HOUR_MS + HOUR_MS / 4);

            assertThat(shown(ids)).isEqualTo(ids.subList(8, 12));
        }
    }
}
