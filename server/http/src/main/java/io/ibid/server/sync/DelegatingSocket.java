package io.ibid.server.sync;

import io.helidon.common.buffers.BufferData;
import io.helidon.websocket.WsListener;
import io.helidon.websocket.WsSession;

/**
 * A listener that passes every event to another listener, which it chooses while the connection opens. Confined to the
 * connection's thread.
 */
class DelegatingSocket implements WsListener {
    WsListener socket = new WsListener() {};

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
