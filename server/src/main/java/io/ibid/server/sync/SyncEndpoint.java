package io.ibid.server.sync;

import io.helidon.common.buffers.BufferData;
import io.helidon.http.HeaderNames;
import io.helidon.http.Headers;
import io.helidon.http.HttpPrologue;
import io.helidon.webserver.websocket.WsRouting;
import io.helidon.websocket.WsListener;
import io.helidon.websocket.WsSession;
import io.helidon.websocket.WsUpgradeException;
import io.ibid.server.auth.DeviceTokens;
import io.ibid.server.database.Databases;
import io.ibid.server.database.HostedDatabase;
import io.ibid.server.database.PerDatabase;
import java.time.InstantSource;
import java.util.Optional;

/** Accepts the WebSockets at {@code /_ditto} and {@code /<database>/_ditto}, and gives each to its database. */
public final class SyncEndpoint {
    private static final String PATH = "/_ditto";

    private final Databases databases;
    private final PerDatabase<DeviceTokens> tokens;
    private final InstantSource clock;

    public SyncEndpoint(Databases databases, PerDatabase<DeviceTokens> tokens, InstantSource clock) {
        this.databases = databases;
        this.tokens = tokens;
        this.clock = clock;
    }

    public void addTo(WsRouting.Builder sockets) {
        sockets.endpoint(PATH, Connection::new).endpoint("/{database}" + PATH, Connection::new);
    }

    private SyncSocket socketOf(HostedDatabase database) {
        return new SyncSocket(tokens.of(database), clock, database.open().sync()::attach);
    }

    /** Chooses the database of one connection, then delegates to its socket. Confined to the connection's thread. */
    private final class Connection implements WsListener {
        private WsListener socket = new WsListener() {};

        /** The web server treats a rejected upgrade as an ordinary request, which gets 404 with the reason. */
        @Override
        public Optional<Headers> onHttpUpgrade(HttpPrologue prologue, Headers headers) {
            String path = prologue.uriPath().path();
            HostedDatabase named;
            if (path.equals(PATH)) {
                named = databases.findByHost(headers.first(HeaderNames.HOST).orElse(null));
            } else {
                named = databases.find(path.substring(1, path.length() - PATH.length()));
                if (named == null) {
                    throw new WsUpgradeException("no database is served at " + path);
                }
            }
            socket = socketOf(named != null ? named : databases.main());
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
