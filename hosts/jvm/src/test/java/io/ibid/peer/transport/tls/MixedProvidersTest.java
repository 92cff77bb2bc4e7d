package io.ibid.peer.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Permissions;
import io.ibid.core.env.PeerKey;
import io.ibid.peer.transport.MockIdentityService;
import io.ibid.peer.transport.OnConscrypt;
import io.ibid.peer.transport.TestKeys;
import io.ibid.testkit.Wait;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * One peer has Conscrypt's TLS and the other the JDK's. A handshake keeps the provider that was first when it began.
 */
@Tag("slow")
class MixedProvidersTest {
    private static final SharedKey KEY = SharedKey.parse(SharedKey.generatePem());

    private final CertificateAuthority authority;

    MixedProvidersTest() throws GeneralSecurityException {
        authority = CertificateAuthority.parse(
                new String(CertificateAuthority.generate("shop"), StandardCharsets.US_ASCII), "shop");
    }

    @AfterEach
    void restoreProviders() {
        OnConscrypt.remove();
    }

    private static void useConscrypt(boolean isUsed) throws GeneralSecurityException {
        OnConscrypt.remove();
        if (isUsed) {
            OnConscrypt.install();
        }
    }

    private Tls.Secured secure(Socket socket, boolean isDialler, String credentials) throws Exception {
        KeyPair device = TestKeys.device();
        PeerKey peer = PeerKey.of(TestKeys.point(device));
        Identity identity = credentials.equals("key")
                ? Identity.ANONYMOUS
                : new Identity(
                        Identity.Mode.CERTIFIED,
                        authority.issue(peer, MockIdentityService.grant(Permissions.ALL, 0)),
                        true);
        return new Tls(device, credentials.equals("login") ? null : KEY).secure(socket, isDialler, identity);
    }

    @ParameterizedTest
    @CsvSource({
        "key, key, BySharedKey",
        "key, both, BySharedKey",
        "both, key, BySharedKey",
        "both, both, BySharedKey",
        "login, login, ByCertificate",
        "login, both, ByCertificate",
        "both, login, ByCertificate"
    })
    void a_link_uses_the_credential_that_both_peers_have(String dialler, String listener, String proof)
            throws Exception {
        for (boolean diallerHasConscrypt : new boolean[] {true, false}) {
            try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                    Socket near = new Socket(port.getInetAddress(), port.getLocalPort());
                    Socket far = port.accept()) {
                useConscrypt(diallerHasConscrypt);
                FutureTask<Tls.Secured> dialling = new FutureTask<>(() -> secure(near, true, dialler));
                new Thread(dialling).start();
                Wait.until(() -> far.getInputStream().available() > 0);
                useConscrypt(!diallerHasConscrypt);
                Tls.Secured accepted = secure(far, false, listener);
                Tls.Secured dialled = dialling.get();

                assertThat(accepted.proof().getClass()).hasToString("class " + Proof.class.getName() + "$" + proof);
                assertThat(dialled.proof()).hasSameClassAs(accepted.proof());
                accepted.socket().getOutputStream().write(8);
                dialled.socket().getOutputStream().write(7);
                dialled.socket().shutdownOutput();
                assertThat(accepted.socket().getInputStream().readAllBytes()).containsExactly(7);
                assertThat(dialled.socket().getInputStream().read()).isEqualTo(8);
            }
        }
    }
}
