package io.ibid.peer.transport;

import static io.ibid.core.threshold.TransportThreshold.CONNECT_TIMEOUT_MS;
import static io.ibid.core.threshold.TransportThreshold.PENDING_HANDSHAKES;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.Link;
import io.ibid.core.env.Links;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.route.TunnelSecurity;
import io.ibid.core.value.Value;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The network side of one database: dials for the core, by TCP or TLS to peers and by WebSocket to servers, and listens for peers. Every event
 * is handed to the loop; no call blocks longer than it takes to bind a port.
 *
 * <p>A connection between peers uses mutual TLS if this peer has a shared key, if its {@link Identity} demands certificates, or if the remote
 * address is not a loopback address. A peer with neither a shared key nor a server listens and dials on loopback addresses only.
 */
public final class Transport implements Links, AutoCloseable {
    private static final Logger log = Logs.of(Transport.class);

    private static final int BACKLOG = 1_024;
    private static final long ACCEPT_AGAIN_MS = 100;
    private static final long CLOSE_MS_MAX = 1_000;

    private final Executor loop;
    private final Executor soon;
    private final String peerKey;
    private final Tls tls;
    private final TunnelTls tunnelTls;
    private final Logins logins;
    private @Nullable HttpClient client;
    /** Null: the system's CAs. */
    private @Nullable SSLContext serverTrust;

    private final Semaphore handshakes = new Semaphore(PENDING_HANDSHAKES.intValue());
    private final Rejections rejections = new Rejections();
    private final Map<WireLink, Validity> links = new ConcurrentHashMap<>();
    private final Set<Listening> listeners = ConcurrentHashMap.newKeySet();
    private volatile Set<String> configuredAddresses = Set.of();
    /** Null on a device, whose identity comes from its logins. */
    private volatile @Nullable Identity serverIdentity;

    private volatile Runnable credentialListener = () -> {};
    private volatile BiConsumer<String, ConnectionFailure> rejectionListener = (address, failure) -> {};
    private volatile boolean closed;

    /** Checks a link again after this peer's identity has changed. */
    @FunctionalInterface
    private interface Validity {
        /** Null if the link may stay. */
        @Nullable
        String whyObsolete();
    }

    /** Told about every accepted connection, on the loop. */
    @FunctionalInterface
    public interface Acceptor {
        /** The handler that is returned is told everything about the link from now on. */
        Link.Handler accepted(Link link);
    }

    /** An open port. Closing it leaves the links that it accepted alone. */
    public interface Listener extends AutoCloseable {
        /** The address it is bound to, with the port that was chosen when 0 was asked for. */
        PeerAddress address();

        @Override
        void close();
    }

    /**
     * @param loop runs the tasks it is given one after the other, in order, on the loop of the database
     * @param soon does the same, but may run a task at once in the platform thread that calls
     * @param device the key pair of this device
     * @param peerKey its name
     * @param shared the key that all peers have who are let in; null if there is none
     */
    public Transport(
            Executor loop,
            Executor soon,
            String databaseId,
            KeyPair device,
            String peerKey,
            @Nullable SharedKey shared) {
        this.loop = loop;
        this.soon = soon;
        this.peerKey = peerKey;
        this.tls = new Tls(device, peerKey, shared);
        this.tunnelTls = new TunnelTls(device, peerKey, shared, this::identity);
        this.logins = new Logins(new LoginClient(this::client, databaseId, device, peerKey), this::onIdentityChanged);
    }

    /** Sets the CAs that the certificates of {@code https} and {@code wss} servers must come from. Call it before the first login. */
    public synchronized void trustServers(TrustedCertificates trust) {
        if (client != null) {
            throw new IllegalStateException("the trusted CAs cannot change after the first login");
        }
        serverTrust = trust.context();
    }

    /** Made when it is needed: most databases never speak to a server. */
    private synchronized HttpClient client() {
        HttpClient made = client;
        if (made == null) {
            HttpClient.Builder builder = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(Duration.ofMillis(CONNECT_TIMEOUT_MS.value()))
                    .executor(task -> Thread.ofVirtual().name("ibid-http").start(task));
            made = (serverTrust == null ? builder : builder.sslContext(serverTrust)).build();
            client = made;
        }
        return made;
    }

