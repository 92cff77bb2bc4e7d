package io.ibid.acceptance.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testbed.KafkaJars;
import io.ibid.testbed.LocalCluster;
import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import io.ibid.testkit.VirtualNetwork;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Gives each of three servers a network namespace, and runs {@link Partitions} with the brokers in a fourth. */
@Tag("long")
class PartitionTest {

    @Test
    void the_cluster_stays_linearizable_under_partitions(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
            throws Exception {
        String nft = Programs.require("nft").toString();
        try (VirtualNetwork network = new VirtualNetwork()) {
            VirtualNetwork.Host brokers = network.host();
            brokers.connect("eth0", "cluster", Partitions.BROKERS + "/24");
            List<String> command =
                    new ArrayList<>(List.of(Command.JDK.resolve("bin/java").toString(), "-ea"));
            command.addAll(LocalCluster.SMALL_JVM);
            command.addAll(List.of("-cp", System.getProperty("java.class.path"), Partitions.class.getName()));
            command.addAll(List.of(folder.toString(), nft));
            for (String address : Partitions.SERVERS) {
                VirtualNetwork.Host server = network.host();
                server.connect("eth0", "cluster", address + "/24");
                command.add(String.join("\n", server.command(List.of())));
            }
            KafkaJars.find(); // may download them, which no namespace can

            Path log = folder.resolve("partitions.log");
            System.out.println("logging to " + log);
            Process run = Command.of(brokers.command(command)).outputTo(log).start();
            try {
                int code = run.waitFor();
                String events = Files.readString(log);
                System.out.print(events);
                assertThat(code).as("%s", events).isZero();
            } finally {
                run.destroyForcibly();
            }
        }
    }
}
