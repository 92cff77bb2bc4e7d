package io.ibid.peer.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.PeerKey;
import io.ibid.core.route.TunnelSecurity;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.interfaces.ECPublicKey;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server that has rotated its CA, and whose peer key an earlier backup holds. Each test lets either side dial. */
@Tag("slow")
class LinkKeyTest {
    private static final Identity.Mode MODE = Identity.Mode.CERTIFIED;

    private final KeyPair serverKeys = CertificateAuthority.newKeyPair();
    private final KeyPair deviceKeys = CertificateAuthority.newKeyPair();
    private final Authorities before = Authorities.of(CertificateAuthority.parse(
            new String(CertificateAuthority.generate("shop"), StandardCharsets.US_ASCII), "shop"));
    private final Authorities during = before.rotated(Instant.EPOCH);
    private final Authorities after = during.retired();

    LinkKeyTest() throws GeneralSecurityException {}

    private interface DeviceSide<T> {
        T secure(Socket socket) throws Exception;
    }

    private static PeerKey name(KeyPair keys) {
        return PeerKey.of(PublicPoint.of((ECPublicKey) keys.getPublic()));
    }

    private Identity server(Authorities authorities) {
        return authorities.serverIdentity(name(serverKeys), MODE);
    }

    private Identity login(Authorities authorities) {
        return new Identity(MODE, authorities.issue(name(deviceKeys), Grant.UNRESTRICTED), true);
    }

    private <T> T link(Identity server, boolean serverDials, DeviceSide<T> device) throws Exception {
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket near = new Socket(port.getInetAddress(), port.getLocalPort())) {
            new Thread(new FutureTask<>(() -> {
                        try (Socket far = port.accept()) {
                            return new Tls(serverKeys, null)
                                    .secure(far, serverDials, server)
                                    .socket()
                                    .getInputStream()
                                    .read();
                        }
                    }))
                    .start();
            return device.secure(near);
        }
    }

    private Grant grantOnLink(Identity server, Identity device, boolean serverDials) throws Exception {
        return link(server, serverDials, socket -> new Tls(deviceKeys, null).secure(socket, !serverDials, device))
                .proof()
                .authenticate(name(serverKeys).bytes(), false, Grant.SERVER.encode());
    }

    private PeerKey nameInTunnel(Identity server, Identity device, boolean serverDials) {
        TunnelTls tls = new TunnelTls(deviceKeys, "device", null, () -> device);
        return nameInTunnel(server, serverDials ? tls.accept(true) : tls.connect(name(serverKeys)), serverDials);
    }

    private PeerKey nameInTunnel(Identity server, TunnelSecurity.Session device, boolean serverDials) {
        TunnelTls tls = new TunnelTls(serverKeys, "server", null, () -> server);
        TunnelSecurity.Session remote = serverDials ? tls.connect(name(deviceKeys)) : tls.accept(true);
        byte[] flight = {};
        for (int i = 0; i < 4; i++) {
            flight = (serverDials == (i % 2 == 0) ? remote : device)
                    .process(flight, new byte[0])
                    .ciphertext();
        }
        return device.remoteKey();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void devices_know_the_server_by_its_peer_key_throughout_a_rotation(boolean serverDials) throws Exception {
        for (List<Authorities> pair :
                List.of(List.of(during, before), List.of(during, after), List.of(after, during))) {
            Identity server = server(pair.get(0));
            Identity device = login(pair.get(1));
            assertThat(grantOnLink(server, device, serverDials).isServer()).isTrue();
            assertThat(nameInTunnel(server, device, serverDials)).isEqualTo(name(serverKeys));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_peer_key_and_a_copy_of_its_new_certificate_do_not_pass_for_the_server(boolean serverDials) {
        for (Authorities copiedFrom : List.of(during, after)) {
            Identity impostor = new Identity(MODE, server(copiedFrom).credential(), true);
            assertThatThrownBy(() -> grantOnLink(impostor, login(after), serverDials))
                    .hasMessageContaining("poses as the server");
            assertThatThrownBy(() -> nameInTunnel(impostor, login(after), serverDials))
                    .hasStackTraceContaining("poses as the server");
        }
    }
}
