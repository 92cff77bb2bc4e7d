package io.ibid.peer.transport.tls;

import static io.ibid.peer.transport.tls.TappedLink.KEY;
import static io.ibid.peer.transport.tls.TappedLink.LAN;
import static io.ibid.peer.transport.tls.TappedLink.RADIO;
import static io.ibid.peer.transport.tls.TappedLink.newServer;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.env.ConnectionFailure.Kind;
import io.ibid.peer.transport.tls.TappedLink.Device;
import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.List;
import javax.crypto.SecretKey;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The dialers to which a listener shows its certificate. */
@Tag("slow")
class StrangerTest {
    private final Authorities server = newServer();
    private final List<PublicKey> shown = new ArrayList<>();

    StrangerTest() throws GeneralSecurityException {}

    /**
     * Dials without responding to a challenge, and trusts any certificate.
     */
    private void dialPlainly(Device listener, String versions, String... protocols) throws Exception {
        TappedLink.Side client = plain -> {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    new KeyManager[] {new HandshakeKey(() -> null)},
                    new TrustManager[] {new PeerTrust(any -> shown.add(any.getPublicKey()))},
                    null);
            SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(plain, "peer", 1, false);
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setProtocols(versions.split(" "));
            parameters.setApplicationProtocols(protocols);
            socket.setSSLParameters(parameters);
            socket.startHandshake();
            return null;
        };
        assertThat(TappedLink.between(client, listener.side(false, LAN))
                        .listener()
                        .proof())
                .isNull();
    }

    private Device withoutSecret() {
        Device device = new Device(null).logIn(server);
        PeerCredential login = device.identity.credential();
        return device.use(new PeerCredential(login.certificate(), login.grant(), login.authority()));
    }

    @Test
    void a_plain_client_sees_no_certificate() throws Exception {
        dialPlainly(new Device(KEY), "TLSv1.3 TLSv1.2");
        dialPlainly(new Device(KEY), "TLSv1.3", "h2");
        dialPlainly(new Device(KEY), "TLSv1.3", Challenge.PROTOCOL);
        dialPlainly(new Device(null).logIn(server), "TLSv1.3");
        assertThat(shown).isEmpty();
    }

    @Test
    void a_listener_admits_only_peers_that_prove_a_real_secret() throws Exception {
        Device listener = new Device(KEY).logIn(server);

        dialPlainly(listener, "TLSv1.3");
        dialPlainly(listener, "TLSv1.3", Handshake.BY_LOGIN);
        assertThat(shown).isEmpty();
        assertThat(withoutSecret().dial(listener, LAN).isLinked()).isFalse();
        assertThat(new Device(KEY).dial(listener, LAN).isLinked()).isTrue();
        assertThat(new Device(null).logIn(server).dial(listener, LAN).isLinked())
                .isTrue();
    }

    @Test
    void both_sides_name_the_cause_of_a_rejected_credential() throws Exception {
        for (Carrier carrier : List.of(LAN, RADIO)) {
            assertRejected(
                    new Device(SharedKey.parse(SharedKey.generatePem())).dial(new Device(KEY), carrier),
                    Kind.OTHER_KEY);
            assertRejected(
                    new Device(null).logIn(newServer()).dial(new Device(null).logIn(server), carrier),
                    Kind.OTHER_AUTHORITY);
        }
    }

    private static void assertRejected(TappedLink link, Kind kind) {
        assertThat(List.of(link.dialler().failure(), link.listener().failure())).containsOnly(kind);
        assertThat(link.listener().sent().size()).isEqualTo(22 + 7);
    }

    @Test
    void a_login_without_a_secret_links_only_with_its_like() throws Exception {
        Device recent = new Device(null).logIn(server);

        for (Carrier carrier : List.of(LAN, RADIO)) {
            assertThat(withoutSecret().dial(withoutSecret(), carrier).isLinked())
                    .isTrue();
            assertRejected(withoutSecret().dial(recent, carrier), Kind.OTHER_AUTHORITY);
            assertRejected(recent.dial(withoutSecret(), carrier), Kind.OTHER_AUTHORITY);
        }
    }

    @Test
    void a_response_depends_on_the_nonce_and_on_the_client_hello() throws Exception {
        List<SecretKey> secret = List.of(DiscoverySecrets.of(KEY.discoverySecret()));
        Challenge first = Challenge.create(Challenge.Secret.OF_SHARED_KEY, new byte[] {1});
        Challenge otherNonce = Challenge.create(Challenge.Secret.OF_SHARED_KEY, new byte[] {1});
        Challenge otherHello = Challenge.read(new ByteArrayInputStream(first.encode()), new byte[] {2});
        assertThat(List.of(first, otherNonce, otherHello))
                .map(challenge -> ByteBuffer.wrap(challenge.response(secret), ClientHello.RECORD_HEADER_BYTES, 16))
                .doesNotHaveDuplicates();
    }
}
