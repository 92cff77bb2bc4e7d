package io.ibid.peer.transport.tls;

import static io.ibid.peer.transport.tls.TappedLink.KEY;
import static io.ibid.peer.transport.tls.TappedLink.RADIO;
import static io.ibid.peer.transport.tls.TappedLink.newServer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.env.ConnectionFailure.Kind;
import io.ibid.core.threshold.TransportThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.peer.transport.MockIdentityService;
import io.ibid.peer.transport.OnConscrypt;
import io.ibid.peer.transport.stream.NetworkErrors;
import io.ibid.peer.transport.tls.TappedLink.Device;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The cost of a radio link's handshake, and the guarantees of a resumed session. */
@Tag("slow")
class RadioTlsTest {
    /** No handshake with certificates is this short. */
    private static final int RESUMED_BYTES_MAX = 1_000;

    private final Authorities server = newServer();
    private final Device dialler = new Device(null).logIn(server);
    private final Device listener = new Device(null).logIn(server);

    RadioTlsTest() throws GeneralSecurityException {}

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

    private static TappedLink dial(Device from, boolean fromHasConscrypt, Device to, boolean toHasConscrypt)
            throws Exception {
        useConscrypt(fromHasConscrypt);
        return TappedLink.between(from.side(true, RADIO), socket -> {
            Wait.until(() -> socket.getInputStream().available() > 0);
            useConscrypt(toHasConscrypt);
            return to.side(false, RADIO).run(socket);
        });
    }

    /**
     * The positions at which all these connections have the same byte, with that byte. Only the dialler could send a
     * ticket in clear.
     */
    private static Set<String> constantBytes(List<TappedLink> links) {
        List<byte[]> sent =
                links.stream().map(link -> link.dialler().sent().toByteArray()).toList();
        Set<String> constant = new HashSet<>();
        int helloBytes = ClientHello.RECORD_HEADER_BYTES
                + ByteBuffer.wrap(sent.getFirst()).getShort(3);
        for (int i = 0; i < helloBytes; i++) {
            int at = i;
            if (sent.stream().allMatch(bytes -> bytes[at] == sent.getFirst()[at])) {
                constant.add(at + ": " + sent.getFirst()[at]);
            }
        }
        return constant;
    }

    @Test
    void a_known_neighbour_resumes_and_repeats_only_what_all_devices_send() throws Exception {
        providers_keep_to_their_budget(false, false, true, RESUMED_BYTES_MAX);
    }

    /** As a listener, Conscrypt issues no tickets. */
    @ParameterizedTest
    @Tag("long")
    @CsvSource({
        "false, false, false, 1000",
        "true, false, false, 1000",
        "true, false, true, 1000",
        "false, true, false, 1700",
        "true, true, false, 1700",
        "true, true, true, 2500"
    })
    void providers_keep_to_their_budget(
            boolean diallerHasConscrypt, boolean listenerHasConscrypt, boolean isByLogin, int bytesMax)
            throws Exception {
        List<Set<String>> constants = new ArrayList<>();
        for (int pair = 0; pair < 2; pair++) {
            Authorities own = newServer();
            SharedKey key = SharedKey.parse(SharedKey.generatePem());
            Device from = isByLogin ? new Device(null).logIn(own) : new Device(key);
            Device to = isByLogin ? new Device(null).logIn(own) : new Device(key);
            int first =
                    dial(from, diallerHasConscrypt, to, listenerHasConscrypt).bytes();
            List<TappedLink> later = new ArrayList<>();
            for (int i = 0; i < 6; i++) {
                later.add(dial(from, diallerHasConscrypt, to, listenerHasConscrypt));
            }
            assertThat(first).isLessThan(2_800);
            assertThat(later).allSatisfy(link -> assertThat(link.bytes()).isLessThan(bytesMax));
            constants.add(constantBytes(later));
        }
        assertThat(constants.getFirst()).isEqualTo(constants.getLast());
    }

