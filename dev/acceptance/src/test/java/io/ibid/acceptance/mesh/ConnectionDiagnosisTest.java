package io.ibid.acceptance.mesh;

import static io.ibid.acceptance.mesh.Fixture.CARS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.mesh.Fixture.Member;
import io.ibid.core.threshold.TransportThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.transport.stream.PeerAddress;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.runtime.diagnosis.Cause;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each way in which a connection fails is named on both of its sides, and no longer once it is fixed. */
@Tag("slow")
class ConnectionDiagnosisTest {
    private final Fixture fixture = new Fixture();

    @TempDir
    private Path folder;

    @AfterEach
    void close() throws Exception {
        fixture.close();
    }

    private Member peer(String name) {
        return fixture.peer(name).subscribe(CARS);
    }

    private Member peer(String name, SharedKey key) {
        return fixture.peer(name, options -> options.sharing(key)).subscribe(CARS);
    }

    @Test
    void sync_that_is_stopped_or_has_no_transport() {
        Member till = peer("till");
        till.awaitCauses(Cause.SYNC_STOPPED);
        till.database.sync().start(List.of(), List.of());
        till.awaitCauses(Cause.NO_TRANSPORT);
        till.database.sync().stop();
        till.start().awaitHealthy(0);
    }

    @Test
    void another_database() {
        Member till = peer("till").start();
        Member stranger = fixture.peer("stranger", options -> DatabaseOptions.peer(null, "other"))
                .subscribe(CARS)
                .start(till.address());
        assertThat(stranger.awaitCauses(Cause.OTHER_DATABASE).getFirst())
                .contains(till.address())
                .endsWith(", because the two belong to different databases.");
        assertThat(stranger.details().getFirst()).contains("\"demo\"", "\"other\"");
        assertThat(till.awaitCauses(Cause.OTHER_DATABASE).getFirst())
                .startsWith("A peer at 127.0.0.1 cannot connect to this peer");

        stranger.database.close();
        peer("kitchen").start(till.address()).awaitHealthy(1);
        till.awaitHealthy(1);
    }

    @Test
    void another_key() {
        SharedKey key = Fixture.newKey();
        Member till = peer("till", key).start();
        Member stranger = peer("stranger", Fixture.newKey()).start(till.address());
        stranger.awaitCauses(Cause.OTHER_KEY);
        till.awaitCauses(Cause.OTHER_KEY);

        stranger.database.close();
        peer("kitchen", key).start(till.address()).awaitHealthy(1);
        till.awaitHealthy(1);
    }

    @Test
    void a_key_on_one_side_only() {
        Member keyed = peer("keyed", Fixture.newKey()).start();
        peer("plain").start(keyed.address()).awaitCauses(Cause.OTHER_KEY);
        keyed.awaitCauses(Cause.OTHER_KEY);

        Member plain = peer("plain").start();
        peer("keyed", Fixture.newKey()).start(plain.address()).awaitCauses(Cause.OTHER_KEY);
        plain.awaitCauses(Cause.OTHER_KEY);
    }

    @Test
    void a_probe_of_the_port_is_no_finding() throws Exception {
        SharedKey key = Fixture.newKey();
        Member till = peer("till", key).start();
        peer("kitchen", key).start(till.address()).awaitHealthy(1);
        try (Socket probe = new Socket(
                InetAddress.getLoopbackAddress(),
                PeerAddress.parse(till.address()).port())) {
            probe.shutdownOutput();
            probe.getInputStream().readAllBytes();
        }
        assertThat(till.findings()).isEmpty();
    }

    @Test
    void a_peer_that_breaks_the_protocol() throws Exception {
        Member till = peer("till").start();
        try (Socket stranger = new Socket(
                InetAddress.getLoopbackAddress(),
                PeerAddress.parse(till.address()).port())) {
            // A frame of three bytes on the sync channel, with a message type that no version has.
            stranger.getOutputStream().write(new byte[] {0, 0, 0, 3, 0, 0x10, 0x7f});
            stranger.getInputStream().readAllBytes();
        }
        till.awaitCauses(Cause.INCOMPATIBLE_PEER);
    }

    @Test
    void a_port_that_refuses_until_a_peer_listens_there() throws Exception {
        String address = Fixture.closedPort();
        Member till = peer("till").start(address);
        assertThat(till.awaitCauses(Cause.PORT_BLOCKED).getFirst()).contains(address, "refused");
        peer("kitchen").database.sync().start(List.of(address), List.of());
        till.awaitHealthy(1);
    }

