package io.ibid.peer.transport;

import static io.ibid.core.threshold.TransportThreshold.CONNECT_TIMEOUT_MS;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.Link;
import io.ibid.core.env.Links;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.route.TunnelSecurity;
import io.ibid.core.value.Value;
import io.ibid.peer.platform.Host;
import io.ibid.peer.platform.OnFirstUse;
import io.ibid.peer.platform.Platform;
import io.ibid.peer.transport.http.WebClient;
import io.ibid.peer.transport.link.OpenLinks;
import io.ibid.peer.transport.link.PeerAuthenticator;
import io.ibid.peer.transport.link.Rejections;
import io.ibid.peer.transport.link.ShownLoginToken;
import io.ibid.peer.transport.link.SocketWire;
import io.ibid.peer.transport.link.WebSocketWire;
import io.ibid.peer.transport.link.Wire;
import io.ibid.peer.transport.login.BlockingLogins;
import io.ibid.peer.transport.login.LoginClient;
import io.ibid.peer.transport.stream.CustomTransport;
import io.ibid.peer.transport.stream.CustomTransports;
import io.ibid.peer.transport.stream.Loopback;
import io.ibid.peer.transport.stream.MessagePipe;
import io.ibid.peer.transport.stream.NetworkErrors;
import io.ibid.peer.transport.stream.PeerAddress;
import io.ibid.peer.transport.stream.Sockets;
import io.ibid.peer.transport.stream.StreamLine;
import io.ibid.peer.transport.stream.TcpConnection;
import io.ibid.peer.transport.tls.Authorities;
import io.ibid.peer.transport.tls.DevelopmentTokenProof;
import io.ibid.peer.transport.tls.Identity;
import io.ibid.peer.transport.tls.P256Signatures;
import io.ibid.peer.transport.tls.PeerCredential;
import io.ibid.peer.transport.tls.ServerTrust;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.peer.transport.tls.Tls;
import io.ibid.peer.transport.tls.TunnelTls;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.LoginHost;
import io.ibid.runtime.login.LoginStore;
import io.ibid.runtime.login.Logins;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The network side of one database: it dials for the core, and listens for peers. Every event is passed to the loop. No
 * call blocks longer than it takes to bind a port.
 *
 * <p>An address is {@code HOST:PORT} for TCP, a URL for a WebSocket, or the address of a radio's neighbour or a
 * {@link CustomTransport}. A peer with neither a shared key nor a server listens and dials on loopback addresses only.
 */
public final class Transport implements Links, AutoCloseable {
    private final String peerKey;
    private final WebClient web = new WebClient();
    private final CustomTransports custom = new CustomTransports();
    private final Supplier<KeyPair> device;
    private final BlockingLogins logins;
    private volatile BooleanSupplier isPrivacyStrict = () -> false;
    private final OnFirstUse<Handshakes> handshakes;
    private final OpenLinks links;
    private final Set<TcpListener> listeners = ConcurrentHashMap.newKeySet();
    private final Map<String, RadioRoute> radios = new ConcurrentHashMap<>();
    private volatile Set<String> configuredAddresses = Set.of();
    private volatile Runnable credentialListener = () -> {};
    private volatile BiConsumer<String, ConnectionFailure> handshakeListener = (address, failure) -> {};

    /** The parts that need the device's key. */
    private record Handshakes(PeerAuthenticator authenticator, TunnelTls tunnels, IncomingConnections incoming) {}

    private record RadioRoute(Predicate<String> isAddress, Links links) {}

    /** Receives every accepted connection, on the loop. */
    @FunctionalInterface
    public interface Acceptor {
        /** Returns the handler that receives all further events of the link. */
        Link.Handler accepted(Link link);
    }

    /** An open port. Closing it does not close the links that it has accepted. */
    public interface Listener extends AutoCloseable {
        /** Returns the bound address, with the actual port if 0 was requested. */
        PeerAddress address();

        @Override
        void close();
    }

    /**
     * @param loop runs tasks in order on the database's loop
     * @param soon like {@code loop}, but may run a task at once on the calling platform thread
     * @param device the key pair of this device, which is not asked for before its first use
     * @param peerKey this device's peer key
     * @param shared the key that all admitted peers have, or null
     */
    public Transport(
            Executor loop, Executor soon, Supplier<KeyPair> device, String peerKey, @Nullable SharedKey shared) {
        Rejections rejections = new Rejections();
        this.peerKey = peerKey;
        this.device = device;
        this.logins = new BlockingLogins(loop);
        this.links = new OpenLinks(loop, soon, rejections);
        this.handshakes = new OnFirstUse<>(() -> newHandshakes(shared, rejections));
    }

