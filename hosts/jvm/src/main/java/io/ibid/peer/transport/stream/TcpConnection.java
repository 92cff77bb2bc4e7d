package io.ibid.peer.transport.stream;

import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;

/**
 * An unread connection of the peer port. In a cluster that port outlives the database, and may belong to another
 * server.
 */
public final class TcpConnection {
    public final Socket socket;

    public TcpConnection(Socket accepted) {
        this.socket = accepted;
    }

    /**
     * Wraps a connection that another server has accepted from {@code remote}, and whose bytes it forwards through the
     * pipe.
     */
    public static TcpConnection carriedBy(MessagePipe pipe, InetSocketAddress remote) {
        try {
            return new TcpConnection(new PipeSocket(pipe, remote));
        } catch (SocketException e) {
            throw new UncheckedIOException(e);
        }
    }
}
