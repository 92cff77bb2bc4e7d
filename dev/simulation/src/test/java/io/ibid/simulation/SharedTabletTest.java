package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.bytes;
import static io.ibid.simulation.CrewLab.ORDERS;
import static io.ibid.simulation.CrewLab.PURSER;
import static io.ibid.simulation.CrewLab.database;
import static io.ibid.simulation.CrewLab.total;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.store.Undelivered;
import io.ibid.core.store.read.OwnValues;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.VersionSignature;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Hidden copies pass in signed versions: those that a reader carries, and what a former user of the tablet has left. */
class SharedTabletTest {
    private final CrewLab crew = new CrewLab(new Lab());
    private final Lab lab = crew.lab;
    private final SimulatedPeer server = crew.server;

    private void logIn(SimulatedPeer tablet, Grant grant) {
        tablet.logIn(grant);
        lab.run(500);
    }

    /** Logs in a member of another crew, who may neither read nor write any order. */
    private void logInStranger(SimulatedPeer tablet) {
        logIn(tablet, crew.grant("dan", SimulatedAuthority.permit("notes", "true", "true"), 86_400_000));
    }

    private void evict(SimulatedPeer tablet, String id) {
        lab.unsubscribe(tablet, CrewLab.QUERIES[0]);
        lab.write(tablet, t -> Lab.evict(t, ORDERS, id));
        lab.run(100);
    }

    private static long copies(SimulatedPeer tablet) {
        try (Published now = database(tablet).published()) {
            return now.retained().count();
        }
    }

    private SimulatedPeer tabletWithBobsOrder(String user) {
        SimulatedPeer tablet = crew.tablet(user);
        SimulatedPeer bob = crew.tablet("bob", tablet);
        crew.sell(bob, "bob/1", 6_000);
        bob.die(true);
        return tablet;
    }

    private void assertDelivers(SimulatedPeer tablet, String id, String total) {
        crew.connect(tablet, server);
        assertThat(total(server, id)).isEqualTo(total);
        assertThat(copies(tablet)).isZero();
        crew.assertQuiet();
    }

    // ---- what a reader carries

    @Test
    void a_reader_delivers_the_order_that_it_has_evicted() {
        SimulatedPeer ann = tabletWithBobsOrder("ann");
        evict(ann, "bob/1");
        crew.restart(ann);
        assertDelivers(ann, "bob/1", "6000");
    }

    @Test
    void a_second_eviction_keeps_the_concurrent_version_of_the_first() {
        SimulatedPeer reader = crew.reader();
        for (String user : List.of("ann", "bob")) {
            SimulatedPeer writer = crew.tablet(user);
            CrewLab.replaceEntries(writer, entry -> List.of());
            lab.write(writer, t -> Lab.insert(t, ORDERS, "shared/1", user, 1));
            crew.connect(writer, reader);
            writer.die(true);
            lab.write(reader, t -> Lab.evict(t, ORDERS, "shared/1"));
        }
        crew.connect(reader, server);
        assertThat(List.of(Lab.field(server, ORDERS, "shared/1", "ann"), Lab.field(server, ORDERS, "shared/1", "bob")))
                .containsOnly("1");
    }

    @Test
    void a_readers_evicted_copy_reaches_a_neighbour() {
        SimulatedPeer ann = tabletWithBobsOrder("ann");
        evict(ann, "bob/1");
        crew.connect(ann, crew.tablet("cat", server));
        assertThat(total(server, "bob/1")).isEqualTo("6000");
        crew.assertQuiet();
    }

    @Test
    void a_writers_evicted_order_crosses_a_reader() {
        SimulatedPeer bob = crew.tablet("bob");
        crew.sell(bob, "bob/1", 6_000);
        evict(bob, "bob/1");
        crew.connect(bob, crew.tablet("ann", server));
        assertThat(total(server, "bob/1")).isEqualTo("6000");
        crew.assertQuiet();
    }

    @Test
    void another_crew_delivers_what_the_former_user_has_carried_as_a_reader() {
        SimulatedPeer tablet = tabletWithBobsOrder("ann");
        logInStranger(tablet);
        assertThat(total(tablet, "bob/1")).isEqualTo("nothing");
        assertDelivers(tablet, "bob/1", "6000");
    }

    @Test
    void a_copy_stays_while_the_server_refuses_its_signer() {
        SimulatedPeer ann = tabletWithBobsOrder("ann");
        evict(ann, "bob/1");
        assertThat(crew.shops.revoke(server, SimulatedAuthority.revoke("bob", crew.shops.wallMs())))
                .isNull();
        crew.connect(ann, server);
        lab.run(200_000);
        assertThat(total(server, "bob/1")).isEqualTo("nothing");
        assertThat(copies(ann)).isOne();
        assertThat(crew.entries(ann, server)).hasSizeLessThan(12);
    }

