package io.ibid.server.sync;

import static io.ibid.core.threshold.SyncThreshold.HANDSHAKE_TIMEOUT_MS;

import io.helidon.common.buffers.BufferData;
import io.helidon.common.socket.PeerInfo;
import io.helidon.http.HeaderNames;
import io.helidon.http.Headers;
import io.helidon.http.HttpPrologue;
import io.helidon.http.WritableHeaders;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.websocket.WsRouting;
import io.helidon.websocket.WsCloseCodes;
import io.helidon.websocket.WsListener;
import io.helidon.websocket.WsSession;
import io.ibid.core.auth.Grant;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.IbidException;
import io.ibid.core.sync.wire.FrameReader;
import io.ibid.core.sync.wire.Message;
import io.ibid.peer.platform.Watchdog;
import io.ibid.peer.transport.stream.PeerAddress;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.server.admission.Admission;
import io.ibid.server.admission.Client;
import io.ibid.server.admission.Lease;
import io.ibid.server.admission.Resource;
import io.ibid.server.auth.DeviceCredentials;
import io.ibid.server.auth.DeviceCredentials.HelloVerifier;
import io.ibid.server.database.Databases;
import io.ibid.server.database.HostedDatabase;
import io.ibid.server.database.PerDatabase;
import io.ibid.server.http.Connection;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Rejection;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Accepts the WebSockets at {@code /_ditto} and {@code /<database>/_ditto}, and gives each to its database: the one
 * that its path or host name names, or else the one that its HELLO names.
 */
public final class SyncEndpoint {
    private static final String PATH = "/_ditto";

    private final Databases databases;
    private final PerDatabase<DeviceCredentials> credentials;

    private final Admission admission;
    private final DeviceRouter router;

    public SyncEndpoint(
            Databases databases, PerDatabase<DeviceCredentials> credentials, Admission admission, DeviceRouter router) {
        this.admission = admission;
        this.databases = databases;
        this.credentials = credentials;
        this.router = router;
    }

    public void addTo(WsRouting.Builder sockets) {
        sockets.endpoint(PATH, DeviceSocket::new).endpoint("/{database}" + PATH, DeviceSocket::new);
        // A peer without a credential cannot run TLS.
        if (!databases.isServer() && databases.main().open().sync().mayLeaveMachine()) {
            String path = PATH + ServerAddress.PEER_PATH;
            sockets.endpoint(path, this::newPeerSocket).endpoint("/{database}" + path, this::newPeerSocket);
        }
    }

    /**
     * Returns the socket for another small peer, which authenticates by TLS inside the WebSocket. So the socket itself
     * verifies no HELLO.
     */
    private SyncSocket newPeerSocket() {
        return SyncSocket.ofBytes(databases.main().open().sync()::attachPeer);
    }

    private @Nullable String namedBy(String path, Headers headers) {
        if (path.equals(PATH)) {
            return databases.hosts().resolve(headers.first(HeaderNames.HOST).orElse(null));
        }
        String named = databases.resolveCurrent(path.substring(1, path.length() - PATH.length()));
        if (named == null) {
            throw Failure.notFound("no database is served at " + path).rejection();
        }
        return named;
    }

    /**
     * Returns the database that a HELLO names. A frame that names no open database goes to the main database, whose
     * session reports the error to the device.
     */
    private String namedByHello(byte[] frame) {
        try {
            FrameReader reader = new FrameReader();
            reader.open(frame);
            String named =
                    reader.next() instanceof Message.Hello hello ? databases.resolveCurrent(hello.databaseId()) : null;
            return named != null ? named : databases.mainId();
        } catch (IbidException | Rejection unusable) {
            return databases.mainId();
        }
    }

    /** Chooses the database of one connection, and the server that hosts it. */
    private final class DeviceSocket extends DelegatingSocket {
        private Headers upgrade = WritableHeaders.create();

        /** Null until the first message names the database. */
        private @Nullable String databaseId;

        /**
         * Stands in for the socket until the first message names the database. A device sends its HELLO without waiting
         * for the server's.
         */
        private final class AwaitingHello implements WsListener {
            /** The timeout interrupts the connection's thread, which closes the connection. */
            private final Watchdog timeout = new Watchdog(HANDSHAKE_TIMEOUT_MS, Thread.currentThread()::interrupt);

            @Override
            public void onMessage(WsSession session, BufferData data, boolean last) {
                timeout.close();
                byte[] frame = data.readBytes();
                open(namedByHello(frame), session).onMessage(session, BufferData.create(frame), last);
            }

            @Override
            public void onMessage(WsSession session, String text, boolean last) {
                timeout.close();
                open(databases.mainId(), session).onMessage(session, text, last);
            }
        }

        @Override
        public Optional<Headers> onHttpUpgrade(HttpPrologue prologue, Headers headers) {
            upgrade = headers;
            try {
                String named = namedBy(prologue.uriPath().path(), headers);
                if (named != null) {
                    router.admit(named);
                }
                databaseId = named == null && databases.ids().size() == 1 ? databases.mainId() : named;
                return Optional.empty();
            } catch (Rejection rejection) {
                throw rejection.ofUpgrade();
            }
        }

        @Override
        public void onOpen(WsSession session) {
            if (databaseId == null) {
                socket = new AwaitingHello();
            } else {
                open(databaseId, session);
            }
        }

        private WsListener open(String id, WsSession session) {
            PeerInfo connected = session.socketContext().remotePeer();
            PeerAddress client = router.clientOf(upgrade, new PeerAddress(connected.host(), connected.port()));
            try {
                WsListener forwarded = router.forward(id, upgrade, client);
                socket = forwarded != null ? forwarded : socketOf(databases.require(id), client);
            } catch (Rejection unavailable) {
                session.close(WsCloseCodes.TRY_AGAIN_LATER, "the database is not available");
                throw new CloseConnectionException(unavailable.failure().description(), unavailable);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CloseConnectionException("the server is stopping", e);
            }
            socket.onOpen(session);
            return socket;
        }

        private SyncSocket socketOf(HostedDatabase database, PeerAddress client) {
            return new SyncSocket(
                    new ClaimingVerifier(
                            credentials.of(database).verifierFor(upgrade), admission, database, Connection.current()),
                    database.open().sync()::attach,
                    client);
        }
    }

    /**
     * Counts the connection of a verified device towards its user's share. Beyond the share the device still syncs, but
     * may be evicted when the port is full.
     */
    private record ClaimingVerifier(
            HelloVerifier verifier,
            Admission admission,
            HostedDatabase database,
            @Nullable Connection connection) implements HelloVerifier {
        @Override
        public void prepare(byte[] credential) {
            verifier.prepare(credential);
        }

        @Override
        public Grant verify(PeerKey device, byte[] credential) {
            Grant grant = verifier.verify(device, credential);
            if (connection != null) {
                Client user = new Client(database.id(), "user:" + grant.userId(), Client.Kind.of(grant.permissions()));
                Lease lease = admission.shareOf(user, database).tryTake(Resource.CONNECTIONS);
                if (lease != null) {
                    connection.claim(lease::close);
                }
            }
            return grant;
        }
    }
}
