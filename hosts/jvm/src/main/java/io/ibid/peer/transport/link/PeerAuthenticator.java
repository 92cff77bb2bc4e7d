package io.ibid.peer.transport.link;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.LinkProfile;
import io.ibid.peer.transport.login.BlockingLogins;
import io.ibid.peer.transport.stream.MessagePipe;
import io.ibid.peer.transport.stream.NetworkErrors;
import io.ibid.peer.transport.stream.PeerAddress;
import io.ibid.peer.transport.stream.PipeSocket;
import io.ibid.peer.transport.tls.Carrier;
import io.ibid.peer.transport.tls.Identity;
import io.ibid.peer.transport.tls.PeerCredential;
import io.ibid.peer.transport.tls.Proof;
import io.ibid.peer.transport.tls.Tls;
import io.ibid.runtime.link.ConnectionException;
import io.ibid.runtime.link.ServerAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates connections with other peers, according to the credentials that this peer has and demands. A connection
 * uses mutual TLS if this peer has a shared key, if its {@link Identity} demands certificates, or if the connection may
 * lead to another machine. Any thread but the loop's.
 */
public final class PeerAuthenticator {
    private final Tls tls;
    private final BlockingLogins logins;

    /** Null on a device, whose identity comes from its logins. */
    private volatile @Nullable Identity serverIdentity;

    /** The development token that a peer must present on plain TCP, or null if it needs none. */
    private volatile @Nullable String demandedToken;

    /** Supplies the credential for a configured address on plain TCP, which is empty without a token. */
    private volatile Supplier<byte[]> tokenProof = () -> new byte[0];

    public PeerAuthenticator(Tls tls, BlockingLogins logins) {
        this.tls = tls;
        this.logins = logins;
    }

    public void actAsServer(Identity identity) {
        serverIdentity = identity;
    }

    public void demandToken(@Nullable String token) {
        demandedToken = token;
    }

    public void presentToken(Supplier<byte[]> proof) {
        tokenProof = proof;
    }

    public Identity identity() {
        Identity server = serverIdentity;
        return server == null ? logins.identity() : server;
    }

    /** Whether this peer can authenticate to other peers now. */
    public boolean canAuthenticate() {
        return tls.hasSharedKey() || identity().isValid();
    }

    /** Whether this peer has a shared key or a server, and so may connect beyond loopback. */
    public boolean mayLeaveMachine() {
        return tls.hasSharedKey() || identity().mode() != Identity.Mode.ANONYMOUS;
    }

    public boolean usesTls(boolean isLoopback) {
        return usesTls(identity(), isLoopback);
    }

    private boolean usesTls(Identity identity, boolean isLoopback) {
        return tls.hasSharedKey() || !identity.allowsPlainTcp(isLoopback);
    }

    /** Whether this peer has a credential that does not come from a login at this URL. */
    public boolean hasCredentialBesides(ServerAddress url) {
        return tls.hasSharedKey() || logins.view().hasServerBesides(url);
    }

    /**
     * Returns why a login at this peer's own HTTP port does not admit a remote peer, or null if it does. A small peer
     * supports only development logins, which its port grants only within this machine. They give every right, so a
     * peer that enforces permissions rejects them.
     */
    @Nullable
    public String whyLoginsAreRefused() {
        return serverIdentity == null ? new Proof.None().whyObsolete(identity()) : null;
    }

    /** Fails before a dial whose handshake could not succeed. */
    public void requireCredential(boolean isLoopback) throws IOException {
        Identity identity = awaitIdentity(isLoopback);
        if (usesTls(identity, isLoopback) && !tls.hasSharedKey() && !identity.isValid()) {
            throw new ConnectionException(ConnectionFailure.Kind.NO_CREDENTIAL, String.valueOf(identity.defect()));
        }
    }

    /**
     * Returns the identity. A device that has just started first waits for its initial login, so that the connection
     * does not fail.
     */
    private Identity awaitIdentity(boolean isLoopback) throws IOException {
        if (!tls.hasSharedKey() && serverIdentity == null && mayLeaveMachine()) {
            logins.awaitFirstLogin(isLoopback);
        }
        return identity();
    }