    private synchronized void closeClient() {
        if (client != null) {
            client.shutdownNow();
        }
    }

    /** Secures tunnels with the credentials that secure this peer's links. */
    public TunnelSecurity tunnelSecurity() {
        return tunnelTls;
    }

    /** The logins at servers. */
    public Logins logins() {
        return logins;
    }

    /** See {@code SyncControl.actAsServer}. */
    public void actAsServer(CertificateAuthority authority, boolean requiresCredentials) {
        PeerCredential credential = authority.issue(PeerKey.parse(peerKey), Grant.SERVER);
        serverIdentity = new Identity(
                requiresCredentials ? Identity.Mode.CERTIFIED : Identity.Mode.DEVELOPMENT, credential, true);
        onIdentityChanged();
    }

    private Identity identity() {
        Identity server = serverIdentity;
        return server == null ? logins.identity() : server;
    }

    /** This peer's newest certificate and grant, even if they have expired; null if there are none. Not on the loop. */
    public @Nullable PeerCredential credential() {
        return identity().credential();
    }

    /** Whether this peer can authenticate to other peers now, by a shared key or a valid certificate. Not on the loop. */
    public boolean canAuthenticate() {
        return tls.hasSharedKey() || identity().isValid();
    }

    /**
     * Returns the identity service's metadata of the peers that are authenticated on a link now; it is empty for any other peer. Visits
     * every link once, and does not block.
     */
    public Function<PeerKey, Value.Struct> identityMetadata() {
        Map<PeerKey, Value.Struct> byPeer = new HashMap<>();
        for (WireLink link : links.keySet()) {
            WireLink.Remote remote = link.remote();
            if (remote != null) {
                byPeer.putIfAbsent(remote.key(), remote.metadata());
            }
        }
        return peer -> byPeer.getOrDefault(peer, Value.Struct.EMPTY);
    }

    /** The listener is called whenever {@link #credential} may have changed, before the links that showed the old one are closed. */
    public void whenCredentialChanges(Runnable listener) {
        credentialListener = listener;
    }

    /** The listener gets, on the loop, the remote address of each accepted connection whose TLS handshake fails. */
    public void whenHandshakeFails(BiConsumer<String, ConnectionFailure> listener) {
        rejectionListener = listener;
    }

    private void onIdentityChanged() {
        credentialListener.run();
        links.forEach((link, validity) -> {
            String reason = validity.whyObsolete();
            if (reason != null) {
                onLoop(() -> link.close(reason));
            }
        });
    }

    /**
     * Names the addresses that the application has configured and that are being dialled. Any other address counts as discovered: the peer
     * there is a server only if its certificate says so. Not on the loop.
     */
    public void setConfiguredAddresses(Collection<String> addresses) {
        configuredAddresses = Set.copyOf(addresses);
        logins.onDialling(addresses);
    }

    /**
     * Takes over a WebSocket that this process's HTTP listener has accepted. The listener of a device knows only development logins, so a
     * device that demands certificates accepts none. Not on the loop.
     */
    public void attach(Wire wire, Acceptor acceptor) {
        start(
                wire,
                false,
                () -> serverIdentity == null ? new Proof.None().whyObsolete(identity()) : null,
                acceptor::accepted);
    }

    /** Registers the link before it checks it, so that no change of the identity is missed. */
    private void start(Wire wire, boolean isDialler, Validity validity, Function<Link, Link.Handler> handler) {
        WireLink link = new WireLink(wire, isDialler, loop, soon, rejections, links::remove);
        links.put(link, validity);
        String obsolete = validity.whyObsolete();
        if (obsolete != null && !isDialler && rejections.isNew(wire.transport(), obsolete)) {
            log.warn("rejected a connection from {}: {}", wire.remoteAddress(), obsolete);
        }
        boolean isStarted = onLoop(() -> {
            if (obsolete != null) {
                link.close(obsolete);
            }
            link.start(handler.apply(link));
        });
        if (!isStarted || closed) {
            link.cut("the database is closed");
        }
    }

