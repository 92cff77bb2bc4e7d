package io.ibid.runtime.login;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.error.IbidException;
import io.ibid.runtime.link.ServerAddress;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/** The host's HTTP client, as far as logins need it. Its methods are called on the loop, and do not block. */
public interface LoginHttp {
    /** Returns a connection for the requests of one login. It connects at its first request. */
    Connection open(ServerAddress server);

    /** Sets the number that later logins and WebSockets send to load balancers; 0 for none. */
    void setRoutingHint(long hint);

    /** Carries one request at a time. */
    interface Connection {
        /** @param json the body of a POST; null for a GET */
        void send(URI uri, @Nullable String json, Listener listener);

        /** Cancels the request in flight. */
        void close();
    }

    /** Receives one response. The host may call it on any thread, but on one at a time. */
    interface Listener {
        void onBytes(byte[] piece);

        void onComplete(int status);

        void onFailure(ConnectionFailure failure);

        /** Reports that the host does not send the request, such as to another machine without TLS. */
        void onForbidden(IbidException reason);
    }
}
