package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Permissions;
import io.ibid.core.database.Write;
import io.ibid.core.store.Decided;
import io.ibid.core.store.decision.Decision;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.oracle.MeshOracle;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A server is rolled back and keeps its store id. The till drops its own token whenever it has evicted something, so
 * the server never learns of the rollback, and only the server's RESUME shows it.
 */
@Tag("slow")
class SilentRollbackTest {
    private final RestoredServerTest.Shop shop = new RestoredServerTest.Shop();
    private final Lab lab = shop.lab;
    private final SimulatedPeer server = shop.server;

    /** The backup has no token for this device. */
    private final SimulatedPeer till = shop.fixture.device(Permissions.ALL);

    private final Tuning.Scope tuning =
            Tuning.inForce().with(SyncThreshold.RESUME_EVICTIONS, 0).install();

    /** While set, no CUT of the till reaches the server. */
    private boolean isStalled;

    @BeforeAll
    static void silenceLogs() {
        SessionFixture.silenceLogs();
    }

    @BeforeEach
    void deliver_an_order() {
        shop.disconnect();
        till.interceptor = Stall::new;
        restartTill();
        connect();
        write("2");
        assertThat(shop.done("2")).isEqualTo("1");
    }

    @AfterEach
    void restore_the_thresholds() {
        tuning.close();
    }

    private final class Stall implements Interceptor {
        @Override
        public @Nullable Message outbound(SessionContext session, Message message) {
            return isStalled && message instanceof Message.Cut ? null : message;
        }
    }

    /** Takes the write lock and never releases it. */
    private static final class EndlessWrite implements Write {
        @Override
        public String who() {
            return "an endless transaction";
        }

        @Override
        public Decision decision() {
            throw new AssertionError(who() + " decides nothing");
        }

        @Override
        public boolean isShared() {
            return false;
        }

        @Override
        public void granted() {}

        @Override
        public void done(Decided decided) {}
    }

    private void restartTill() {
        till.die(false);
        shop.fixture.start(till);
    }

    private void connect() {
        shop.fixture.connect(till, server);
        lab.run(5_000);
    }

    private void disconnect() {
        shop.fixture.disconnect(till, server);
        lab.run(100);
    }

    private void write(String order) {
        lab.write(till, t -> Lab.insert(t, "orders", order, "done", 1));
        lab.run(500);
    }

    private void evict(String order) {
        lab.write(till, t -> Lab.evict(t, "orders", order));
        lab.run(500);
    }

    private void rollBack() {
        disconnect();
        write("scratch");
        evict("scratch");
        shop.restore(false);
    }

    /** The till sees the rollback in a session that ends before it has delivered anything. */
    private void connectInVain() {
        isStalled = true;
        connect();
        disconnect();
        isStalled = false;
        assertThat(shop.done("2")).isEqualTo("nothing");
    }

