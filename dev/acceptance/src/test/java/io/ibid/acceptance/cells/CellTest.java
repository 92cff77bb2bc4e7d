package io.ibid.acceptance.cells;

import static io.ibid.acceptance.cells.CellRig.KEEP_ORDERS;
import static io.ibid.acceptance.cells.CellRig.MEMBER;
import static io.ibid.acceptance.cells.CellRig.TRUSTED;
import static io.ibid.acceptance.cells.CellRig.doctor;
import static io.ibid.acceptance.cells.CellRig.ibid;
import static io.ibid.acceptance.cells.CellRig.status;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.store.record.AttachmentId;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.runtime.link.ServerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cell together with evictions, attachments, memberships, restores and mistakes in its configuration. */
@Tag("slow")
class CellTest {
    @TempDir
    private Path folder;

    private CellRig rig;

    @BeforeEach
    void open() throws IOException {
        rig = new CellRig(folder);
    }

    @AfterEach
    void close() {
        rig.close();
    }

    @Test
    void a_cell_is_the_destination_of_its_own_collections() throws IOException {
        CellPeer centre = rig.centre();
        CellPeer cell = rig.cell("north");
        cell.sell("a", 0, 3);
        AttachmentId photo = cell.insertWithPhoto("orders", "{'shop': 'a', 'number': 9}");
        cell.awaitDelivery();

        assertThat(cell.select("system:undelivered")).isEmpty();
        cell.run("EVICT FROM orders WHERE true");
        assertThat(cell.select("system:unsynced_evictions")).isEmpty();
        assertThat(centre.select("orders")).isEmpty();
        assertThat(centre.has(photo)).isFalse();

        String link = "A cell of the centre " + ServerAddress.parse(centre.url())
                + ": Connected It copies: members, menu It keeps: orders";
        assertThat(status(cell.url())).contains(link).doesNotContain("warning");
        assertThat(doctor(cell.url())).contains(link).endsWith("exit 0");
        assertThat(doctor(centre.url())).doesNotContain("cell").endsWith("exit 0");
    }

    @Test
    void the_state_of_a_cells_subscriptions_ignores_its_tills() throws IOException {
        CellPeer centre = rig.centre();
        CellPeer cell = rig.cell("north");
        rig.till("a", cell.url()).sell("a", 0, 1);
        cell.awaitCount("orders", 1);
        cell.awaitCount("system:sync_subscriptions WHERE state = 'complete'", 2);

        centre.close();
        cell.awaitCount("system:sync_subscriptions WHERE state = 'waiting'", 2);
    }

    @Test
    void a_cell_keeps_its_collections_when_it_starts_without_its_scope_or_its_centre() throws IOException {
        CellPeer centre = rig.centre();
        try (CellPeer cell = rig.server("north", KEEP_ORDERS, TRUSTED)) {
            cell.sell("a", 0, 3);
            cell.awaitDelivery();
        }
        try (CellPeer cell = rig.server("north", "{}", TRUSTED)) {
            cell.sell("a", 3, 1);
            cell.awaitDelivery();
            assertThat(status(cell.url())).contains("It keeps: orders").doesNotContain("warning");
        }
        try (CellPeer cell = rig.server("north", KEEP_ORDERS, null)) {
            assertThat(doctor(cell.url())).contains("no_centre");
        }
        CellPeer cell = rig.server("north", KEEP_ORDERS, TRUSTED);
        cell.awaitDelivery();
        cell.awaitCount("system:sync_diagnosis", 0);
        centre.awaitCount("system:sync_diagnosis", 0);
        assertThat(centre.select("orders")).isEmpty();
    }

