package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.bytes;
import static io.ibid.simulation.CrewLab.ORDERS;
import static io.ibid.simulation.CrewLab.database;
import static io.ibid.simulation.CrewLab.total;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.store.Undelivered;
import io.ibid.core.store.hidden.DeliveredEviction;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.read.Published;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.simulation.machine.Disk;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A colleague's tablet has delivered Bob's sale and evicted it. Bob's tablet is gone, and the server is restored. */
class RelayedRestoreTest {
    private static final String SALE = "bob/1";
    private static final long HOUR_MS = 3_600_000;

    private final CrewLab crew = new CrewLab(new Lab());
    private final Lab lab = crew.lab;
    private final SimulatedPeer server = crew.server;
    private final Disk backup = server.disk().copy(1);

    /** Returns the colleague's tablet, which has the only copy of the sales. */
    private SimulatedPeer receive(String colleague, String... sales) {
        SimulatedPeer tablet = crew.tablet(colleague);
        SimulatedPeer bobs = crew.tablet("bob", tablet);
        List.of(sales).forEach(sale -> crew.sell(bobs, sale, 300));
        crew.disconnect(bobs, tablet);
        bobs.die(false);
        return tablet;
    }

    private void evict(SimulatedPeer tablet, String... ids) {
        lab.write(tablet, t -> List.of(ids).forEach(id -> Lab.evict(t, ORDERS, id)));
        lab.run(2_000);
    }

    private SimulatedPeer deliverAndEvict(String colleague, boolean evictsFirst) {
        SimulatedPeer tablet = receive(colleague, SALE);
        if (evictsFirst) {
            lab.unsubscribe(tablet, CrewLab.QUERIES[0]);
            evict(tablet, SALE);
        }
        crew.connect(tablet, server);
        assertThat(total(server, SALE)).isEqualTo("300");
        if (!evictsFirst) {
            lab.unsubscribe(tablet, CrewLab.QUERIES[0]);
            evict(tablet, SALE);
        }
        crew.disconnect(tablet, server);
        return tablet;
    }

    private void restoreAndConnect(SimulatedPeer tablet, boolean isNoticed) {
        server.die(false);
        server.restore(backup.copy(2), isNoticed);
        lab.start(server, List.of());
        crew.connect(tablet, server);
        lab.run(5_000);
    }

    private static List<String> keptCopies(SimulatedPeer tablet) {
        List<DeliveredEviction> entries = new ArrayList<>();
        try (Published now = database(tablet).published()) {
            now.retained().forEachDelivered(entries::add);
        }
        return entries.stream().map(entry -> entry.key().id().toString()).toList();
    }

    /** The purser may write Bob's orders, and Ann can only pass on his signature. */
    @ParameterizedTest
    @CsvSource({
        "purser, true, true", "purser, true, false", "purser, false, true", "purser, false, false",
        "ann, true, true", "ann, true, false", "ann, false, true", "ann, false, false"
    })
    void the_sale_returns(String colleague, boolean evictsFirst, boolean isNoticed) {
        SimulatedPeer tablet = deliverAndEvict(colleague, evictsFirst);
        crew.restart(tablet);
        lab.unsubscribe(tablet, CrewLab.QUERIES[0]);

        restoreAndConnect(tablet, isNoticed);

        assertThat(total(server, SALE)).isEqualTo("300");
        assertThat(database(tablet).sync().status().undeliveredWork()).isEmpty();
        assertThat(RestoredServerTest.losses(tablet)).isEmpty();
        crew.assertQuiet();
    }

    @Test
    void the_sale_returns_after_a_second_restore_too() {
        SimulatedPeer tablet = deliverAndEvict("ann", false);
        restoreAndConnect(tablet, true);
        crew.disconnect(tablet, server);

        restoreAndConnect(tablet, true);

        assertThat(total(server, SALE)).isEqualTo("300");
        crew.assertQuiet();
    }

    @ParameterizedTest
    @ValueSource(strings = {"purser", "ann"})
    void the_sale_returns_although_the_server_has_changed_it(String colleague) {
        SimulatedPeer tablet = receive(colleague, SALE);
        crew.connect(tablet, server);
        lab.write(server, t -> Lab.set(t, ORDERS, SALE, "status", "booked"));
        lab.run(2_000);
        lab.unsubscribe(tablet, CrewLab.QUERIES[0]);
        evict(tablet, SALE);
        crew.disconnect(tablet, server);

        restoreAndConnect(tablet, true);

        assertThat(List.of(total(server, SALE), Lab.field(server, ORDERS, SALE, "status")))
                .containsExactly("300", "booked");
    }