    // ---- what a former user has left

    @Test
    void another_crew_delivers_the_former_users_order_under_that_users_permit() {
        SimulatedPeer tablet = crew.tablet("ann");
        crew.sell(tablet, "ann/1", 300);
        tablet.logOut();
        lab.run(500);
        crew.restart(tablet);
        logInStranger(tablet);
        assertDelivers(tablet, "ann/1", "300");
        assertThat(total(tablet, "ann/1")).isEqualTo("nothing");
    }

    @Test
    void a_next_user_who_may_write_the_order_still_names_its_author() {
        SimulatedPeer tablet = crew.tablet("ann");
        crew.sell(tablet, "ann/1", 300);
        logIn(tablet, crew.grant(PURSER));
        assertDelivers(tablet, "ann/1", "300");
        assertThat(crew.entries(tablet, server).getFirst().signature().signerId())
                .isEqualTo(VersionSignature.signerIdOf(tablet.peerKey(), "ann"));
    }

    @Test
    void the_former_users_order_crosses_a_reader() {
        SimulatedPeer tablet = crew.tablet("ann");
        crew.sell(tablet, "ann/1", 300);
        logIn(tablet, crew.grant("bob"));
        crew.connect(tablet, crew.tablet("cat", server));
        assertThat(total(server, "ann/1")).isEqualTo("300");
        crew.assertQuiet();
    }

    @Test
    void the_former_users_delivered_transaction_reaches_a_neighbour_whole() {
        SimulatedPeer tablet = crew.tablet("bob", server);
        lab.write(tablet, t -> {
            Lab.insert(t, ORDERS, "bob/1", "total", 1);
            Lab.insert(t, ORDERS, "shared/1", "total", 2);
        });
        lab.run(2_000);
        crew.disconnect(tablet, server);
        logIn(tablet, crew.grant("ann"));

        SimulatedPeer cat = crew.tablet("cat", tablet);
        lab.run(5_000);

        assertThat(List.of(total(cat, "bob/1"), total(cat, "shared/1"))).containsExactly("1", "2");
        crew.assertQuiet();
    }

    /** Ann sells and leaves, and a neighbour sends her order back to the next user. */
    private SimulatedPeer tabletWithAnnsReturnedOrder(String nextUser) {
        SimulatedPeer tablet = crew.tablet("ann");
        SimulatedPeer neighbour = crew.tablet("cat");
        crew.connect(tablet, neighbour);
        crew.sell(tablet, "ann/1", 300);
        logIn(tablet, crew.grant(nextUser));
        lab.run(10_000);
        assertThat(total(tablet, "ann/1")).isEqualTo("300");
        neighbour.die(true);
        return tablet;
    }

    private static List<Undelivered> work(SimulatedPeer tablet) {
        return database(tablet).sync().status().undeliveredWork();
    }

    @Test
    void a_returned_order_is_no_work_of_the_next_user() {
        SimulatedPeer tablet = tabletWithAnnsReturnedOrder("bob");
        assertThat(work(tablet)).extracting(Undelivered::userId).containsExactly("ann");
        assertDelivers(tablet, "ann/1", "300");
    }

    @Test
    void a_returned_order_leaves_no_work_after_its_author_has_delivered_it() {
        SimulatedPeer tablet = tabletWithAnnsReturnedOrder("bob");
        logIn(tablet, crew.grant("ann"));
        assertDelivers(tablet, "ann/1", "300");
        assertThat(work(tablet)).isEmpty();
    }

    @Test
    void an_edit_of_a_returned_order_lists_only_the_editors_values() {
        SimulatedPeer tablet = tabletWithAnnsReturnedOrder(PURSER);
        lab.write(tablet, t -> Lab.set(t, ORDERS, "ann/1", "discount", 50));
        Value.Struct row = Value.Struct.builder()
                .put("collection", Value.of(ORDERS))
                .put("document_id", Value.of("ann/1"))
                .put("user_id", Value.of(PURSER))
                .build();
        try (Published now = database(tablet).published()) {
            assertThat(Json.write(new OwnValues(now)
                            .addTo(row, (record, commit) -> true)
                            .get("fields")))
                    .isEqualTo("{\"discount\":50}");
        }
        assertThat(work(tablet)).extracting(Undelivered::userId).containsExactly("ann", PURSER);
    }