    private Handshakes newHandshakes(@Nullable SharedKey shared, Rejections rejections) {
        KeyPair pair = device.get();
        PeerAuthenticator authenticator = new PeerAuthenticator(new Tls(pair, shared), logins);
        IncomingConnections incoming = new IncomingConnections(authenticator, links, rejections);
        incoming.whenHandshakeFails((address, failure) -> handshakeListener.accept(address, failure));
        return new Handshakes(authenticator, new TunnelTls(pair, peerKey, shared, authenticator::identity), incoming);
    }

    private PeerAuthenticator authenticator() {
        return handshakes.get().authenticator();
    }

    private IncomingConnections incoming() {
        return handshakes.get().incoming();
    }

    /** Sets which {@code https} and {@code wss} servers are trusted. Call it before the first login. */
    public void trustServers(ServerTrust trust) {
        web.trust(trust);
    }

    /** Sets the supplier of the setting {@code transports_strict_privacy}, which any thread may call. */
    public void followPrivacySetting(BooleanSupplier isStrict) {
        isPrivacyStrict = isStrict;
    }

    public boolean isPrivacyStrict() {
        return isPrivacyStrict.getAsBoolean();
    }

    /** Secures tunnels with the credentials that secure this peer's links. */
    public TunnelSecurity tunnelSecurity() {
        return new TunnelSecurity() {
            @Override
            public Session connect(PeerKey responder) {
                return handshakes.get().tunnels().connect(responder);
            }

            @Override
            public Session accept(boolean isOnDialledLink) {
                return handshakes.get().tunnels().accept(isOnDialledLink);
            }
        };
    }

    /** See {@code SyncControl.addTransport}. It is dialled once {@link #dialCustom} has named its address. */
    public void addCustom(CustomTransport transport) {
        if (!mayLeaveMachine()) {
            throw new IbidException(
                    ErrorCode.TRANSPORT_IDENTITY_REQUIRED,
                    "cannot add the transport \"" + transport.name()
                            + "\": its other end could be anybody, so this peer needs"
                            + " a shared key or a login at a server; create a key with ibid keygen FILE");
        }
        custom.add(transport);
    }

    public void removeCustom(CustomTransport transport) {
        custom.remove(transport);
    }

    public Collection<String> customAddresses() {
        return custom.addresses();
    }

    /** Returns this transport's effects for the database's logins, which are saved in the store. */
    public LoginHost loginHost(LoginStore store) {
        return new LoginHost(peerKey, this::sign, PeerCredential::read, store, new LoginClient(web), this::offload);
    }

    private byte[] sign(byte[] challenge) {
        try {
            return P256Signatures.signInDer(device.get().getPrivate(), challenge);
        } catch (GeneralSecurityException e) {
            throw new IbidException(
                    ErrorCode.AUTHENTICATION_FAILED, "the device key cannot sign: " + e.getMessage(), e);
        }
    }

    private void offload(Runnable work, Consumer<@Nullable Throwable> done) {
        Platform.current().startIo("ibid-login", () -> {
            try {
                work.run();
            } catch (Throwable e) { // the loop reports it
                links.onLoop(() -> done.accept(e));
                return;
            }
            links.onLoop(() -> done.accept(null));
        });
    }

    /** Authenticates with these logins from now on. Call it once, before the loop uses them. */
    public void useLogins(Logins ofDatabase) {
        logins.attach(ofDatabase, this::onIdentityChanged);
    }

    /** Returns the logins at servers. */
    public BlockingLogins logins() {
        return logins;
    }

    /** See {@code SyncControl.actAsServer}. */
    public void actAsServer(Authorities authorities, boolean requiresCredentials) {
        Identity identity = authorities.serverIdentity(
                PeerKey.parse(peerKey), requiresCredentials ? Identity.Mode.CERTIFIED : Identity.Mode.DEVELOPMENT);
        // The database must know the credential before a link can show it.
        logins.post(on -> on.identifyAsServer(Objects.requireNonNull(identity.credential())));
        authenticator().actAsServer(identity);
        onIdentityChanged();
    }

    /** See {@code SyncControl.demandToken}. */
    public void demandToken(@Nullable String token) {
        authenticator().demandToken(token);
        links.onIdentityChanged();
    }

    /** See {@code SyncControl.presentToken}. */
    public void presentToken(Supplier<Optional<String>> token) {
        byte[] ownKey = PeerKey.parse(peerKey).bytes();
        authenticator()
                .presentToken(() -> token.get()
                        .map(text -> DevelopmentTokenProof.of(text, ownKey))
                        .orElse(new byte[0]));
    }

    /**
     * Returns this peer's newest certificate and grant, even if they have expired, or null if there are none. Not on
     * the loop.
     */
    public @Nullable PeerCredential credential() {
        return authenticator().identity().credential();
    }