    @ParameterizedTest
    @ValueSource(strings = {"purser", "ann"})
    void the_sales_photo_returns_without_becoming_the_colleagues_work(String colleague) {
        SimulatedPeer tablet = crew.tablet(colleague);
        SimulatedPeer bobs = crew.tablet("bob", tablet);
        Blob photo = crew.shops.attachments.add(bobs, bytes(50_000));
        crew.shops.attachments.refer(bobs, ORDERS, SALE, photo);
        lab.run(2_000);
        crew.shops.attachments.fetch(tablet, photo);
        lab.run(2_000);
        bobs.die(false);
        crew.connect(tablet, server);
        assertThat(AttachmentLab.read(server, photo.id())).isEqualTo(bytes(50_000));
        lab.unsubscribe(tablet, CrewLab.QUERIES[0]);
        evict(tablet, SALE);
        crew.disconnect(tablet, server);
        server.die(false);
        server.restore(backup.copy(2), /* isNoticed= */ true);
        lab.start(server, List.of());

        database(tablet).sync().connect(server.address());
        while (database(tablet).sync().status().undeliveredWork().isEmpty()) {
            lab.time.runUntil(lab.time.nowUs() + 1);
        }
        assertThat(database(tablet).sync().status().undeliveredWork()).allMatch(Undelivered::isCarried);

        lab.run(20_000);
        assertThat(AttachmentLab.read(server, photo.id())).isEqualTo(bytes(50_000));
    }

    @Test
    void a_document_that_came_from_the_server_leaves_no_copy() {
        crew.sell(crew.tablet("bob", server), SALE, 300);
        SimulatedPeer tablet = crew.tablet("ann", server);
        lab.run(2_000);
        assertThat(total(tablet, SALE)).isEqualTo("300");
        crew.connect(tablet, crew.tablet("cat"));
        lab.unsubscribe(tablet, CrewLab.QUERIES[0]);

        evict(tablet, SALE);

        assertThat(keptCopies(tablet)).isEmpty();
    }

    @Test
    void the_copy_expires_with_its_version() {
        SimulatedPeer tablet = deliverAndEvict("ann", true);
        lab.run(47 * HOUR_MS);
        assertThat(keptCopies(tablet)).containsExactly(SALE);

        lab.run(3 * HOUR_MS);

        assertThat(keptCopies(tablet)).isEmpty();
        crew.assertQuiet();
    }

    @Test
    void a_login_that_may_not_read_the_sale_drops_the_copy() {
        SimulatedPeer tablet = deliverAndEvict("ann", true);

        tablet.logIn(crew.grant("dan", SimulatedAuthority.permit("notes", "true", "true"), HOUR_MS));
        lab.run(2_000);

        assertThat(keptCopies(tablet)).isEmpty();
        crew.assertQuiet();
    }

    @Test
    void a_crash_after_the_drop_only_postpones_the_erasure() {
        SimulatedPeer tablet = deliverAndEvict("ann", true);
        tablet.logIn(crew.grant("dan", SimulatedAuthority.permit("notes", "true", "true"), HOUR_MS));
        while (!keptCopies(tablet).isEmpty()) {
            lab.time.runUntil(lab.time.nowUs() + 1);
        }
        assertThat(isErasureDue(tablet)).isTrue();

        crew.restart(tablet);
        lab.run(2_000);

        assertThat(isErasureDue(tablet)).isFalse();
    }

    private static boolean isErasureDue(SimulatedPeer tablet) {
        try (Published now = database(tablet).published()) {
            return LoginTable.isErasureDue(now.image());
        }
    }

    @Test
    void copies_of_a_colleague_displace_none_of_the_tablets_own() {
        try (Tuning.Scope scope = Tuning.production()
                .with(StoreThreshold.DELIVERED_EVICTION_DOCUMENTS, 4)
                .install()) {
            SimulatedPeer tablet = receive("purser", "bob/1", "bob/2", "bob/3", "bob/4", "bob/5");
            List<String> own = List.of("purser/1", "purser/2", "purser/3", "purser/4");
            own.forEach(sale -> crew.sell(tablet, sale, 1));
            crew.connect(tablet, server);
            lab.unsubscribe(tablet, CrewLab.QUERIES[0]);

            evict(tablet, "purser/1", "purser/2");
            evict(tablet, "bob/1", "bob/2", "bob/3", "bob/4", "bob/5", "purser/3", "purser/4");

            assertThat(keptCopies(tablet)).isEqualTo(own);
        }
    }
}