    /**
     * Runs the TLS handshake if one is needed. Closes the socket when it fails.
     *
     * @param isConfigured whether this side dialled a configured address
     */
    public SocketWire authenticate(Socket socket, boolean isDialler, boolean isConfigured) throws IOException {
        try {
            socket.setTcpNoDelay(true);
            String address = PeerAddress.of((InetSocketAddress) socket.getRemoteSocketAddress())
                    .toString();
            boolean isLoopback = socket.getInetAddress().isLoopbackAddress();
            Identity identity = awaitIdentity(isLoopback);
            if (!usesTls(identity, isLoopback)) {
                SocketWire.Path path = new SocketWire.Path(address, "tcp", LinkProfile.LAN, isConfigured);
                return new SocketWire(socket, plainProof(isDialler, isConfigured), path);
            }
            return new SocketWire(
                    socket,
                    tls.secure(socket, isDialler, identity),
                    new SocketWire.Path(address, "tls", LinkProfile.LAN, isConfigured));
        } catch (IOException | RuntimeException failed) {
            NetworkErrors.closeOrWarn(socket);
            throw failed;
        }
    }

    /** A discovered address gets no proof of the token, because any program on this machine can announce one. */
    private Proof plainProof(boolean isDialler, boolean isConfigured) {
        if (isDialler) {
            return isConfigured ? new Proof.PresentingToken(tokenProof.get()) : new Proof.None();
        }
        String token = demandedToken;
        return token == null ? new Proof.None() : new Proof.ByToken(token);
    }

    /** Runs the TLS handshake inside the pipe, whose other end may be anywhere. Closes the pipe when it fails. */
    public SocketWire authenticate(MessagePipe pipe, boolean isDialler) throws IOException {

        String host = pipe.remoteAddress().replaceFirst(":\\d+$", "");
        return authenticate(pipe, isDialler, new Carrier(Carrier.Kind.NETWORK, pipe.profile(), host));
    }

    /**
     * Runs the challenge and a short TLS handshake on a radio's stream. Closes the pipe when it fails.
     *
     * @param neighbour a name that outlasts the neighbour's addresses, under which its session is kept for resumption
     */
    public SocketWire dialRadio(MessagePipe pipe, String neighbour) throws IOException {
        return authenticate(pipe, true, new Carrier(Carrier.Kind.RADIO, pipe.profile(), neighbour));
    }

    /** The other side of {@link #dialRadio}. */
    public SocketWire acceptRadio(MessagePipe pipe) throws IOException {
        return authenticate(pipe, false, new Carrier(Carrier.Kind.RADIO, pipe.profile(), pipe.remoteAddress()));
    }

    private SocketWire authenticate(MessagePipe pipe, boolean isDialler, Carrier carrier) throws IOException {
        Socket socket = new PipeSocket(pipe, null);
        try {
            SocketWire.Path path = new SocketWire.Path(pipe.remoteAddress(), pipe.transport(), pipe.profile(), false);
            return new SocketWire(socket, tls.secure(socket, isDialler, awaitIdentity(false), carrier), path);
        } catch (IOException | RuntimeException failed) {
            NetworkErrors.closeOrWarn(socket);
            throw failed;
        }
    }

    private boolean hasOutdatedToken(Proof proof) {
        return proof instanceof Proof.ByToken shown && !shown.token().equals(demandedToken);
    }

    public OpenLinks.Validity validityOf(SocketWire wire) {
        return new OpenLinks.Validity() {
            private @Nullable PeerCredential shown =
                    wire.proof() instanceof Proof.ByCertificate proof ? proof.own() : null;

            @Override
            public @Nullable String whyObsolete() {
                String obsolete = wire.proof().whyObsolete(identity());
                return obsolete == null && hasOutdatedToken(wire.proof())
                        ? "the server's development token has changed"
                        : obsolete;
            }

            @Override
            public synchronized byte @Nullable [] renewal() {
                PeerCredential current = shown == null ? null : identity().credential();
                if (current == null || current.equals(shown)) {
                    return null;
                }
                shown = current;
                return Proof.ByCertificate.renewal(current);
            }
        };
    }
}