    private void assertDeliveredAgain() {
        connect();
        assertThat(shop.done("2")).isEqualTo("1");
        assertThat(RestoredServerTest.losses(till)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void an_order_that_is_evicted_before_it_is_sent_again_is_delivered(boolean restarts) {

        rollBack();
        connectInVain();
        if (restarts) {
            restartTill();
        }
        evict("2");
        assertDeliveredAgain();
    }

    @Test
    void an_order_that_the_server_had_changed_is_delivered_too() {
        lab.subscribe(till, "SELECT * FROM `orders`");
        lab.run(500);
        lab.write(server, t -> Lab.set(t, "orders", "2", "note", "paid"));
        lab.run(500);
        rollBack();
        connectInVain();
        evict("2");
        assertDeliveredAgain();
    }

    @ParameterizedTest
    @CsvSource({"48, true", "0, true", "0, false"})
    void an_order_that_came_back_after_its_eviction_is_delivered_or_listed(long keptHours, boolean isEvictedAgain) {
        SessionFixture.set(till, "evict_keep_delivered_hours", Value.of(keptHours));
        evict("2");
        lab.subscribe(till, "SELECT * FROM `orders`");
        lab.run(3_000);
        assertThat(Lab.knows(till, "orders", "2")).isTrue();
        rollBack();
        connectInVain();
        if (isEvictedAgain) {
            evict("2");
        }
        connect();
        boolean isLost = shop.done("2").equals("nothing");
        assertThat(RestoredServerTest.losses(till)).isEqualTo(isLost ? List.of("2") : List.of());
        assertThat(isLost && (keptHours > 0 || !isEvictedAgain)).isFalse();
    }

    @Test
    void a_deletion_that_its_author_may_no_longer_write_is_undelivered_again() {
        lab.write(till, t -> Lab.delete(t, "orders", "2"));
        lab.run(500);
        rollBack();
        shop.fixture.logIn(till, "a", Permissions.parse("{\"read\": {\"everything\": true}}"));
        connect();
        assertThat(Lab.process(till).database().sync().status().undeliveredWork())
                .as("the scratch order and the deletion")
                .hasSize(2);
    }

    @Test
    void a_second_rollback_to_the_same_backup_is_noticed() {
        evict("2");
        for (int round = 0; round < 2; round++) {
            rollBack();
            assertDeliveredAgain();
        }
    }

    @Test
    void a_rollback_of_a_server_that_keeps_dropping_its_token_is_noticed() {
        disconnect();
        lab.write(server, t -> Lab.evict(t, "orders", "1"));
        shop.backUp();
        connect();
        write("3");
        evict("3");
        rollBack();
        connect();
        assertThat(shop.done("3")).isEqualTo("1");
    }

    @Test
    void a_server_that_drops_its_token_in_two_interrupted_sessions_shows_no_rollback() {
        evict("2");
        lab.run(30_000); // until an empty unit has advanced the token, which the server does not store at once
        long acknowledged = MeshOracle.acknowledged(Lab.process(till), server);
        assertThat(acknowledged).isEqualTo(Lab.head(till));
        disconnect();
        lab.write(server, t -> Lab.evict(t, "orders", "1"));

        lab.sent.clear();
        isStalled = true;
        for (int session = 0; session < 2; session++) {
            connect();
            disconnect();
        }

        assertThat(lab.sent.stream()
                        .filter(frame -> frame.from().equals(server.address()))
                        .flatMap(frame -> frame.messages().stream())
                        .filter(Message.Resume.class::isInstance)
                        .map(resume -> ((Message.Resume) resume).droppedCommit()))
                .containsExactly(acknowledged, acknowledged);
    }

    @Test
    void a_check_that_a_full_disk_has_failed_is_repeated_in_the_next_session() {
        evict("2");
        rollBack();
        till.disk().inject(PowerCutStorage.Fault.DISK_FULL);
        connect();
        disconnect();
        till.disk().repair();
        lab.run(60_000);
        assertDeliveredAgain();
    }

    @Test
    void a_till_that_is_killed_while_its_check_waits_for_the_write_lock_checks_again() {
        evict("2");
        rollBack();
        Lab.process(till).database().writer().request(new EndlessWrite());
        connect();
        disconnect();
        restartTill();
        assertDeliveredAgain();
    }

    @Test
    void an_order_that_the_server_now_refuses_is_retained_although_a_neighbour_has_changed_it_last() {
        SimulatedPeer kitchen = shop.fixture.device(Permissions.ALL);
        lab.subscribe(till, "SELECT * FROM `orders`");
        lab.subscribe(kitchen, "SELECT * FROM `orders`");
        shop.fixture.connect(kitchen, till);
        lab.run(3_000);
        lab.write(kitchen, t -> Lab.set(t, "orders", "2", "note", "cooking"));
        lab.run(3_000);
        shop.fixture.disconnect(kitchen, till);
        rollBack();
        shop.fixture.logIn(till, "a", Permissions.parse("{\"read\": {\"everything\": true}}"));
        connect();
        assertThat(Lab.process(till).database().sync().status().undeliveredWork())
                .as("the scratch order and order 2")
                .hasSize(2);
        evict("2");
        shop.fixture.logIn(till, "a", Permissions.ALL);
        lab.run(10_000);
        assertThat(shop.done("2")).isEqualTo("1");
    }
}