    @Test
    @Tag("long")
    void a_leak_is_reported_until_the_collection_has_a_scope() throws IOException {
        CellPeer centre = rig.centre();
        try (CellPeer cell = rig.server("north", "{}", TRUSTED)) {
            cell.run("INSERT INTO totals DOCUMENTS ({'_id': 1})");
            cell.awaitDelivery();
            assertThat(doctor(cell.url()))
                    .contains("A regional server", "without subscribing: totals")
                    .endsWith("exit 0");
            cell.run("ALTER SYSTEM SET user_collection_sync_scopes = " + KEEP_ORDERS);
            assertThat(doctor(cell.url())).contains("\"totals\" leaves this cell");
            assertThat(status(cell.url())).contains("warning: these collections leave the cell for its centre: totals");
            cell.sell("a", 0, 3);
            cell.run("ALTER SYSTEM SET user_collection_sync_scopes = {'totals': 'AllPeers'}");
            cell.run("INSERT INTO totals DOCUMENTS ({'_id': 2})");
            centre.awaitCount("totals", 2);
            assertThat(centre.select("orders")).isEmpty();
            cell.run("ALTER SYSTEM SET user_collection_sync_scopes = {'totals': 'AllPeers', 'orders': 'AllPeers'}");
            centre.awaitCount("orders", 3);
            cell.awaitDelivery();
        }
        try (CellPeer cell = rig.server("north", "{}", TRUSTED)) {
            assertThat(doctor(cell.url())).doesNotContain("leaves this cell");
            cell.run(
                    "ALTER SYSTEM SET user_collection_sync_scopes = {'totals': 'AllPeers', 'orders': 'SmallPeersOnly'}");
        }
        centre.run("EVICT FROM orders WHERE true");

        CellPeer cell = rig.server("north", "{}", TRUSTED);
        cell.sell("a", 3, 1);
        cell.awaitDelivery();
        assertThat(doctor(cell.url())).endsWith("exit 0");
        assertThat(cell.select("orders")).hasSize(4);
        assertThat(centre.select("orders")).isEmpty();
    }

    @Test
    @Tag("long")
    void the_scope_holds_for_a_centre_that_has_only_a_shared_key() throws IOException {
        Path file = folder.resolve("shared.pem");
        assertThat(ibid("keygen", file.toString())).endsWith("exit 0");
        SharedKey key = SharedKey.parse(Files.readString(file));
        CellPeer centre = rig.open(rig.serverOptions("centre", "{}").sharing(key));
        centre.database.sync().start(List.of("127.0.0.1:0"), List.of());
        CellPeer cell = rig.open(rig.serverOptions("north", KEEP_ORDERS).sharing(key));
        cell.database.sync().actAsRegionalServer();
        cell.sell("a", 0, 1);
        cell.run("INSERT INTO menu DOCUMENTS ({'_id': 'soup'})");
        cell.database.sync().start(List.of(), centre.database.sync().listening());

        centre.awaitCount("menu", 1);
        assertThat(centre.select("orders")).isEmpty();
    }

    @Test
    @Tag("long")
    void a_cell_serves_the_data_of_the_centre_during_its_outage() throws IOException {
        CellPeer centre = rig.centre();
        CellPeer cell = rig.cell("north");
        cell.sell("a", 0, 2);
        centre.run("INSERT INTO members DOCUMENTS ({'_id': 'member', 'shop': 'a'})");
        AttachmentId photo = centre.insertWithPhoto("menu", "'soup'");
        cell.await(photo);
        centre.close();
        cell.close();

        cell = rig.cell("north");
        CellPeer till = rig.till(MEMBER, cell.url());
        till.awaitCount("orders", 2);
        till.await(photo);
        till.sell("a", 2, 1);
        till.awaitDelivery();
        cell.awaitCount("system:upstream WHERE last_error IS NOT NULL", 1);
        assertThat(doctor(cell.url())).contains("server_unreachable", ": Not Connected (");

        rig.centre().run("DELETE FROM members WHERE true");
        till.awaitCount("orders", 0);
        assertThat(cell.select("orders")).hasSize(3);
    }

    @Test
    @Tag("long")
    void a_restored_centre_gets_back_only_the_shared_collections() throws IOException {
        CellPeer centre = rig.centre();
        CellPeer cell = rig.cell("north");
        centre.run("INSERT INTO members DOCUMENTS ({'_id': 'member', 'shop': 'a'})");
        backUp(centre);
        centre.run("DELETE FROM members WHERE true");
        AttachmentId photo = centre.insertWithPhoto("menu", "'soup'");
        cell.await(photo);
        cell.sell("a", 0, 3);
        centre.close();
        restore("centre");

        centre = rig.centre();
        release(centre);
        centre.await(photo);
        centre.awaitCount("members", 0);
        centre.run("INSERT INTO menu DOCUMENTS ({'_id': 'tea'})");
        cell.awaitCount("menu", 2);
        assertThat(centre.select("orders")).isEmpty();
        cell.awaitCount("system:sync_diagnosis", 0);
    }

