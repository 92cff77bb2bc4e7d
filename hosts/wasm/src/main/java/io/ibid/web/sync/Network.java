package io.ibid.web.sync;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.runtime.login.LoginHttp;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP requests and WebSockets of the host. A listener is called between two turns of the loop, and not after a
 * close.
 */
public interface Network {
    /** @param json the body of a POST; null for a GET */
    Request request(String url, @Nullable String json, LoginHttp.Listener listener);

    /** @param probeUrl a GET that explains a failed dial, of which a WebSocket tells nothing */
    Socket connect(String url, String probeUrl, SocketListener listener);

    interface Request {
        void close();
    }

    interface Socket {
        void send(byte[] message);

        /** The bytes that the host has not handed to the network yet. */
        long bufferedBytes();

        /** Closes behind what was sent. */
        void close();
    }

    interface SocketListener {
        void onOpen();

        void onMessage(byte[] message);

        /** The dial has failed, or the connection has ended. */
        void onClose(ConnectionFailure cause);
    }
}