    /** An HTTP server does this while it waits for the end of a request line. */
    @Test
    @Tag("long")
    void a_silent_listener_is_diagnosed_as_a_wrong_address() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            peer("till").start("127.0.0.1:" + silent.getLocalPort()).awaitCauses(Cause.WRONG_ADDRESS);
        }
    }

    @Test
    void a_port_that_swallows_everything() throws Exception {
        try (Tuning.Scope scope = Tuning.production()
                        .with(TransportThreshold.TLS_HANDSHAKE_MS, 100)
                        .install();
                ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Member till = peer("till", Fixture.newKey()).start("127.0.0.1:" + silent.getLocalPort());
            assertThat(till.awaitCauses(Cause.PORT_BLOCKED).getFirst()).contains("no response");
        }
    }

    @Test
    void an_address_that_leads_to_the_peer_itself() throws Exception {
        List<String> own = List.of(Fixture.closedPort());
        Member till = peer("till");
        till.database.sync().start(own, own);
        assertThat(till.awaitCauses(Cause.WRONG_ADDRESS))
                .singleElement()
                .asString()
                .contains("its own address");
    }

    @Test
    void an_address_outside_the_machine_without_a_credential() {
        // The peer refuses to dial this documentation address, so nothing is sent.
        peer("till").start("192.0.2.1:4040").awaitCauses(Cause.NO_CREDENTIAL);
    }

    @Test
    void an_application_that_denies_the_connection() {
        Member till = peer("till");
        till.database.sync().askBeforeConnecting((peer, transport, metadata, answer) -> answer.accept(false));
        Member kitchen = peer("kitchen").start(till.start().address());
        till.awaitCauses(Cause.CONNECTION_DENIED);
        kitchen.awaitCauses(Cause.CONNECTION_FAILED);
        assertThat(kitchen.details().getFirst()).contains("its application denies it");

        till.database.sync().askBeforeConnecting(null);
        till.awaitHealthy(1);
        kitchen.awaitHealthy(1);
    }

    private static void list(Member peer, Member listed) {
        peer.execute("ALTER SYSTEM SET transports_discovered_peers = [{'address': 'tcp://" + listed.address()
                + "', 'type': 'candidate'}]");
    }

    @Test
    void a_listed_peer_in_another_sync_group() {
        Member till = peer("till").start();
        Member bar = peer("bar").start();
        bar.database.sync().setSyncGroup(7);
        list(bar, till);
        bar.awaitCauses(Cause.OTHER_SYNC_GROUP);
        till.awaitCauses(Cause.OTHER_SYNC_GROUP);

        bar.database.sync().setSyncGroup(0);
        bar.awaitHealthy(1);
        till.awaitHealthy(1);
    }

    @Test
    void a_listed_peer_at_capacity() {
        Member till = peer("till").start();
        till.execute("ALTER SYSTEM SET mesh_chooser_max_wlan_connections = 0");
        Member bar = peer("bar").start();
        list(bar, till);
        bar.awaitCauses(Cause.AT_CAPACITY);
        till.awaitCauses(Cause.AT_CAPACITY);

        till.execute("ALTER SYSTEM RESET mesh_chooser_max_wlan_connections");
        bar.awaitHealthy(1);
        till.awaitHealthy(1);
    }

    @Test
    void a_copied_folder() throws Exception {
        Path original = folder.resolve("original");
        Member till = fixture.peer("till", options -> DatabaseOptions.peer(original, "demo"))
                .subscribe(CARS)
                .start();
        Path copy = folder.resolve("copy");
        fixture.peer("copy", options -> DatabaseOptions.peer(copy, "demo"))
                .database
                .close();
        try (Stream<Path> files = Files.list(original.resolve("ditto_auth"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.copy(
                        file,
                        copy.resolve("ditto_auth").resolve(file.getFileName()),
                        StandardCopyOption.REPLACE_EXISTING);
            }
        }
        fixture.peer("copy", options -> DatabaseOptions.peer(copy, "demo"))
                .subscribe(CARS)
                .start(till.address())
                .awaitCauses(Cause.COPIED_DEVICE);
        till.awaitCauses(Cause.COPIED_DEVICE);
    }
}
