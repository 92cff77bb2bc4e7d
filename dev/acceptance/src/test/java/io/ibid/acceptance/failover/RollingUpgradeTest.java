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

/** Upgrades a cluster of release 0.6.0 under all {@link Workloads}, one server after the other. */
@Tag("long")
class RollingUpgradeTest {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    void a_rolling_upgrade_loses_nothing() throws Exception {
        String released = ReleasedBuild.V0_6_0.classPath();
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
