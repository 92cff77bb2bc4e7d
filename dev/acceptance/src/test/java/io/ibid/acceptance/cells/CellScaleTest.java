package io.ibid.acceptance.cells;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.sync.status.SyncTotals;
import io.ibid.core.value.Value;
import io.ibid.runtime.statement.ExecuteOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Shows by counted work that cells divide a chain's load, and leave none of it to the centre. Each till is one shop. */
@Tag("long")
class CellScaleTest {
    private static final int SHOPS = 64;
    private static final int ORDERS = 200;
    private static final int ORDERS_PER_COMMIT = 50;

    @TempDir
    private Path folder;

    private record ServerWork(long readRecords, long storedOrders, long receivedDocuments, long receivedBytes) {
        static ServerWork of(CellPeer server) {
            SyncTotals totals = server.totals();
            return new ServerWork(
                    totals.readRecords(),
                    server.select("orders").size(),
                    totals.receivedDocuments(),
                    totals.receivedBytes());
        }
    }

    /** Tills that are spread evenly over the cells. */
    private record CellChain(CellPeer centre, List<CellPeer> cells, List<CellPeer> tills) {
        static CellChain start(CellRig rig, int cellCount, int shops) throws IOException {
            CellChain chain = new CellChain(rig.centre(), new ArrayList<>(), new ArrayList<>());
            chain.centre.run("INSERT INTO menu DOCUMENTS ({'_id': 'soup', 'price': 0}), ({'_id': 'tea', 'price': 0})");
            for (int i = 0; i < cellCount; i++) {
                chain.cells.add(rig.cell("cell" + i));
                chain.cells.getLast().awaitCount("menu", 2);
            }
            for (int i = 0; i < shops; i++) {
                chain.tills.add(rig.till("s" + i, chain.cells.get(i % cellCount).url()));
                chain.tills.getLast().awaitCount("menu", 2);
            }
            return chain;
        }

        void sell(int first, int count) {
            for (int number = first; number < first + count; number += ORDERS_PER_COMMIT) {
                for (int i = 0; i < tills.size(); i++) {
                    tills.get(i).sell("s" + i, number, ORDERS_PER_COMMIT);
                }
            }
        }

        void awaitDelivery() {
            tills.forEach(CellPeer::awaitDelivery);
            cells.forEach(CellPeer::awaitDelivery);
        }

        void setPrices(int price) {
            centre.database.transaction(transaction -> {
                for (String dish : List.of("soup", "tea")) {
                    String update = "UPDATE menu SET price = %d WHERE _id = '%s'".formatted(price, dish);
                    transaction
                            .execute(update, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)
                            .close();
                }
                return price;
            });
        }
    }

    @Test
    void the_cells_divide_the_work_among_themselves() throws IOException {
        ServerWork single = null;
        for (int count : List.of(1, 2, 4)) {
            try (CellRig rig = new CellRig(folder.resolve("cells" + count))) {
                CellChain chain = CellChain.start(rig, count, SHOPS);
                chain.sell(0, ORDERS);
                chain.awaitDelivery();

                List<ServerWork> cells =
                        chain.cells.stream().map(ServerWork::of).toList();
                System.out.println(cells + ", centre: " + ServerWork.of(chain.centre));
                single = count == 1 ? cells.getFirst() : single;
                double share = 1.2 / count;
                for (ServerWork cell : cells) {
                    assertThat(cell.storedOrders).isEqualTo(SHOPS * ORDERS / count);
                    assertThat(cell.readRecords).isBetween(1L, (long) (share * single.readRecords));
                    assertThat(cell.receivedDocuments).isBetween(1L, (long) (share * single.receivedDocuments));
                    assertThat(cell.receivedBytes).isBetween(1L, (long) (share * single.receivedBytes));
                }
                if (count == 4) {
                    twiceTheOrdersCostTheCentreNothing(chain);
                    aTransactionOfTheCentreAppearsWhole(chain);
                }
            }
        }
    }

