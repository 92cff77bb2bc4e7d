package io.ibid.web.sync;

import io.ibid.peer.transport.login.LoginProtocol;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.web.engine.Loop;
import java.net.URI;
import java.util.Locale;

/** What the connections to all servers share: the network, the device's side of a login, and the routing hint. */
final class ServerClient {
    final Loop loop;
    final Network network;
    final LoginProtocol protocol;
    private long routingHint;

    ServerClient(Loop loop, Network network, LoginProtocol protocol) {
        this.loop = loop;
        this.network = network;
        this.protocol = protocol;
    }

    void setRoutingHint(long hint) {
        routingHint = hint;
    }

    /** The hint is a parameter, because a browser's WebSocket cannot send headers. */
    String urlOf(URI uri) {
        return routingHint == 0 ? uri.toString() : uri + "?routing_hint=" + routingHint;
    }

    /** As {@link ServerAddress#requireSafe} decides, but by the name alone, which a browser does not resolve for us. */
    static boolean isSafe(ServerAddress server) {
        String host = server.uri().getHost().toLowerCase(Locale.ROOT);
        return server.isSecure()
                || host.equals("localhost")
                || host.endsWith(".localhost")
                || host.equals("[::1]")
                || (host.startsWith("127.") && host.chars().allMatch(each -> each == '.' || Character.isDigit(each)));
    }
}