    @Test
    void the_former_users_completed_subscriptions_do_not_count_for_the_next() {
        SimulatedPeer tablet = crew.tablet("ann", server);
        crew.sell(server, "cat/1", 300);
        crew.disconnect(tablet, server);
        assertThat(wasComplete(tablet)).isEqualTo(Value.TRUE);

        logIn(tablet, crew.grant("bob"));
        assertThat(wasComplete(tablet)).isEqualTo(Value.FALSE);

        crew.sell(server, "cat/2", 300);
        crew.connect(tablet, server);
        crew.disconnect(tablet, server);
        assertThat(wasComplete(tablet)).isEqualTo(Value.TRUE);
    }

    private static Value wasComplete(SimulatedPeer tablet) {
        return Lab.row(tablet, "sync_subscriptions", "SELECT * FROM `orders`").get("was_complete");
    }

    @Test
    void what_a_narrower_login_has_evicted_returns_only_with_a_connection() {
        Grant ann = crew.grant("ann");
        SimulatedPeer tablet = crew.tablet(ann, server);
        crew.sell(server, "bob/1", 6_000);
        crew.disconnect(tablet, server);
        assertThat(total(tablet, "bob/1")).isEqualTo("6000");

        logInStranger(tablet);
        logIn(tablet, ann);
        lab.run(60_000);
        assertThat(total(tablet, "bob/1")).isEqualTo("nothing");

        crew.connect(tablet, server);
        assertThat(total(tablet, "bob/1")).isEqualTo("6000");
    }

    @Test
    void the_former_users_photo_arrives_with_the_order() {
        SimulatedPeer tablet = crew.tablet("ann");
        Blob photo = crew.shops.attachments.add(tablet, bytes(50_000));
        crew.shops.attachments.refer(tablet, ORDERS, "ann/1", photo);
        logInStranger(tablet);
        crew.connect(tablet, server);
        lab.run(30_000);
        assertThat(AttachmentLab.read(server, photo.id())).isEqualTo(bytes(50_000));
    }

    @Test
    void another_crew_delivers_what_the_former_user_has_received_as_a_writer() {
        SimulatedPeer tablet = tabletWithBobsOrder(PURSER);
        logInStranger(tablet);
        assertDelivers(tablet, "bob/1", "6000");
    }

    @Test
    void a_next_user_who_may_only_read_delivers_what_the_former_has_received_as_a_writer() {
        SimulatedPeer tablet = tabletWithBobsOrder(PURSER);
        logIn(tablet, crew.grant("ann"));
        assertThat(total(tablet, "bob/1")).isEqualTo("6000");
        assertDelivers(tablet, "bob/1", "6000");
    }

    @Test
    void a_refused_version_stays_when_a_further_login_hides_it() {
        SimulatedPeer tablet = tabletWithBobsOrder(PURSER);
        logIn(tablet, crew.grant("ann"));
        assertThat(crew.shops.revoke(server, SimulatedAuthority.revoke(PURSER, crew.shops.wallMs())))
                .isNull();
        // The tablet offers the order before it hears of the revocation.
        crew.connect(tablet, server);
        logInStranger(tablet);
        assertThat(total(server, "bob/1")).isEqualTo("nothing");
        assertThat(copies(tablet)).isOne();
    }

    @Test
    void the_next_users_forbidden_edit_is_not_signed_under_the_former_permit() {
        SimulatedPeer tablet = tabletWithBobsOrder(PURSER);
        logIn(tablet, crew.grant("ann"));
        crew.sell(tablet, "bob/1", 2);
        crew.connect(tablet, server);
        evict(tablet, "bob/1");
        logInStranger(tablet);
        lab.run(5_000);
        assertThat(total(server, "bob/1")).isEqualTo("nothing");
    }

    @Test
    void work_waits_for_its_user_once_the_permit_has_expired() {
        SimulatedPeer tablet = crew.tablet(crew.grant("ann", CrewLab.rightsOf("ann"), 5_000));
        crew.sell(tablet, "ann/1", 300);
        logInStranger(tablet);
        lab.run(5_000);
        crew.connect(tablet, server);
        assertThat(total(server, "ann/1")).isEqualTo("nothing");
        logIn(tablet, crew.grant("ann"));
        lab.run(2_000);
        assertThat(total(server, "ann/1")).isEqualTo("300");
    }

    @Test
    void a_write_that_the_users_last_login_forbade_is_not_signed_under_an_earlier_permit() {
        SimulatedPeer tablet = crew.tablet(crew.grant("ann", Permissions.ALL, 86_400_000));
        lab.run(500);
        logIn(tablet, crew.grant("ann"));
        crew.sell(tablet, "bob/1", 2);
        logInStranger(tablet);
        crew.connect(tablet, server);
        assertThat(total(server, "bob/1")).isEqualTo("nothing");
    }
}
