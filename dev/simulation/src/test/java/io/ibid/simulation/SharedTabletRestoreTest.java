package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.bytes;
import static io.ibid.simulation.CrewLab.ORDERS;
import static io.ibid.simulation.CrewLab.database;
import static io.ibid.simulation.CrewLab.total;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.store.Undelivered;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.VersionSignature;
import io.ibid.core.sync.status.UndeliveredGroup;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.Disk;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A restored server has lost an order that Bob has delivered, and another user has his tablet by now. */
class SharedTabletRestoreTest {
    private static final String ORDER = "bob/1";
    private static final String STRANGER = "dan";
    private static final long DAY_MS = 86_400_000;
    private static final long SHORT_LOGIN_MS = 20_000;

    private final CrewLab crew = new CrewLab(new Lab());
    private final Lab lab = crew.lab;
    private final SimulatedPeer server = crew.server;
    private Disk backup = server.disk().copy(1);

    private SimulatedPeer deliver(long loginMs, boolean evicts) {
        SimulatedPeer tablet = crew.tablet(crew.grant("bob", CrewLab.rightsOf("bob"), loginMs), server);
        crew.sell(tablet, ORDER, 300);
        assertThat(total(server, ORDER)).isEqualTo("300");
        if (evicts) {
            lab.unsubscribe(tablet, CrewLab.QUERIES[0]);
            lab.write(tablet, t -> Lab.evict(t, ORDERS, ORDER));
            lab.run(500);
        }
        crew.disconnect(tablet, server);
        return tablet;
    }

    /** The stranger may neither read nor write any order, and a colleague may read Bob's. */
    private void logIn(SimulatedPeer tablet, String user) {
        tablet.logIn(
                user.equals(STRANGER)
                        ? crew.grant(user, SimulatedAuthority.permit("notes", "true", "true"), DAY_MS)
                        : crew.grant(user));
        lab.run(500);
    }

    private void restoreAndConnect(SimulatedPeer tablet, boolean isNoticed) {
        server.die(false);
        server.restore(backup.copy(2), isNoticed);
        lab.start(server, List.of());
        crew.connect(tablet, server);
        lab.run(5_000);
    }

    private static boolean keepsCopy(SimulatedPeer tablet) {
        try (Published now = database(tablet).published()) {
            return now.retained().deliveredCopy(CrewLab.order(ORDER)) != null;
        }
    }

    @ParameterizedTest
    @CsvSource({
        "dan, true, true", "dan, true, false", "dan, false, true", "dan, false, false",
        "ann, true, true", "ann, true, false", "ann, false, true", "ann, false, false",
        "ann dan, true, true", "ann dan, false, true", "dan cat, true, false", "ann cat, false, false",
        "ann bob ann, false, true", "ann bob dan, false, true", "dan bob dan, true, true"
    })
    void the_order_returns_under_its_authors_permit(String users, boolean evicts, boolean isNoticed) {
        SimulatedPeer tablet = deliver(DAY_MS, evicts);
        List.of(users.split(" ")).forEach(user -> logIn(tablet, user));
        crew.restart(tablet);

        restoreAndConnect(tablet, isNoticed);

        assertThat(total(server, ORDER)).isEqualTo("300");
        assertThat(crew.entries(tablet, server))
                .anyMatch(entry -> entry.signature() != null
                        && entry.signature().signerId() == VersionSignature.signerIdOf(tablet.peerKey(), "bob"));
        assertThat(database(tablet).sync().status().undeliveredWork()).isEmpty();
        assertThat(RestoredServerTest.losses(tablet)).isEmpty();
        crew.assertQuiet();
    }

    @Test
    void the_order_stays_its_authors_work_although_the_next_user_may_write_it_too() {
        SimulatedPeer tablet = deliver(DAY_MS, true);
        logIn(tablet, CrewLab.PURSER);

        restoreAndConnect(tablet, true);

        assertThat(total(server, ORDER)).isEqualTo("300");
        try (Published now = database(tablet).published()) {
            assertThat(now.retained().delivered(CrewLab.order(ORDER)).author()).isEqualTo("bob");
        }
        crew.assertQuiet();
    }

    /** The tablet learns that the server has lost the order, and the link breaks before the order has crossed it. */
    private SimulatedPeer purserLearnsOfTheLoss() {
        SimulatedPeer tablet = deliver(DAY_MS, false);
        logIn(tablet, CrewLab.PURSER);
        server.die(false);
        server.restore(backup.copy(2), /* isNoticed= */ true);
        lab.start(server, List.of());
        database(tablet).sync().connect(server.address());
        while (database(tablet).sync().status().undeliveredWork().isEmpty()) {
            lab.time.runUntil(lab.time.nowUs() + 1);
        }
        crew.disconnect(tablet, server);
        assertThat(total(server, ORDER)).isEqualTo("nothing");
        return tablet;
    }