    /**
     * Opens a port.
     *
     * @throws IbidException {@code transport/listen-failed} when the address cannot be bound (in use, unknown host),
     *     {@code transport/identity-required} when it is reachable from other machines; both name the address
     */
    public Listener listen(PeerAddress address, Acceptor acceptor) {
        ServerSocket server;
        try {
            InetSocketAddress socketAddress = resolve(address);
            server = new ServerSocket();
            try {
                server.bind(socketAddress, BACKLOG);
            } catch (IOException taken) {
                server.close();
                throw taken;
            }
        } catch (UnknownHostException unknown) {
            throw listenFailed(address, "unknown host", unknown);
        } catch (IOException failed) {
            throw listenFailed(address, String.valueOf(failed.getMessage()), failed);
        }
        Listening listening = new Listening(server, acceptor);
        listeners.add(listening);
        listening.thread.start();
        return listening;
    }

    private static IbidException listenFailed(PeerAddress address, String why, IOException cause) {
        return new IbidException(ErrorCode.TRANSPORT_LISTEN_FAILED, "cannot listen on " + address + ": " + why, cause);
    }

    private InetSocketAddress resolve(PeerAddress address) throws UnknownHostException {
        boolean mayLeaveMachine = tls.hasSharedKey() || identity().mode() != Identity.Mode.ANONYMOUS;
        return mayLeaveMachine ? address.resolve() : address.resolveLoopback();
    }

    @Override
    public void dial(String address, Dialler dialler) {
        Thread.ofVirtual().name("ibid-dial-" + address).start(() -> {
            try {
                if (ServerAddress.isUrl(address)) {
                    dialServer(ServerAddress.parse(address), dialler);
                } else {
                    dialPeer(address, dialler);
                }
            } catch (IOException | RuntimeException failed) { // the dialer retries only when it hears of the failure
                CONNECT_TIMEOUT_MS.observe(
                        failed instanceof SocketTimeoutException || failed instanceof HttpTimeoutException);
                ConnectionFailure failure = NetworkErrors.classify(failed);
                onLoop(() -> dialler.failed(failure));
            }
        });
    }

    private void dialServer(ServerAddress server, Dialler dialler) throws IOException {
        server.requireSafe();
        String credential = logins.credential(server);
        Wire wire = WebSocketWire.dial(
                client(),
                server,
                credential.getBytes(StandardCharsets.US_ASCII),
                () -> logins.refused(server, credential));
        start(wire, true, () -> logins.whyObsolete(server, credential), dialler::connected);
    }

    private void dialPeer(String address, Dialler dialler) throws IOException {
        InetSocketAddress remote = resolve(PeerAddress.parse(address));
        if (remote.getAddress().isAnyLocalAddress()) { // as a listener on all interfaces reports its address
            remote = new InetSocketAddress(InetAddress.getLoopbackAddress(), remote.getPort());
        }
        Identity identity = identityFor(remote.getAddress());
        if (!tls.hasSharedKey() && !identity.allowsPlainTcp(remote.getAddress()) && !identity.isValid()) {
            throw new ConnectionException(ConnectionFailure.Kind.NO_CREDENTIAL, String.valueOf(identity.defect()));
        }
        Socket socket = new Socket();
        try {
            socket.connect(remote, CONNECT_TIMEOUT_MS.intValue());
            establish(socket, true, configuredAddresses.contains(address), identity, dialler::connected);
        } catch (IOException | RuntimeException failed) {
            closeOrWarn(socket);
            throw failed;
        }
    }

    /** A device that has just started waits for its first login, in place of failing a connection. */
    private Identity identityFor(InetAddress remote) throws IOException {
        if (!tls.hasSharedKey() && serverIdentity == null) {
            logins.awaitFirstLogin(remote);
        }
        return identity();
    }

    private boolean usesTls(Identity identity, Socket socket) {
        return tls.hasSharedKey() || !identity.allowsPlainTcp(socket.getInetAddress());
    }

