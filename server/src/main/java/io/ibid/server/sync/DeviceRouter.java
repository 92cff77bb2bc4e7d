package io.ibid.server.sync;

import io.helidon.http.Headers;
import io.helidon.websocket.WsListener;
import io.ibid.peer.transport.stream.PeerAddress;
import org.jspecify.annotations.Nullable;

/** Decides on which server the WebSocket of a device is served. */
public interface DeviceRouter {
    /** Serves every device here. */
    DeviceRouter LOCAL = (databaseId, upgrade, client) -> null;

    /**
     * Returns the listener that forwards the WebSocket to the database's leader, or null if the database is hosted
     * here. May block.
     *
     * @throws Refusal if no server can take the device now
     */
    @Nullable
    WsListener forward(String databaseId, Headers upgrade, PeerAddress client) throws InterruptedException;

    /**
     * Runs before the upgrade, when the URL names the database.
     *
     * @throws Refusal if the device must go elsewhere
     */
    default void admit(String databaseId) {}

    /** The address of the device, which differs from that of the connection if another server forwards it. */
    default PeerAddress clientOf(Headers upgrade, PeerAddress connected) {
        return connected;
    }
}
