package io.ibid.peer.transport.stream;

import static io.ibid.core.threshold.TransportThreshold.CONNECT_TIMEOUT_MS;

import io.ibid.peer.platform.Host;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;

/** Makes the outgoing TCP connections of sync and of logins, on the network that the {@link Host} chooses. */
public final class Sockets {
    private Sockets() {}

    /** Resolves the address if that is still to do, and connects. Blocks. */
    public static void connect(Socket socket, InetSocketAddress address) throws IOException {
        Host host = Host.current();

        InetSocketAddress remote = address.isUnresolved()
                ? new InetSocketAddress(host.resolve(address.getHostString()), address.getPort())
                : address;
        host.chooseNetwork(socket, remote.getAddress());
        socket.connect(remote, CONNECT_TIMEOUT_MS.intValue());
    }
}