    /**
     * Whether this peer can authenticate to other peers now, by a shared key or a valid certificate. Not on the loop.
     */
    public boolean canAuthenticate() {
        return authenticator().canAuthenticate();
    }

    /**
     * Whether this peer has a shared key or a server, and so may connect to peers on other machines. Not on the loop.
     */
    public boolean mayLeaveMachine() {
        return authenticator().mayLeaveMachine();
    }

    /**
     * Returns why a login at this peer's own HTTP port does not admit a remote peer, or null if it does. Not on the
     * loop.
     */
    public @Nullable String whyLoginsAreRefused() {
        return authenticator().whyLoginsAreRefused();
    }

    /**
     * Returns the identity service's metadata of the peers that are authenticated on a link now; it is empty for any
     * other peer. Visits every link once, and does not block.
     */
    public Function<PeerKey, Value.Struct> identityMetadata() {
        return links.identityMetadata();
    }

    /** Sets the listener that runs whenever {@link #credential} may have changed. It must not block. */
    public void whenCredentialChanges(Runnable listener) {
        credentialListener = listener;
    }

    /**
     * Sets a listener that receives, on the loop, the remote address of each accepted connection whose TLS handshake
     * fails.
     */
    public void whenHandshakeFails(BiConsumer<String, ConnectionFailure> listener) {
        handshakeListener = listener;
    }

    private void onIdentityChanged() {
        credentialListener.run();
        links.onIdentityChanged();
    }

    /**
     * Names the addresses that the application has configured and that are being dialled. Any other address counts as
     * discovered: the peer there is a server only if its certificate says so.
     */
    public void setConfiguredAddresses(Collection<String> addresses) {
        configuredAddresses = Set.copyOf(addresses);
    }

    /** Allows dials of the custom transports among these addresses, and closes the others. Not on the loop. */
    public void dialCustom(Collection<String> addresses) {
        custom.onDialling(addresses);
    }

    /**
     * Takes over a WebSocket that this process's HTTP listener has accepted from a device that logs in there. Not on
     * the loop.
     */
    public void attach(Wire wire, Acceptor acceptor) {
        links.start(wire, false, authenticator()::whyLoginsAreRefused, acceptor::accepted);
    }

    /** Takes over a WebSocket in which the remote peer authenticates by TLS, as it does over TCP. Does not block. */
    public void attachPeer(MessagePipe socket, Acceptor acceptor) {
        incoming().accept(socket, acceptor);
    }

    /** Routes the dials of a radio's addresses to its scheduler, in place of an earlier radio of that name. */
    public void routeRadio(String name, Predicate<String> isAddress, Links scheduler) {
        radios.put(name, new RadioRoute(isAddress, scheduler));
    }

    /** Authenticates a stream that a radio has dialled, and starts its link. Blocks. */
    public void dialRadio(MessagePipe pipe, Dialler dialler) throws IOException {
        authenticator().requireCredential(false);
        start(authenticator().dialRadio(pipe, pipe.remoteAddress()), true, dialler);
    }

    /** Takes over a stream that a radio has accepted. Does not block. */
    public void attachRadio(MessagePipe pipe, Acceptor acceptor) {
        incoming().acceptRadio(pipe, acceptor);
    }

    /** Takes over a connection of a port that {@link #listenRaw} has opened. Does not block. */
    public void attachTcp(TcpConnection connection, Acceptor acceptor) {
        incoming().accept("peer port", connection.socket, acceptor);
    }

    /**
     * Opens a port that belongs to no database, and passes its connections on unread.
     *
     * @throws IbidException {@code transport/listen-failed} if the address cannot be bound
     */
    public static Listener listenRaw(PeerAddress address, Consumer<Socket> onAccepted) {
        try {
            TcpListener listener =
                    new TcpListener(address.resolve(), (port, socket) -> onAccepted.accept(socket), closed -> {});
            listener.start();
            return listener;
        } catch (UnknownHostException unknown) {
            throw listenFailed(address, "unknown host", unknown);
        } catch (IOException failed) {
            throw listenFailed(address, String.valueOf(failed.getMessage()), failed);
        }
    }

    /**
     * Opens a port.
     *
     * @throws IbidException {@code transport/listen-failed} if the address is in use or its host is unknown;
     *     {@code transport/identity-required} if other machines could reach it, and this peer has neither a shared key
     *     nor a server. Both messages name the address
     */
    public Listener listen(PeerAddress address, Acceptor acceptor) {
        try {
            TcpListener listener = new TcpListener(
                    resolve(address),
                    (port, socket) -> incoming().accept(port.toString(), socket, acceptor),
                    listeners::remove);
            listeners.add(listener);
            listener.start();
            return listener;
        } catch (UnknownHostException unknown) {
            throw listenFailed(address, "unknown host", unknown);
        } catch (IOException failed) {
            throw listenFailed(address, String.valueOf(failed.getMessage()), failed);
        }
    }

