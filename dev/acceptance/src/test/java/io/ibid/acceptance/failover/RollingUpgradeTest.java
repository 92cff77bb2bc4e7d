package io.ibid.acceptance.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.processes.Child;
import io.ibid.acceptance.releases.ReleasedBuild;
import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.runtime.version.Release;
import io.ibid.testbed.ClusterView;
import io.ibid.testbed.Fields;
import io.ibid.testbed.IbidProcess;
import io.ibid.testbed.LocalCluster;
import io.ibid.testbed.LocalKafka;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades a cluster of release 0.2.0 under all {@link Workloads}, one server after the other. */
@Tag("long")
class RollingUpgradeTest {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    void a_rolling_upgrade_loses_nothing_and_both_releases_follow_each_other() throws Exception {
        String released = ReleasedBuild.V0_2_0.classPath(folder);
        System.out.println("logging to " + folder);
        LocalKafka kafka = LocalKafka.start(folder.resolve("kafka"), 1);
        try (LocalCluster cluster =
                new LocalCluster(folder, kafka.bootstrap(), Child.API_KEY, LocalCluster.SMALL_JVM)) {
            String patient = Workloads.patientStart(folder);
            for (int i = 0; i < 3; i++) {
                IbidProcess server = cluster.addServer("--checkpoint-interval=5", patient);
                server.useBuild(released);
                server.launch();
            }
            List<IbidProcess> servers = cluster.servers();
            servers.forEach(IbidProcess::awaitReady);
            IbidProcess device = cluster.startOutsider(
                    "device", "peer", "--connect=" + servers.getFirst().url(), "--subscribe=SELECT * FROM counters");
            try (Workloads workloads = new Workloads(cluster, kafka.bootstrap(), device)) {
                settle(cluster, workloads, 0);
                upgrade(servers.get(0));
                settle(cluster, workloads, 1);
                upgrade(servers.get(1));
                settle(cluster, workloads, 2);
                letReleasedServerTakeOver(cluster, workloads, servers.get(2));
                upgrade(servers.get(2));
                settle(cluster, workloads, 3);
                workloads.check();
                System.out.println(workloads);
            }
        } finally {
            kafka.kill();
            kafka.close();
        }
    }

    @Test
    void a_full_text_index_is_created_only_without_older_servers_which_still_follow_it() throws Exception {
        String create = "CREATE FULLTEXT INDEX by_words ON products (name)";
        String released = ReleasedBuild.V0_3_0.classPath(folder);
        LocalKafka kafka = LocalKafka.start(folder.resolve("kafka"), 1);
        try (LocalCluster cluster =
                new LocalCluster(folder, kafka.bootstrap(), Child.API_KEY, LocalCluster.SMALL_JVM)) {
            IbidProcess current = cluster.startServers(1).getFirst();
            cluster.retry(server -> server.execute("INSERT INTO products DOCUMENTS ({'name': 'green tea'})"));
            IbidProcess older = cluster.addServer();
            older.useBuild(released);
            older.start();
            cluster.awaitHealthy();
            assertThat(current.execute(create).toString()).contains("upgrade every server first");

            older.stop();
            cluster.await("the index", () -> current.execute(create).status(), status -> status == 200);
            older.start();
            cluster.awaitEqualHashes();

            cluster.retry(server -> server.execute("DROP INDEX IF EXISTS by_words ON products"));
            cluster.awaitEqualHashes();
            current.stop();
            assertThat(cluster.retry(server -> server.execute("SELECT name FROM products"))
                            .toString())
                    .contains("green tea");
        } finally {
            kafka.kill();
            kafka.close();
        }
    }

    @Test
    void a_full_text_index_is_rebuilt_once_no_server_of_0_4_0_may_lead() throws Exception {
        String released = ReleasedBuild.V0_4_0.classPath(folder);
        String search = "SELECT name FROM products WHERE MATCH(name, 'tshirt OR tea')";
        LocalKafka kafka = LocalKafka.start(folder.resolve("kafka"), 1);
        try (LocalCluster cluster =
                new LocalCluster(folder, kafka.bootstrap(), Child.API_KEY, LocalCluster.SMALL_JVM)) {
            IbidProcess older = cluster.addServer();
            older.useBuild(released);
            older.start();
            execute(cluster, "INSERT INTO products DOCUMENTS ({'name': 'T-Shirt'})");
            execute(cluster, "CREATE FULLTEXT INDEX IF NOT EXISTS by_words ON products (name)");
            IbidProcess current = cluster.addServer();
            current.start();
            cluster.awaitHealthy();
            IbidProcess last = cluster.addServer();
            last.useBuild(released);
            last.start();
            cluster.awaitHealthy();

            // Only the current release finds the shirt, which shows who leads.
            for (int turn = 0; !execute(cluster, search).contains("T-Shirt"); turn++) {
                assertThat(turn).as("restarts until the current release leads").isLessThan(6);
                IbidProcess restarted = turn % 2 == 0 ? older : last;
                restarted.stop();
                restarted.start();
                cluster.awaitHealthy();
            }
            execute(cluster, "INSERT INTO products DOCUMENTS ({'name': 'green tea'})");
            assertThat(execute(cluster, "SELECT state FROM system:indexes")).contains("building");

            current.stop();
            awaitIndex(cluster, search);
            assertThat(execute(cluster, search)).contains("green tea").doesNotContain("T-Shirt");

            current.start();
            older.stop();
            last.stop();
            awaitIndex(cluster, search);
            assertThat(execute(cluster, search)).contains("green tea", "T-Shirt");
        } finally {
            kafka.kill();
            kafka.close();
        }
    }

    private static String execute(LocalCluster cluster, String statement) {
        return cluster.retry(server -> server.execute(statement)).toString();
    }

    private static void awaitIndex(LocalCluster cluster, String search) {
        cluster.await("the index", () -> execute(cluster, "EXPLAIN " + search), plan -> plan.contains("searchScan"));
    }

    private static void upgrade(IbidProcess server) {
        server.stop();
        server.useBuild(System.getProperty("java.class.path"));
        server.start();
    }

    /**
     * The released server must read every log, checkpoint and control record that the new ones write, and then lead on
     * top of them.
     */
    private static void letReleasedServerTakeOver(LocalCluster cluster, Workloads workloads, IbidProcess released) {
        released.stop();
        FileTree.delete(released.data());
        cluster.create("/api/v5/databases", "{\"id\": \"later\"}");
        workloads.awaitIncrements(20);
        released.start();
        cluster.awaitHealthy();

        List<IbidProcess> upgraded = cluster.servers().subList(0, 2);
        upgraded.forEach(IbidProcess::stop);
        workloads.awaitIncrements(20);
        cluster.timeToWrite("later");
        upgraded.forEach(IbidProcess::launch);
        upgraded.forEach(IbidProcess::awaitReady);
        settle(cluster, workloads, 2);
    }

    private static void settle(LocalCluster cluster, Workloads workloads, long upgraded) {
        ClusterView view = cluster.awaitHealthy();
        assertThat(Fields.structs(view.json(), "servers").stream()
                        .filter(server -> Fields.text(server, "version").equals(Release.VERSION))
                        .count())
                .isEqualTo(upgraded);
        workloads.awaitIncrements(40);
        System.out.println(Instant.now() + " " + upgraded + " servers are upgraded");
    }
}