    @Test
    void the_next_user_does_not_give_up_the_lost_order() {
        SimulatedPeer tablet = purserLearnsOfTheLoss();

        lab.write(tablet, t -> Lab.giveUp(t, ORDERS, ORDER));
        crew.connect(tablet, server);
        lab.run(5_000);

        assertThat(total(server, ORDER)).isEqualTo("300");
    }

    @Test
    void the_next_users_edit_of_the_lost_order_counts_as_merged_with_a_colleagues_work() {
        SimulatedPeer tablet = purserLearnsOfTheLoss();
        lab.write(tablet, t -> Lab.set(t, ORDERS, ORDER, "note", "paid"));

        lab.write(tablet, t -> {
            assertThat(t.isMergedWithCarried(ORDERS, CrewLab.order(ORDER).id(), null))
                    .isTrue();
            Lab.set(t, ORDERS, ORDER, "note", "checked");
        });
    }

    @Test
    void a_lost_order_waits_for_the_next_users_refused_edit() {
        SimulatedPeer tablet = deliver(DAY_MS, false);
        logIn(tablet, "ann");
        lab.write(tablet, t -> Lab.set(t, ORDERS, ORDER, "note", "paid"));
        logIn(tablet, "bob");

        restoreAndConnect(tablet, true);
        assertThat(database(tablet).sync().status().undeliveredWork())
                .extracting(Undelivered::userId)
                .containsExactly("ann");
        assertThat(total(server, ORDER)).isEqualTo("nothing");

        tablet.logIn(crew.grant("ann", CrewLab.rightsOf(CrewLab.PURSER), DAY_MS));
        lab.run(10_000);
        assertThat(List.of(total(server, ORDER), Lab.field(server, ORDERS, ORDER, "note")))
                .containsExactly("300", "paid");
    }

    /** Ann has changed the order without the right to. Her copy holds Bob's sale too, and the server refuses it. */
    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void the_lost_order_is_listed_under_its_author_while_it_is_part_of_a_refused_edit(
            boolean isRefusedFirst, boolean isNoticed) {
        SimulatedPeer tablet = crew.tablet("cat", server);
        logIn(tablet, "bob");
        lab.run(2_000);
        crew.sell(tablet, ORDER, 300);
        assertThat(total(server, ORDER)).isEqualTo("300");
        crew.disconnect(tablet, server);
        logIn(tablet, "ann");
        lab.write(tablet, t -> Lab.set(t, ORDERS, ORDER, "note", "paid"));
        logIn(tablet, "bob");
        lab.unsubscribe(tablet, CrewLab.QUERIES[0]);
        if (isRefusedFirst) {
            crew.connect(tablet, server);
            crew.disconnect(tablet, server);
            assertThat(RestoredServerTest.losses(tablet)).isEmpty();
        }

        restoreAndConnect(tablet, isNoticed);

        assertThat(database(tablet).losses().rows())
                .extracting(row -> row.get("user_id"))
                .containsExactly(Value.of("bob"));
    }

    @Test
    void the_stranger_never_sees_the_order() {
        SimulatedPeer tablet = deliver(DAY_MS, false);
        logIn(tablet, STRANGER);
        restoreAndConnect(tablet, true);
        assertThat(total(tablet, ORDER)).isEqualTo("nothing");
    }

    @Test
    void a_readable_order_waits_under_its_author_whose_permit_has_expired() {
        SimulatedPeer tablet = deliver(SHORT_LOGIN_MS, true);
        logIn(tablet, "ann");
        lab.run(SHORT_LOGIN_MS);

        restoreAndConnect(tablet, true);
        assertThat(total(server, ORDER)).isEqualTo("nothing");
        assertThat(database(tablet).sync().status().undeliveredWork())
                .extracting(Undelivered::userId)
                .containsExactly("bob");

        logIn(tablet, "bob");
        lab.run(10_000);
        assertThat(total(server, ORDER)).isEqualTo("300");
    }

