package io.ibid.peer.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.ConnectionFailure.Kind;
import io.ibid.core.env.LinkProfile;
import io.ibid.core.env.PeerKey;
import io.ibid.peer.transport.TestKeys;
import io.ibid.peer.transport.stream.NetworkErrors;
import io.ibid.testkit.Wait;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.util.Arrays;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One connection on loopback, with all bytes that each side has sent. */
record TappedLink(End dialler, End listener) {
    static final SharedKey KEY = SharedKey.parse(SharedKey.generatePem());
    static final Carrier LAN = new Carrier(Carrier.Kind.NETWORK, LinkProfile.LAN, "host");
    static final Carrier RADIO = new Carrier(Carrier.Kind.RADIO, LinkProfile.BLUETOOTH_LE, "neighbour");

    interface Side {
        @Nullable
        Proof run(Socket socket) throws Exception;
    }

    record End(@Nullable Proof proof, @Nullable Kind failure, ByteArrayOutputStream sent) {}

    static final class Device {
        final KeyPair keys = TestKeys.device();
        final PeerKey name = PeerKey.of(TestKeys.point(keys));
        final Tls tls;
        Identity identity = Identity.ANONYMOUS;

        Device(@Nullable SharedKey key) {
            tls = new Tls(keys, key);
        }

        Device logIn(Authorities server) {
            return use(server.issue(name, Grant.UNRESTRICTED));
        }

        Device use(PeerCredential login) {
            identity = new Identity(Identity.Mode.CERTIFIED, login, true);
            return this;
        }

        /** The listener sends one byte, before which the dialler reads its ticket. */
        Side side(boolean isDialler, Carrier carrier) {
            return socket -> {
                Tls.Secured secured = tls.secure(socket, isDialler, identity, carrier);
                if (isDialler) {
                    secured.socket().getInputStream().read();
                } else {
                    secured.socket().getOutputStream().write(1);
                }
                return secured.proof();
            };
        }

        TappedLink dial(Device listener, Carrier carrier) throws Exception {
            return between(side(true, carrier), listener.side(false, carrier));
        }
    }

    static Authorities newServer() throws GeneralSecurityException {
        return Authorities.of(CertificateAuthority.parse(
                new String(CertificateAuthority.generate("shop"), StandardCharsets.US_ASCII), "shop"));
    }

    static TappedLink between(Side dialler, Side listener) throws Exception {
        return between(dialler, listener, -1, -1);
    }

    /** Flips a bit at these positions of what the two sides send; -1 for none. */
    static TappedLink between(Side dialler, Side listener, int diallerDamage, int listenerDamage) throws Exception {
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket near = new Socket(port.getInetAddress(), port.getLocalPort());
                Socket far = port.accept()) {
            FutureTask<End> dialling = new FutureTask<>(() -> run(dialler, near, diallerDamage));
            new Thread(dialling).start();
            End accepted = run(listener, far, listenerDamage);
            return new TappedLink(dialling.get(Wait.LIMIT_SECONDS, TimeUnit.SECONDS), accepted);
        }
    }

    private static End run(Side side, Socket socket, int damagedAt) throws Exception {
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(Wait.LIMIT_MS);
        ByteArrayOutputStream sent = new ByteArrayOutputStream();
        OutputStream tap = new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                byte[] piece = Arrays.copyOfRange(bytes, offset, offset + length);
                if (damagedAt >= sent.size() && damagedAt < sent.size() + length) {
                    piece[damagedAt - sent.size()] ^= 1;
                }
                socket.getOutputStream().write(piece);
                sent.write(piece);
            }
        };
        try {
            return new End(side.run(new LayeredSocket(socket, socket.getInputStream(), tap)), null, sent);
        } catch (IOException failed) {
            return new End(null, NetworkErrors.classify(failed).kind(), sent);
        } finally {
            if (!socket.isClosed() && !socket.isOutputShutdown()) {
                socket.shutdownOutput();
            }
        }
    }

    boolean isLinked() {
        return dialler.proof != null && listener.proof != null;
    }

    int bytes() {
        assertThat(isLinked()).as("%s, %s", dialler.failure, listener.failure).isTrue();
        return dialler.sent.size() + listener.sent.size();
    }
}