    /** Runs the TLS handshake if one is needed, and starts the link. */
    private void establish(
            Socket socket,
            boolean isDialler,
            boolean isConfigured,
            Identity identity,
            Function<Link, Link.Handler> handler)
            throws IOException {
        Tls.Secured secured = usesTls(identity, socket) ? tls.secure(socket, isDialler, identity) : null;
        Proof proof = secured == null ? new Proof.None() : secured.proof();
        Wire wire = new SocketWire(socket, secured == null ? socket : secured.socket(), proof, isConfigured);
        start(wire, isDialler, () -> proof.whyObsolete(identity()), handler);
    }

    static void closeOrWarn(Socket socket) {
        try {
            socket.close();
        } catch (IOException failed) {
            log.warn("cannot close the connection with {}: {}", socket.getRemoteSocketAddress(), failed.getMessage());
        }
    }

    private boolean onLoop(Runnable task) {
        try {
            loop.execute(task);
            return true;
        } catch (RejectedExecutionException loopHasStopped) {
            log.debug("ignored a network event after the event loop had stopped");
            return false;
        }
    }

    /** Closes every port and cuts every link without flushing. Idempotent. */
    @Override
    public void close() {
        closed = true;
        listeners.forEach(Listening::close);
        links.keySet().forEach(link -> link.cut("the database is closed"));
        logins.close();
        closeClient();
    }

    private final class Listening implements Listener {
        private final ServerSocket server;
        private final Acceptor acceptor;
        private final PeerAddress address;
        private final Thread thread;

        Listening(ServerSocket server, Acceptor acceptor) {
            this.server = server;
            this.acceptor = acceptor;
            this.address = PeerAddress.of((InetSocketAddress) server.getLocalSocketAddress());
            this.thread = Thread.ofVirtual().name("ibid-listen-" + address).unstarted(this::accept);
        }

        @Override
        public PeerAddress address() {
            return address;
        }

        private void accept() {
            while (!server.isClosed()) {
                try {
                    admit(server.accept());
                } catch (IOException failed) {
                    if (!server.isClosed() && !pause(failed)) {
                        return;
                    }
                }
            }
        }

        /** A TLS handshake runs on a thread of its own, since other connections wait at the port. */
        private void admit(Socket socket) {
            if (!usesTls(identity(), socket)) {
                tryToEstablish(socket);
            } else if (PENDING_HANDSHAKES.observe(!handshakes.tryAcquire())) {
                reject(socket, PENDING_HANDSHAKES.value() + " other TLS handshakes are pending");
            } else {
                Thread.ofVirtual().name("ibid-accept-" + address).start(() -> {
                    try {
                        if (tryToEstablish(socket)) {
                            rejections.reset(socket.getInetAddress().getHostAddress());
                        }
                    } finally {
                        handshakes.release();
                    }
                });
            }
        }

        private boolean tryToEstablish(Socket socket) {
            try {
                establish(socket, false, false, identityFor(socket.getInetAddress()), acceptor::accepted);
                return true;
            } catch (IOException failed) {
                ConnectionFailure failure = NetworkErrors.classify(failed);
                String from = PeerAddress.of((InetSocketAddress) socket.getRemoteSocketAddress())
                        .toString();
                onLoop(() -> rejectionListener.accept(from, failure));
                reject(socket, failure.text());
                return false;
            }
        }

        private void reject(Socket socket, String cause) {
            String host = socket.getInetAddress().getHostAddress();
            if (rejections.isNew(host, cause)) {
                log.warn("{}: rejected a connection from {}: {}", address, host, cause);
            }
            closeOrWarn(socket);
        }

        /** Too many open files, most likely: others may be freed, so the port stays open. */
        private boolean pause(IOException failed) {
            log.warn("{}: cannot accept a connection: {}", address, failed.getMessage());
            try {
                Thread.sleep(ACCEPT_AGAIN_MS);
                return true;
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                return false;
            }
        }

        @Override
        public void close() {
            listeners.remove(this);
            try {
                server.close();
            } catch (IOException failed) {
                log.warn("{}: cannot close the listening socket: {}", address, failed.getMessage());
            }
            try {
                // The system frees the port only when the accepting thread has left it.
                thread.join(Duration.ofMillis(CLOSE_MS_MAX));
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