    @Test
    void an_unreadable_order_is_reported_lost_under_its_author_whose_permit_has_expired() {
        SimulatedPeer tablet = deliver(SHORT_LOGIN_MS, true);
        lab.run(SHORT_LOGIN_MS);
        logIn(tablet, STRANGER);
        assertThat(keepsCopy(tablet)).isFalse();

        restoreAndConnect(tablet, true);

        assertThat(database(tablet).losses().rows())
                .extracting(row -> row.get("user_id"))
                .containsExactly(Value.of("bob"));
        try (Published now = database(tablet).published()) {
            assertThat(UndeliveredGroup.ofLosses(now))
                    .extracting(UndeliveredGroup::reason, UndeliveredGroup::userId)
                    .containsExactly(tuple(Loss.SERVER_ROLLBACK, "bob"));
        }
    }

    @Test
    void an_unreadable_copy_ends_with_its_authors_permit() {
        SimulatedPeer tablet = deliver(SHORT_LOGIN_MS, true);
        logIn(tablet, STRANGER);
        assertThat(keepsCopy(tablet)).isTrue();

        lab.run(SHORT_LOGIN_MS);
        crew.restart(tablet);
        lab.run(120_000);

        assertThat(keepsCopy(tablet)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"ann, 20000", "ann, 86400000", "dan, 20000", "dan, 86400000"})
    void a_backup_with_the_order_leaves_no_work(String user, long loginMs) {
        SimulatedPeer tablet = deliver(loginMs, true);
        backup = server.disk().copy(3);
        logIn(tablet, user);
        lab.run(SHORT_LOGIN_MS);

        restoreAndConnect(tablet, true);
        lab.run(30_000);

        assertThat(total(server, ORDER)).isEqualTo("300");
        assertThat(database(tablet).sync().status().undeliveredWork()).isEmpty();
        assertThat(RestoredServerTest.losses(tablet)).isEmpty();
        crew.assertQuiet();
    }

    @ParameterizedTest
    @CsvSource({"ann, 20000", "ann, 86400000", "dan, 20000", "dan, 86400000"})
    void an_order_that_the_server_has_evicted_stays_away(String user, long loginMs) {
        SimulatedPeer tablet = deliver(loginMs, true);
        lab.write(server, t -> Lab.evict(t, ORDERS, ORDER));
        lab.run(2_000);
        backup = server.disk().copy(3);
        logIn(tablet, user);
        lab.run(SHORT_LOGIN_MS);

        restoreAndConnect(tablet, true);
        lab.run(30_000);

        assertThat(total(server, ORDER)).isEqualTo("nothing");
        assertThat(database(tablet).sync().status().undeliveredWork()).isEmpty();
        crew.assertQuiet();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_readable_order_returns_with_its_photo(boolean evicts) {
        SimulatedPeer tablet = crew.tablet("bob", server);
        Blob photo = crew.shops.attachments.add(tablet, bytes(50_000));
        crew.shops.attachments.refer(tablet, ORDERS, ORDER, photo);
        lab.run(10_000);
        assertThat(AttachmentLab.read(server, photo.id())).isEqualTo(bytes(50_000));
        if (evicts) {
            lab.unsubscribe(tablet, CrewLab.QUERIES[0]);
            lab.write(tablet, t -> Lab.evict(t, ORDERS, ORDER));
            lab.run(500);
        }
        crew.disconnect(tablet, server);
        logIn(tablet, "ann");

        restoreAndConnect(tablet, true);
        lab.run(60_000);

        assertThat(database(tablet).sync().status().undeliveredWork()).isEmpty();
        crew.assertQuiet();
        assertThat(AttachmentLab.read(server, photo.id())).isEqualTo(bytes(50_000));
    }

    @ParameterizedTest
    @CsvSource({"ann, true", "ann, false", "dan, true", "dan, false"})
    void the_order_returns_after_a_second_restore(String user, boolean evicts) {
        SimulatedPeer tablet = deliver(DAY_MS, evicts);
        logIn(tablet, user);
        restoreAndConnect(tablet, true);
        crew.disconnect(tablet, server);
        restoreAndConnect(tablet, true);
        assertThat(total(server, ORDER)).isEqualTo("300");
        crew.assertQuiet();
    }

    @ParameterizedTest
    @CsvSource({"ann, true", "ann, false", "dan, true", "dan, false"})
    void a_lost_deletion_returns(String user, boolean isNoticed) {
        SimulatedPeer tablet = crew.tablet("bob", server);
        crew.sell(tablet, ORDER, 300);
        backup = server.disk().copy(3);
        lab.write(tablet, t -> Lab.delete(t, ORDERS, ORDER));
        lab.run(2_000);
        crew.disconnect(tablet, server);
        logIn(tablet, user);
        restoreAndConnect(tablet, isNoticed);
        assertThat(total(server, ORDER)).isEqualTo("nothing");
        assertThat(database(tablet).sync().status().undeliveredWork()).isEmpty();
        crew.assertQuiet();
    }
}
