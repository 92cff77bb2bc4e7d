package io.ibid.server.forward;

import io.helidon.http.Header;
import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.http.Headers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.transport.stream.PeerAddress;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Refusal;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Set;

/**
 * The headers with which one server tells another whose request it forwards. They mean nothing on the port for clients.
 */
final class ForwardedHeaders {
    /** {@code HOST:PORT} of the client, or {@link #SERVER}. */
    static final HeaderName CLIENT = HeaderNames.create("Ibid-Client");

    /** The database that the forwarder has chosen. Its main database may differ from the leader's. */
    static final HeaderName DATABASE = HeaderNames.create("Ibid-Database");

    /** In place of a client: the request is the other server's own. */
    static final String SERVER = "server";

    /** A value of {@code Host} that names no database. */
    static final String NO_HOST = "0.0.0.0";

    /**
     * The status with which a server that does not lead the database refuses a forwarded request, before it has any
     * effect.
     */
    static final int MISDIRECTED = 421;

    /** These describe one connection or the framing of one message, or are ours to set. */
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

    /** @param isExposed whether other machines can reach the port for clients */
    ForwardedHeaders(boolean isExposed) {
        this.isExposed = isExposed;
    }

    static boolean isPassedOn(HeaderName name) {
        return !NOT_PASSED_ON.contains(name.lowerCase()) && !name.lowerCase().startsWith("sec-websocket-");
    }

    /** The head of a forwarded request, to which the caller adds the headers of its body. */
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
            // A leader that listens on loopback would take the client for a local one, and grant it a development
            // login.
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

    /** Without the scope of an IPv6 address, which means nothing on another machine. */
    static PeerAddress address(InetAddress client, int port) {
        return new PeerAddress(client.getHostAddress().split("%", 2)[0], port);
    }

    static Refusal misdirected(String databaseId) {
        return new Failure(MISDIRECTED, "cluster/not-leader", "this server does not lead the database " + databaseId)
                .with("Connection", "close")
                .refusal();
    }
}
