package io.ibid.server.sync;

import io.helidon.http.Headers;
import io.helidon.websocket.WsListener;
import io.ibid.peer.transport.stream.PeerAddress;
import org.jspecify.annotations.Nullable;

/** Decides on which server the WebSocket of a device is served. */
public interface DeviceRouter {
    /** Serves every device on this server. */
    DeviceRouter LOCAL = (databaseId, upgrade, client) -> null;

    /**
     * Returns the listener that forwards the WebSocket to the database's leader, or null if this server hosts the
     * database. May block.
     *
     * @throws Rejection if no server can accept the device now
     */
    @Nullable
    WsListener forward(String databaseId, Headers upgrade, PeerAddress client) throws InterruptedException;

    /**
     * Runs before the upgrade, if the URL names the database.
     *
     * @throws Rejection if the device must go to another server
     */
    default void admit(String databaseId) {}

    /**
     * Returns the address of the device, which differs from that of the connection if another server forwards the
     * device.
     */
    default PeerAddress clientOf(Headers upgrade, PeerAddress connected) {
        return connected;
    }
}