    private static IbidException listenFailed(PeerAddress address, String why, IOException cause) {
        return new IbidException(ErrorCode.TRANSPORT_LISTEN_FAILED, "cannot listen on " + address + ": " + why, cause);
    }

    private InetSocketAddress resolve(PeerAddress address) throws UnknownHostException {
        return authenticator().mayLeaveMachine() ? address.resolve() : address.resolveLoopback();
    }

    @Override
    public void dial(String address, Dialler dialler) {
        for (RadioRoute radio : radios.values()) {
            if (radio.isAddress().test(address) && !configuredAddresses.contains(address)) {
                radio.links().dial(address, dialler);
                return;
            }
        }
        Runnable endWork = Host.current().beginSyncWork();
        Platform.current().startIo("ibid-dial-" + address, () -> {
            try {
                if (custom.has(address)) {
                    dialStream(address, dialler);
                } else if (ServerAddress.isUrl(address)) {
                    dialUrl(ServerAddress.parse(address), dialler);
                } else {
                    dialTcp(address, dialler);
                }
            } catch (IOException | RuntimeException | OutOfMemoryError failed) {
                // The dialer retries only after a reported failure.
                CONNECT_TIMEOUT_MS.observe(failed instanceof SocketTimeoutException);
                reportFailure(dialler, failed);
            } finally {
                endWork.run();
            }
        });
    }

    @RetriedOnFullHeap
    private void reportFailure(Dialler dialler, Throwable failed) {
        ConnectionFailure failure = NetworkErrors.classify(failed);
        links.onLoop(() -> dialler.failed(failure));
    }

    private void dialStream(String address, Dialler dialler) throws IOException {
        authenticator().requireCredential(false);
        StreamLine.Connection connection = custom.line(address).connect();
        start(authenticator().authenticate(connection, connection.isDialler()), connection.isDialler(), dialler);
    }

    /**
     * Dials a URL, which leads either to a server, where this peer logs in, or to a small peer. Only a small peer
     * accepts a WebSocket with TLS inside.
     */
    private void dialUrl(ServerAddress url, Dialler dialler) throws IOException {
        boolean mayBePeer = authenticator().hasCredentialBesides(url)
                && !logins.view().isKnownServer(url)
                && authenticator().usesTls(Loopback.hosts(url));
        MessagePipe socket = mayBePeer ? WebSocketWire.dialPeer(web, url) : null;
        if (socket == null) {
            dialServer(url, dialler);
            return;
        }
        try {
            start(authenticator().authenticate(socket, true), true, dialler);
        } catch (IOException handshakeFailed) {
            logInInstead(url, dialler, handshakeFailed);
        }
    }

    /**
     * Falls back to a login, because peers on one machine sync over a WebSocket regardless of their keys.
     * This trusts the remote peer no more than {@link #dialUrl} trusts one that offers no TLS.
     */
    private void logInInstead(ServerAddress url, Dialler dialler, IOException handshakeFailed) throws IOException {
        try {
            dialServer(url, dialler);
        } catch (IOException | IbidException loginFailed) {
            handshakeFailed.addSuppressed(loginFailed);
            throw handshakeFailed;
        }
    }

    private void dialServer(ServerAddress server, Dialler dialler) throws IOException {
        Loopback.requireUnlessSecure(server);
        ShownLoginToken token = new ShownLoginToken(logins, server, logins.awaitToken(server));
        links.start(WebSocketWire.dial(web, server, token), true, token, dialler::connected);
    }

    private void dialTcp(String address, Dialler dialler) throws IOException {
        InetSocketAddress remote = resolve(PeerAddress.parse(address));
        if (remote.getAddress().isAnyLocalAddress()) { // as a listener on all interfaces reports its address
            remote = new InetSocketAddress(InetAddress.getLoopbackAddress(), remote.getPort());
        }
        authenticator().requireCredential(remote.getAddress().isLoopbackAddress());
        Socket socket = new Socket();
        try {
            Sockets.connect(socket, remote);
        } catch (IOException | RuntimeException failed) {
            NetworkErrors.closeOrWarn(socket);
            throw failed;
        }
        start(authenticator().authenticate(socket, true, configuredAddresses.contains(address)), true, dialler);
    }

    private void start(SocketWire wire, boolean isDialler, Dialler dialler) {
        links.start(wire, isDialler, authenticator().validityOf(wire), dialler::connected);
    }

    /** Closes every port and stream, and cuts every link without flushing. Idempotent. */
    @Override
    public void close() {
        listeners.forEach(TcpListener::close);
        links.close();
        custom.onDialling(Set.of());
        logins.close();
        web.close();
    }
}