    @Test
    void a_resumed_session_proves_only_what_its_certificate_says() throws Exception {
        Grant expired = MockIdentityService.grant(Permissions.ALL, 0);
        dialler.use(server.issue(dialler.name, expired)).dial(listener, RADIO);
        TappedLink resumed = dialler.dial(listener, RADIO);
        assertThat(resumed.bytes()).isLessThan(RESUMED_BYTES_MAX);
        Proof proof = resumed.listener().proof();
        assertThatThrownBy(() -> proof.authenticate(dialler.name.bytes(), false, expired.encode()))
                .hasMessageContaining("expired at");
        assertThatThrownBy(() -> proof.authenticate(dialler.name.bytes(), false, Grant.UNRESTRICTED.encode()))
                .hasMessageContaining("permissions in HELLO");
        assertThatThrownBy(() -> proof.authenticate(listener.name.bytes(), false, expired.encode()))
                .hasMessageContaining("peer key in HELLO");
    }

    @Test
    void another_user_on_either_side_gets_a_full_handshake() throws Exception {
        Grant anna = MockIdentityService.grant(Permissions.ALL, System.currentTimeMillis());
        dialler.dial(listener, RADIO);
        for (Device changed : List.of(dialler, listener)) {
            changed.use(server.issue(changed.name, anna));
            assertThat(dialler.dial(listener, RADIO).bytes()).isGreaterThan(RESUMED_BYTES_MAX);
            TappedLink resumed = dialler.dial(listener, RADIO);
            assertThat(resumed.bytes()).isLessThan(RESUMED_BYTES_MAX);
            Proof proof = (changed.equals(dialler) ? resumed.listener() : resumed.dialler()).proof();
            assertThat(proof.authenticate(changed.name.bytes(), false, anna.encode())
                            .userId())
                    .isEqualTo("anna");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_session_outlasts_a_link_that_breaks(boolean diallerHasConscrypt) throws Exception {
        useConscrypt(diallerHasConscrypt);
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket near = new Socket(port.getInetAddress(), port.getLocalPort());
                Socket far = port.accept()) {
            FutureTask<Tls.Secured> dialling =
                    new FutureTask<>(() -> dialler.tls.secure(near, true, dialler.identity, RADIO));
            new Thread(dialling).start();
            Wait.until(() -> far.getInputStream().available() > 0);
            useConscrypt(false);
            Socket accepted =
                    listener.tls.secure(far, false, listener.identity, RADIO).socket();
            Socket dialled = dialling.get().socket();
            List<InputStream> inputs = List.of(dialled.getInputStream(), accepted.getInputStream());
            List<OutputStream> outputs = List.of(dialled.getOutputStream(), accepted.getOutputStream());
            accepted.getOutputStream().write(1);
            assertThat(dialled.getInputStream().read()).isOne();
            List.of(near, far).forEach(NetworkErrors::closeOrWarn);
            inputs.forEach(input -> assertThatThrownBy(input::read).isInstanceOf(IOException.class));
            outputs.forEach(output -> assertThatThrownBy(() -> output.write(1)).isInstanceOf(IOException.class));
        }
        assertThat(dial(dialler, diallerHasConscrypt, listener, false).bytes()).isLessThan(RESUMED_BYTES_MAX);
    }

    @Test
    void a_ticket_that_a_stranger_has_seen_is_not_sent_again() throws Exception {
        dialler.dial(listener, RADIO);
        assertThat(dialler.dial(new Device(KEY), RADIO).isLinked()).isFalse();
        assertThat(dialler.dial(listener, RADIO).bytes()).isGreaterThan(RESUMED_BYTES_MAX);
    }

    @ParameterizedTest
    @CsvSource({"0, -1", "20, -1", "500, -1", "-1, 0", "-1, 10", "-1, 40", "-1, 500"})
    void a_damaged_handshake_is_not_reported_as_a_wrong_key(int diallerDamage, int listenerDamage) throws Exception {
        TappedLink link = TappedLink.between(
                dialler.side(true, RADIO), listener.side(false, RADIO), diallerDamage, listenerDamage);
        assertThat(link.listener().failure()).isEqualTo(Kind.ABANDONED);
        assertThat(link.dialler().failure()).isNotIn(Kind.OTHER_KEY, Kind.OTHER_AUTHORITY);
    }

    @Test
    void the_time_limit_follows_the_profile() throws Exception {
        try (Tuning.Scope scope = Tuning.production()
                        .with(TransportThreshold.TLS_HANDSHAKE_MS, 40)
                        .install();
                ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket silent = new Socket(port.getInetAddress(), port.getLocalPort())) {
            long startNs = System.nanoTime();
            assertThatThrownBy(() -> listener.side(false, RADIO).run(silent)).hasMessageContaining("within 100 ms");
            assertThat(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs))
                    .isGreaterThanOrEqualTo(100);
        }
    }
}