    private static void twiceTheOrdersCostTheCentreNothing(CellChain chain) {
        ServerWork before = ServerWork.of(chain.centre);
        chain.sell(ORDERS, ORDERS);
        chain.awaitDelivery();
        ServerWork after = ServerWork.of(chain.centre);
        System.out.println("centre: " + after);
        assertThat(after.storedOrders).isZero();
        assertThat(after.readRecords).isEqualTo(before.readRecords);
        assertThat(after.receivedDocuments).isEqualTo(before.receivedDocuments);
        assertThat(after.receivedBytes - before.receivedBytes)
                .as("only keepalives and progress")
                .isLessThan(SHOPS * ORDERS / 4);
    }

    private static void aTransactionOfTheCentreAppearsWhole(CellChain chain) {
        Set<Integer> distinctPrices = ConcurrentHashMap.newKeySet();
        for (CellPeer till : chain.tills) {
            till.database.observe(
                    "SELECT DISTINCT price FROM menu",
                    Value.Struct.EMPTY,
                    ExecuteOptions.FLEXIBLE,
                    result -> distinctPrices.add(result.rest().size()));
        }
        for (int price = 1; price <= 5; price++) {
            chain.setPrices(price);
            for (CellPeer till : chain.tills) {
                till.awaitCount("menu WHERE price = " + price, 2);
            }
        }
        assertThat(distinctPrices).containsExactly(1);
    }

    /** The tills return one after another, so each is behind all orders of the earlier ones, and timing changes little. */
    @ParameterizedTest
    @ValueSource(ints = {16, SHOPS})
    void a_cell_that_returns_reads_at_most_five_times_what_its_tills_deliver(int shops) throws IOException {
        try (CellRig rig = new CellRig(folder)) {
            CellChain chain = CellChain.start(rig, 1, shops);
            chain.cells.removeFirst().close();
            chain.tills.forEach(till -> till.database.sync().stop());
            chain.sell(0, ORDERS);

            chain.cells.add(rig.cell("cell0"));
            for (CellPeer till : chain.tills) {
                till.database
                        .sync()
                        .start(List.of(), List.of(chain.cells.getFirst().url()));
                till.awaitDelivery();
            }

            ServerWork cell = workOnceCaughtUp(chain);
            assertThat(cell.storedOrders).isEqualTo((long) shops * ORDERS);
            assertThat(cell.readRecords).isLessThanOrEqualTo(5 * cell.storedOrders);
        }
    }

    /** A lookup also reads a shop's earlier orders, which do not count as delivered. */
    @ParameterizedTest
    @ValueSource(ints = {16, SHOPS})
    void a_cell_that_returns_to_a_crowd_with_history_keeps_that_bound(int shops) throws IOException {
        try (CellRig rig = new CellRig(folder)) {
            CellChain chain = CellChain.start(rig, 1, shops);
            chain.sell(0, ORDERS);
            chain.awaitDelivery();
            chain.cells.removeFirst().close();
            chain.sell(ORDERS, ORDERS);

            chain.cells.add(rig.cell("cell0"));

            ServerWork cell = workOnceCaughtUp(chain);
            assertThat(cell.storedOrders).isEqualTo(2L * shops * ORDERS);
            assertThat(cell.readRecords).isLessThanOrEqualTo(5L * shops * ORDERS);
        }
    }

    private static ServerWork workOnceCaughtUp(CellChain chain) {
        chain.awaitDelivery();
        chain.setPrices(1);
        chain.tills.forEach(till -> till.awaitCount("menu WHERE price = 1", 2));
        ServerWork cell = ServerWork.of(chain.cells.getFirst());
        System.out.println(chain.tills.size() + " tills: " + cell);
        return cell;
    }

    @Test
    void the_link_to_the_centre_does_not_scan_the_orders_after_an_outage() throws IOException {
        try (CellRig rig = new CellRig(folder)) {
            CellChain chain = CellChain.start(rig, 1, 0);
            CellPeer cell = chain.cells.getFirst();
            cell.sell("a", 0, ORDERS);
            cell.awaitDelivery();
            chain.centre.close();
            for (int shop = 0; shop < SHOPS; shop++) {
                cell.sell("s" + shop, 0, ORDERS);
            }
            cell.run("UPDATE menu SET price = 1 WHERE true");

            rig.centre().awaitCount("menu WHERE price = 1", 2);
            assertThat(cell.totals().readRecords())
                    .as("only a sample, for the estimate of the backlog")
                    .isLessThan(SHOPS * ORDERS / 4);
        }
    }
}
