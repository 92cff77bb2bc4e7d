package io.ibid.web.sync;

import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.LoginHttp;
import io.ibid.runtime.login.LoginProtocol;
import java.net.URI;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Sends the requests of logins through the host's network, and adds the routing hint to every URL. */
public final class ServerClient implements LoginHttp {
    private final Network network;
    private long routingHint;

    public ServerClient(Network network) {
        this.network = network;
    }

    @Override
    public void setRoutingHint(long hint) {
        routingHint = hint;
    }

    @Override
    public Connection open(ServerAddress server) {
        return new Connection() {
            private Network.Request request = () -> {};

            @Override
            public void send(URI uri, @Nullable String json, Listener listener) {
                if (isSafe(server)) {
                    request = network.request(urlOf(uri), json, listener);
                } else {
                    listener.onForbidden(server.tlsRequired());
                }
            }

            @Override
            public void close() {
                request.close();
            }
        };
    }

    /** Opens a WebSocket to the server. The URL of the challenge explains a failed dial. */
    Network.Socket connect(ServerAddress server, Network.SocketListener listener) {
        return network.connect(urlOf(server.uri()), urlOf(server.http(LoginProtocol.CHALLENGE_PATH)), listener);
    }

    /** The hint is a parameter, because a browser's WebSocket cannot send headers. */
    private String urlOf(URI uri) {
        return routingHint == 0 ? uri.toString() : uri + "?routing_hint=" + routingHint;
    }

    /** Returns whether the server uses TLS or is on this machine. A browser resolves no names, so the name decides. */
    static boolean isSafe(ServerAddress server) {
        String host = server.uri().getHost().toLowerCase(Locale.ROOT);
        return server.isSecure()
                || host.equals("localhost")
                || host.endsWith(".localhost")
                || host.equals("[::1]")
                || (host.startsWith("127.") && host.chars().allMatch(each -> each == '.' || Character.isDigit(each)));
    }
}
