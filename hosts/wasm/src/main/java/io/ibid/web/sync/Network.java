package io.ibid.web.sync;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.runtime.login.LoginHttp;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP requests and WebSockets of the host. A listener is called between two tasks of the loop, and never after its
 * request or socket was closed.
 */
public interface Network {
    /** @param json the body of a POST; null for a GET */
    Request request(String url, @Nullable String json, LoginHttp.Listener listener);

    /** @param probeUrl the URL of a GET that explains a failed dial, since a WebSocket reports no cause */
    Socket connect(String url, String probeUrl, SocketListener listener);

    interface Request {
        void close();
    }

    interface Socket {
        void send(byte[] message);

        /** Returns the number of bytes that the host has not handed to the network yet. */
        long bufferedBytes();

        /** Closes the socket after the messages that were sent. */
        void close();
    }

    interface SocketListener {
        void onOpen();

        void onMessage(byte[] message);

        /** Reports that the dial has failed, or that the connection has ended. */
        void onClose(ConnectionFailure cause);
    }
}
