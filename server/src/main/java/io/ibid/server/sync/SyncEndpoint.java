package io.ibid.server.sync;

import static io.ibid.core.threshold.SyncThreshold.HANDSHAKE_TIMEOUT_MS;

import io.helidon.common.buffers.BufferData;
import io.helidon.http.HeaderNames;
import io.helidon.http.Headers;
import io.helidon.http.HttpPrologue;
import io.helidon.webserver.websocket.WsRouting;
import io.helidon.websocket.WsListener;
import io.helidon.websocket.WsSession;
import io.ibid.core.error.IbidException;
import io.ibid.core.sync.wire.FrameReader;
import io.ibid.core.sync.wire.Message;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.thread.Watchdog;
import io.ibid.peer.transport.ServerAddress;
import io.ibid.server.auth.DeviceCredentials;
import io.ibid.server.database.Databases;
import io.ibid.server.database.HostedDatabase;
import io.ibid.server.database.PerDatabase;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Refusal;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Accepts the WebSockets at {@code /_ditto} and {@code /<database>/_ditto}, and gives each to its database: the one that its path or host name names, or else the one that its HELLO names. */
public final class SyncEndpoint {
    private static final String PATH = "/_ditto";

    private final Databases databases;
    private final PerDatabase<DeviceCredentials> credentials;

    public SyncEndpoint(Databases databases, PerDatabase<DeviceCredentials> credentials) {
        this.databases = databases;
        this.credentials = credentials;
    }

    public void addTo(WsRouting.Builder sockets) {
        sockets.endpoint(PATH, Connection::new).endpoint("/{database}" + PATH, Connection::new);
        OpenDatabase main = databases.main().open();
        if (!main.options().server() && main.sync().mayLeaveMachine()) { // a peer without a credential cannot run TLS
            String path = PATH + ServerAddress.PEER_PATH;
            sockets.endpoint(path, this::newPeerSocket).endpoint("/{database}" + path, this::newPeerSocket);
        }
    }

    /** Other small peers authenticate by TLS inside the WebSocket, so the socket itself verifies no HELLO. */
    private SyncSocket newPeerSocket() {
        return new SyncSocket(
                (device, credential) -> {
                    throw new IllegalStateException("a WebSocket between peers has no logins");
                },
                databases.main().open().sync()::attachPeer);
    }

    private SyncSocket socketOf(HostedDatabase database, Headers upgrade) {
        return new SyncSocket(
                credentials.of(database).verifierFor(upgrade), database.open().sync()::attach);
    }

    private @Nullable HostedDatabase namedBy(String path, Headers headers) {
        try {
            if (path.equals(PATH)) {
                return databases.findByHost(headers.first(HeaderNames.HOST).orElse(null));
            }
            HostedDatabase named = databases.find(path.substring(1, path.length() - PATH.length()));
            if (named == null) {
                throw Failure.notFound("no database is served at " + path).refusal();
            }
            return named;
        } catch (Refusal refusal) {
            throw refusal.ofUpgrade();
        }
    }

    /** Whatever names no open database goes to the main one, whose session tells the device what is wrong. */
    private HostedDatabase namedByHello(byte[] frame) {
        try {
            FrameReader reader = new FrameReader();
            reader.open(frame);
            HostedDatabase named =
                    reader.next() instanceof Message.Hello hello ? databases.find(hello.databaseId()) : null;
            return named != null ? named : databases.main();
        } catch (IbidException | Refusal unusable) {
            return databases.main();
        }
    }

    /** Chooses the database of one connection, then delegates to its socket. Confined to the connection's thread. */
    private final class Connection implements WsListener {
        private WsListener socket = new WsListener() {};

        /** Stands in for the socket until the first message names the database. A device sends its HELLO without waiting for ours. */
        private final class AwaitingHello implements WsListener {
            /** An interrupt closes the connection. */
            private final Watchdog timeout = new Watchdog(HANDSHAKE_TIMEOUT_MS, Thread.currentThread()::interrupt);

            private final Headers upgrade;

            AwaitingHello(Headers upgrade) {
                this.upgrade = upgrade;
            }

            @Override
            public void onMessage(WsSession session, BufferData data, boolean last) {
                byte[] frame = data.readBytes();
                open(namedByHello(frame), session).onMessage(session, BufferData.create(frame), last);
            }

            @Override
            public void onMessage(WsSession session, String text, boolean last) {
                open(databases.main(), session).onMessage(session, text, last);
            }

            private WsListener open(HostedDatabase database, WsSession session) {
                timeout.close();
                socket = socketOf(database, upgrade);
                socket.onOpen(session);
                return socket;
            }
        }

        @Override
        public Optional<Headers> onHttpUpgrade(HttpPrologue prologue, Headers headers) {
            HostedDatabase named = namedBy(prologue.uriPath().path(), headers);
            if (named != null || databases.hasOnlyMain()) {
                socket = socketOf(named != null ? named : databases.main(), headers);
            } else {
                socket = new AwaitingHello(headers);
            }
            return Optional.empty();
        }

        @Override
        public void onOpen(WsSession session) {
            socket.onOpen(session);
        }

        @Override
        public void onMessage(WsSession session, BufferData data, boolean last) {
            socket.onMessage(session, data, last);
        }

        @Override
        public void onMessage(WsSession session, String text, boolean last) {
            socket.onMessage(session, text, last);
        }

        @Override
        public void onPing(WsSession session, BufferData data) {
            socket.onPing(session, data);
        }

        @Override
        public void onClose(WsSession session, int status, String reason) {
            socket.onClose(session, status, reason);
        }

        @Override
        public void onError(WsSession session, Throwable error) {
            socket.onError(session, error);
        }
    }
}