    @Test
    @Tag("long")
    void a_restored_cell_is_refilled_by_its_tills_and_its_centre() throws IOException {
        CellPeer centre = rig.centre();
        CellPeer cell = rig.cell("north");
        CellPeer till = rig.till("a", cell.url());
        till.sell("a", 0, 1);
        till.awaitDelivery();
        till.run("EVICT FROM orders WHERE true");
        backUp(cell);
        centre.run("INSERT INTO menu DOCUMENTS ({'_id': 'tea'})");
        till.awaitCount("menu", 1);
        till.sell("a", 1, 2);
        till.awaitDelivery();
        cell.close();
        till.run("EVICT FROM orders WHERE _id.number = 2");
        restore("north");

        cell = rig.cell("north");
        release(cell);
        cell.awaitCount("orders", 3);
        cell.awaitCount("menu", 1);
        cell.awaitDelivery();
        cell.awaitCount("system:sync_diagnosis", 0);
        assertThat(centre.select("orders")).isEmpty();
    }

    @Test
    void a_restored_cell_dials_its_centre_only_after_the_release() throws IOException {
        CellPeer centre = rig.centre();
        CellPeer cell = rig.cell("north");
        backUp(cell);
        cell.close();
        restore("north");
        centre.run("INSERT INTO menu DOCUMENTS ({'_id': 'tea'})");

        cell = rig.cell("north");
        assertThat(ibid("hold", "show", "--url", cell.url(), "--api-key", CellRig.KEY))
                .contains("the link to the upstream " + ServerAddress.parse(centre.url()));
        assertThat(cell.select("system:upstream")).isEmpty();

        release(cell);
        cell.awaitCount("menu", 1);
    }

    @Test
    @Tag("long")
    void a_moved_till_loses_nothing() throws IOException {
        CellPeer centre = rig.centre();
        CellPeer north = rig.cell("north");
        CellPeer south = rig.cell("south");
        centre.run("INSERT INTO menu DOCUMENTS ({'_id': 'soup', 'price': 1})");
        List<AttachmentId> photos = new ArrayList<>();
        try (CellPeer till = rig.till("a", north.url())) {
            till.awaitCount("menu", 1);
            till.sell("a", 0, 2);
            photos.add(till.insertWithPhoto("orders", "{'shop': 'a', 'number': 2}"));
            till.awaitDelivery();
            assertThat(ibid(
                            "revocations",
                            "create",
                            "--user",
                            "a",
                            "--reason",
                            "moved",
                            "--url",
                            north.url(),
                            "--api-key",
                            CellRig.KEY))
                    .endsWith("exit 0");
            till.awaitCount("system:revocations", 1);
            till.database.sync().stop();
            till.sell("a", 3, 2);
            photos.add(till.insertWithPhoto("orders", "{'shop': 'a', 'number': 5}"));
            till.run("EVICT FROM orders WHERE _id.number IN (0, 5)");
        }
        try (CellPeer till = rig.till("a", south.url())) {
            south.awaitCount("orders", 6);
            photos.forEach(south::await);
            centre.run("UPDATE menu SET price = 2 WHERE true");
            till.awaitCount("menu WHERE price = 2", 1);
            till.awaitCount("orders", 6);
            till.awaitCount("system:undelivered", 0);
            till.awaitCount("system:sync_diagnosis", 0);
        }
        rig.till("a", north.url());
        north.awaitCount("orders", 6);
        assertThat(centre.select("orders")).isEmpty();
    }

    private void backUp(CellPeer server) {
        assertThat(ibid(
                        "backup",
                        "--url",
                        server.url(),
                        "--api-key",
                        CellRig.KEY,
                        folder.resolve("backup").toString()))
                .endsWith("exit 0");
    }

    private static void release(CellPeer server) {
        assertThat(ibid("hold", "release", "--url", server.url(), "--api-key", CellRig.KEY))
                .endsWith("exit 0");
    }

    private void restore(String name) throws IOException {
        Files.move(folder.resolve(name), folder.resolve("lost"));
        assertThat(ibid(
                        "restore",
                        folder.resolve("backup").toString(),
                        "--data",
                        folder.resolve(name).toString()))
                .endsWith("exit 0");
    }
}
