package io.ibid.acceptance.postgres;

import io.ibid.acceptance.mesh.Fixture;
import io.ibid.testbed.IbidProcess;
import io.ibid.testbed.LocalCluster;
import io.ibid.testbed.LocalKafka;
import io.ibid.testbed.LocalPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Processes are killed during the {@link Trade}. A failed test leaves the logs of the servers in its folder. */
@Tag("long")
class PostgresChaosTest {
    private static final int ROUNDS = Integer.getInteger("ibid.rounds", 4);
    private static final int WRITES_PER_OUTAGE = 60;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    void every_write_counts_once_through_outages_of_each_part() throws Exception {
        try (LocalPostgres postgres = Shop.startPostgres();
                LocalCluster processes = new LocalCluster(folder, "", Fixture.KEY, LocalCluster.SMALL_JVM)) {
            IbidProcess server = processes.startOutsider("server", "serve", "--peer=127.0.0.1:0", Shop.GUEST_TOKEN);
            try (Shop shop = new Shop(postgres, List.of(server.url()));
                    Trade trade = new Trade(shop, folder)) {
                for (int round = 0; round < ROUNDS; round++) {
                    outage(trade, server::kill, server::start);
                    outage(trade, shop.link::cut, shop.link::reconnect);
                    outage(trade, postgres::kill, postgres::start);
                }
                trade.runUntilConnected();
                trade.verify();
            }
        }
    }

    @Test
    void every_write_counts_once_through_failures_of_the_leader() throws Exception {
        Path patience = Files.writeString(folder.resolve("kafka.properties"), "default.api.timeout.ms=120000\n");
        try (LocalPostgres postgres = Shop.startPostgres();
                LocalKafka kafka = LocalKafka.start(folder.resolve("kafka"), 1);
                LocalCluster cluster =
                        new LocalCluster(folder, kafka.bootstrap(), Fixture.KEY, LocalCluster.SMALL_JVM)) {
            List<String> urls = cluster.startServers(2, "--kafka-config=" + patience, Shop.GUEST_TOKEN).stream()
                    .map(IbidProcess::url)
                    .toList();
            cluster.awaitHealthy();
            try (Shop shop = new Shop(postgres, urls);
                    Trade trade = new Trade(shop, folder)) {
                trade.runUntilConnected();
                IbidProcess killed = cluster.awaitLeader(LocalCluster.MAIN_DATABASE);
                killed.kill();
                trade.runUntilConnected();
                killed.start();
                cluster.awaitHealthy();

                // A paused leader keeps its connections to PostgreSQL, with the slot and perhaps with locks.
                trade.runUntilConnected();
                IbidProcess paused = cluster.awaitLeader(LocalCluster.MAIN_DATABASE);
                paused.pause();
                trade.runUntilConnected();
                paused.resume();
                cluster.awaitHealthy();

                trade.runUntilConnected();
                trade.verify();
                cluster.awaitEqualHashes();
            }
        }
    }

    private static void outage(Trade trade, Runnable begin, Runnable end) throws Exception {
        trade.runUntilConnected();
        begin.run();
        trade.run(WRITES_PER_OUTAGE);
        end.run();
    }
}
