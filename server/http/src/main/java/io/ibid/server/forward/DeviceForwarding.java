package io.ibid.server.forward;

import static io.ibid.server.threshold.ForwardingThreshold.MEMBER_TIMEOUT_MS;

import io.helidon.http.Headers;
import io.helidon.http.WritableHeaders;
import io.helidon.webserver.websocket.WsRouting;
import io.helidon.websocket.WsListener;
import io.ibid.peer.transport.http.WebSocketFrame;
import io.ibid.peer.transport.stream.PeerAddress;
import io.ibid.peer.transport.stream.TcpConnection;
import io.ibid.server.http.Rejection;
import io.ibid.server.sync.ByteTunnel;
import io.ibid.server.sync.DeviceRouter;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the devices of both ports to their leader. The bytes of a TCP connection pass unread, so the device's TLS
 * ends at the leader, which alone authenticates the device. Thread-safe.
 */
final class DeviceForwarding implements DeviceRouter {
    private static final Logger LOG = LoggerFactory.getLogger(DeviceForwarding.class);
    private static final String TCP_PATH = "/_ditto/tcp";
    private static final int PIECE_BYTES = 16 << 10;

    private final ClusterDatabases databases;
    private final Leaders leaders;
    private final ForwardedHeaders headers;
    private final MemberConnections connections;

    DeviceForwarding(
            ClusterDatabases databases, Leaders leaders, ForwardedHeaders headers, MemberConnections connections) {
        this.databases = databases;
        this.leaders = leaders;
        this.headers = headers;
        this.connections = connections;
    }

    @Override
    public @Nullable WsListener forward(String databaseId, Headers upgrade, PeerAddress client)
            throws InterruptedException {
        return reach(databaseId, "/_ditto", upgrade, client) instanceof Leaders.Found.Elsewhere<Tunnel>(Tunnel tunnel)
                ? new ForwardedSocket(tunnel)
                : null;
    }

    private Leaders.Found<Tunnel> reach(String databaseId, String path, Headers original, PeerAddress client)
            throws InterruptedException {
        return leaders.reach(
                databaseId,
                leader -> Tunnel.open(
                        connections,
                        leader,
                        databaseId,
                        headers.head("GET", "/" + databaseId + path, original, client, databaseId)));
    }

    /** Takes over a connection of the peer port. Does not block. */
    void accept(Socket device) {
        Thread.ofVirtual().name("cluster-tcp-from-device").start(() -> {
            try {
                serve(device);
            } catch (IOException | Rejection | InterruptedException e) {
                LOG.debug("The connection of a device to the peer port has ended: {}", e.getMessage());
                close(device);
            }
        });
    }

    private void serve(Socket device) throws IOException, InterruptedException {
        PeerAddress client = ForwardedHeaders.address(device.getInetAddress(), device.getPort());
        switch (reach(databases.mainId(), TCP_PATH, WritableHeaders.create(), client)) {
            case Leaders.Found.Here<Tunnel>(Term term) ->
                term.database().open().sync().attachTcp(new TcpConnection(device));
            case Leaders.Found.Elsewhere<Tunnel>(Tunnel tunnel) -> {
                try (tunnel;
                        device) {
                    device.setTcpNoDelay(true);
                    Thread back =
                            Thread.ofVirtual().name("cluster-tcp-to-device").start(() -> copy(tunnel, device));
                    copy(device, tunnel);
                    back.join(MEMBER_TIMEOUT_MS.value());
                }
            }
        }
    }

    private static void copy(Socket device, Tunnel tunnel) throws IOException {
        InputStream in = device.getInputStream();
        byte[] piece = new byte[PIECE_BYTES];
        for (int count = in.read(piece); count >= 0; count = in.read(piece)) {
            tunnel.send(WebSocketFrame.BINARY, Arrays.copyOf(piece, count), true);
        }
        tunnel.finish();
    }

    private static void copy(Tunnel tunnel, Socket device) {
        try (device) {
            for (WebSocketFrame frame = tunnel.receive();
                    frame.opcode() != WebSocketFrame.CLOSE;
                    frame = tunnel.receive()) {
                device.getOutputStream().write(frame.payload());
            }
        } catch (IOException e) {
            LOG.debug("The connection of a forwarded device has ended: {}", e.getMessage());
        }
    }

    private static void close(Socket device) {
        try {
            device.close();
        } catch (IOException e) {
            LOG.warn("Cannot close the connection of a device: {}", e.getMessage());
        }
    }

    /** Makes the internal port accept the tunnels of TCP connections. */
    void addTunnelsTo(WsRouting.Builder sockets) {
        sockets.endpoint(
                "/{database}" + TCP_PATH,
                () -> new ByteTunnel(upgrade -> {
                    String id = upgrade.first(ForwardedHeaders.DATABASE).orElse("");
                    Term term = databases.term(id);
                    if (term == null) {
                        throw ForwardedHeaders.misdirected(id).ofUpgrade();
                    }
                    InetSocketAddress client = ForwardedHeaders.clientSocket(upgrade);
                    return pipe -> term.database().open().sync().attachTcp(TcpConnection.carriedBy(pipe, client));
                }));
    }
}
