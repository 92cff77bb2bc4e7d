package io.ibid.acceptance.cells;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.TestKafka;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.sync.status.SyncTotals;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.testbed.IbidProcess;
import io.ibid.testbed.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cell of two processes on a real broker loses its leader. */
@Tag("long")
class CellFailoverTest {
    private static final int SHOPS = 8;
    private static final int ORDERS = 200;

    @TempDir
    private Path folder;

    @Test
    void the_next_leader_of_a_cell_resumes_its_sync() throws IOException {
        try (CellRig rig = new CellRig(folder);
                LocalCluster cell = new LocalCluster(
                        folder.resolve("cell"), TestKafka.bootstrap(), CellRig.KEY, LocalCluster.SMALL_JVM)) {
            CellPeer centre = rig.centre();
            for (int dish = 0; dish < 100; dish++) {
                centre.run("INSERT INTO menu DOCUMENTS ({'_id': " + dish + "})");
            }
            AttachmentId photo = centre.insertWithPhoto("menu", "'soup'");
            cell.startServers(
                    2,
                    "--auth-webhook=staff=" + rig.webhookUrl(),
                    "--connect=" + centre.url(),
                    "--login=staff:" + CellRig.TRUSTED,
                    "--subscribe=SELECT * FROM menu",
                    "--parameter=user_collection_sync_scopes=" + CellRig.KEEP_ORDERS);
            cell.awaitHealthy();
            cell.retry(server -> server.execute("CREATE INDEX IF NOT EXISTS by_shop ON orders (_id.shop)"));
            IbidProcess leader = cell.awaitLeader(LocalCluster.MAIN_DATABASE);
            IbidProcess follower = cell.servers().get(1 - cell.servers().indexOf(leader));
            List<CellPeer> tills = new ArrayList<>();
            for (int i = 0; i < SHOPS; i++) {
                CellPeer till = rig.till("s" + i, follower.url());
                till.await(photo);
                till.sell("s" + i, 0, ORDERS);
                till.awaitDelivery();
                tills.add(till);
            }
            List<SyncTotals> before = tills.stream().map(CellPeer::totals).toList();
            long sentByCentre = centre.totals().sentDocuments();

            leader.kill();
            centre.run("UPDATE menu SET price = 2 WHERE _id = 0");
            for (int i = 0; i < SHOPS; i++) {
                tills.get(i).sell("s" + i, ORDERS, 1);
            }

            for (int i = 0; i < SHOPS; i++) {
                CellPeer till = tills.get(i);
                till.awaitCount("menu WHERE price = 2", 1);
                till.awaitDelivery();
                assertThat(till.totals().receivedDocuments() - before.get(i).receivedDocuments())
                        .isEqualTo(1);
            }
            // The centre may have sent the price to the dead leader too, and may return the cell's report about itself.
            assertThat(centre.totals().sentDocuments() - sentByCentre).isBetween(1L, 3L);
            assertThat(cell.retry(server -> server.execute("SELECT _id FROM orders"))
                            .items())
                    .hasSize(SHOPS * (ORDERS + 1));
            assertThat(CellRig.doctor(follower.url()))
                    .contains(ServerAddress.parse(centre.url()) + ": Connected", "It keeps: orders")
                    .endsWith("exit 0");

            cell.retry(server -> server.execute("UPDATE menu SET price = 3 WHERE _id = 0"));
            centre.awaitCount("menu WHERE price = 3", 1);
            assertThat(centre.select("orders")).isEmpty();
            centre.close();
            rig.till("new", follower.url()).await(photo);
        }
    }
}
