package io.ibid.peer.discovery.mdns;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import io.ibid.testkit.VirtualNetwork;
import io.ibid.testkit.VirtualNetwork.Host;
import io.ibid.testkit.Wait;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Runs the sockets of mDNS on a virtual host with several interfaces, IPv4 and IPv6. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
final class MdnsLinuxTest {
    private VirtualNetwork network;
    private Host host;

    @BeforeEach
    void createHost() throws Exception {
        network = new VirtualNetwork();
        host = network.host();
        host.connect("eth0", "shop", "10.9.0.2/24", "fd00::2/64 nodad");
        host.connect("docker0", "containers", "10.8.0.1/24", "fd01::1/64 nodad");
        awaitCarriers(host);
    }

    @AfterEach
    void close() {
        if (network != null) {
            network.close();
        }
    }

    /** Linux reports a new link's carrier up to a second late. */
    private static void awaitCarriers(Host host) throws Exception {
        String ip = Programs.require("ip").toString();
        Wait.until(() ->
                host.run(ip, "-brief", "link", "show", "type", "veth").lines().allMatch(line -> line.contains(" UP ")));
    }

    private static String[] step(String name) {
        String java = Command.JDK.resolve("bin/java").toString();
        String classPath = System.getProperty("java.class.path");
        return new String[] {java, "-XX:TieredStopAtLevel=1", "-cp", classPath, MdnsHost.class.getName(), name};
    }

    @Test
    void every_multicast_packet_reaches_the_socket_of_its_interface() throws Exception {
        Host neighbour = network.host();
        neighbour.connect("eth0", "shop", "10.9.0.3/24", "fd00::3/64 nodad");
        awaitCarriers(neighbour);
        Process receiver = host.start(List.of(step("receive")));
        assertThat(receiver.inputReader().lines().anyMatch("ready"::equals))
                .as("the sockets are open")
                .isTrue();
        neighbour.run(step("send"));

        String output = receiver.inputReader().lines().collect(joining("\n"));
        assertThat(receiver.waitFor()).as(output).isZero();
    }

    @Test
    void the_responder_of_the_system_gets_every_unicast_packet() throws Exception {
        host.run(step("share"));
    }

    @Test
    void the_port_opens_beside_a_program_that_shares_it_only_by_so_reuseport() throws Exception {
        host.run(step("reuse-port"));
    }

    @Test
    void the_limit_omits_the_least_useful_interfaces() throws Exception {
        host.connect("spare", "annex", "fe80::2/64");
        host.connect("wlan0", "annex", "fd02::2/64");
        for (int i = 1; i <= 30; i++) {
            host.connect("net" + i, "containers", "10.7." + i + ".1/24");
        }
        awaitCarriers(host);

        assertThat(host.run(step("scan"))).contains("omitted [net30, spare, docker0]");
    }
}
