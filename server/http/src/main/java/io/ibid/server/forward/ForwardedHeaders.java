package io.ibid.server.forward;

import io.helidon.http.Header;
import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.http.Headers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.transport.stream.PeerAddress;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Rejection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Set;

/**
 * The headers with which one server tells another whose request it forwards. They are ignored on the port for clients.
 */
final class ForwardedHeaders {
    /** {@code HOST:PORT} of the client, or {@link #SERVER}. */
    static final HeaderName CLIENT = HeaderNames.create("Ibid-Client");

    /** The database that the forwarder has chosen. Its main database may differ from the leader's. */
    static final HeaderName DATABASE = HeaderNames.create("Ibid-Database");

    /** Replaces the client's address in a request that the other server makes itself. */
    static final String SERVER = "server";

    /** A value of {@code Host} that names no database. */
    static final String NO_HOST = "0.0.0.0";

    /**
     * The status with which a server that does not lead the database rejects a forwarded request, before the request
     * has any effect.
     */
    static final int MISDIRECTED = 421;

    /** Headers that describe one connection or the framing of one message, and those that the forwarder sets itself. */
    private static final Set<String> NOT_PASSED_ON = Set.of(
            "connection",
            "keep-alive",
            "proxy-connection",
            "te",
            "trailer",
            "transfer-encoding",
            "content-length",
            "expect",
            "upgrade",
            "date",
            CLIENT.lowerCase(),
            DATABASE.lowerCase());

    private final boolean isExposed;

    /**
     * Creates the headers' builder.
     *
     * @param isExposed whether other machines can reach the port for clients
     */
    ForwardedHeaders(boolean isExposed) {
        this.isExposed = isExposed;
    }

    static boolean isPassedOn(HeaderName name) {
        return !NOT_PASSED_ON.contains(name.lowerCase()) && !name.lowerCase().startsWith("sec-websocket-");
    }

    /** Builds the head of a forwarded request. The caller adds the headers that describe the body. */
    RequestHead head(String method, String target, Headers original, PeerAddress client, String databaseId) {
        RequestHead head = new RequestHead(method, target);
        for (Header header : original) {
            if (isPassedOn(header.headerName())) {
                header.allValues().forEach(value -> head.add(header.name(), value));
            }
        }
        if (!original.contains(HeaderNames.HOST)) {
            head.add("Host", NO_HOST);
        }
        if (isExposed) {
            // Without this header, a leader that listens on loopback would treat the client as local, and grant it a
            // development login.
            head.add("Via", "1.1 ibid");
        }
        return head.add(CLIENT.defaultCase(), client.toString()).add(DATABASE.defaultCase(), databaseId);
    }

    static boolean isFromServer(Headers request) {
        return request.first(CLIENT).filter(SERVER::equals).isPresent();
    }

    static PeerAddress client(Headers request) {
        return PeerAddress.parse(request.first(CLIENT).orElse(""));
    }

    static InetSocketAddress clientSocket(Headers request) {
        PeerAddress client = client(request);
        try {
            return new InetSocketAddress(InetAddress.getByName(client.host()), client.port());
        } catch (UnknownHostException e) {
            throw new IbidException(ErrorCode.VALIDATION, "a forwarded request has the invalid client " + client, e);
        }
    }

    /** Returns an address without its IPv6 scope, which means nothing on another machine. */
    static PeerAddress address(InetAddress client, int port) {
        return new PeerAddress(client.getHostAddress().split("%", 2)[0], port);
    }

    static Rejection misdirected(String databaseId) {
        return new Failure(MISDIRECTED, "cluster/not-leader", "this server does not lead the database " + databaseId)
                .with("Connection", "close")
                .rejection();
    }
}
