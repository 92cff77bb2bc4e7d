package io.ibid.peer.transport;

import static io.ibid.core.threshold.TransportThreshold.PENDING_HANDSHAKES;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.Logs;
import io.ibid.peer.platform.Platform;
import io.ibid.peer.transport.link.OpenLinks;
import io.ibid.peer.transport.link.PeerAuthenticator;
import io.ibid.peer.transport.link.Rejections;
import io.ibid.peer.transport.link.SocketWire;
import io.ibid.peer.transport.stream.MessagePipe;
import io.ibid.peer.transport.stream.NetworkErrors;
import io.ibid.peer.transport.stream.PeerAddress;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import org.slf4j.Logger;

/** Authenticates the connections that other peers have dialled, and starts their links. Thread-safe. */
final class IncomingConnections {
    private static final Logger log = Logs.of(IncomingConnections.class);

    @FunctionalInterface
    private interface Handshake {
        SocketWire run() throws IOException;
    }

    /**
     * @param listener the name of the listener that has accepted the connection, for the log
     * @param address the remote host and port
     */
    private record Incoming(
            String listener, String address, Closeable connection, Handshake handshake, Transport.Acceptor acceptor) {
        String host() {
            return address.substring(0, address.lastIndexOf(':'))
                    .replace("[", "")
                    .replace("]", "");
        }
    }

    private final PeerAuthenticator authenticator;
    private final OpenLinks links;
    private final Rejections rejections;
    /** A pending handshake holds two threads. */
    private final int handshakesMax = Platform.current().hasVirtualThreads()
            ? PENDING_HANDSHAKES.intValue()
            : Math.max(1, PENDING_HANDSHAKES.intValue() / 4);

    private final Semaphore handshakes = new Semaphore(handshakesMax);
    private volatile BiConsumer<String, ConnectionFailure> rejectionListener = (address, failure) -> {};

    IncomingConnections(PeerAuthenticator authenticator, OpenLinks links, Rejections rejections) {
        this.authenticator = authenticator;
        this.links = links;
        this.rejections = rejections;
    }

    void whenHandshakeFails(BiConsumer<String, ConnectionFailure> listener) {
        rejectionListener = listener;
    }

    void accept(String listener, Socket socket, Transport.Acceptor acceptor) {
        Incoming incoming = new Incoming(
                listener,
                PeerAddress.of((InetSocketAddress) socket.getRemoteSocketAddress())
                        .toString(),
                socket,
                () -> authenticator.authenticate(socket, false, false),
                acceptor);
        if (authenticator.usesTls(socket.getInetAddress().isLoopbackAddress())) {
            startInBackground(incoming);
        } else {
            start(incoming);
        }
    }

    void accept(MessagePipe pipe, Transport.Acceptor acceptor) {
        startInBackground(new Incoming(
                pipe.transport(),
                pipe.remoteAddress(),
                pipe::close,
                () -> authenticator.authenticate(pipe, false),
                acceptor));
    }

    void acceptRadio(MessagePipe pipe, Transport.Acceptor acceptor) {
        startInBackground(new Incoming(
                pipe.transport(), pipe.remoteAddress(), pipe::close, () -> authenticator.acceptRadio(pipe), acceptor));
    }

    /** Runs a TLS handshake on a separate thread, since the caller must keep accepting or reading. */
    private void startInBackground(Incoming incoming) {
        if (PENDING_HANDSHAKES.observe(!handshakes.tryAcquire())) {
            warn(incoming, handshakesMax + " other TLS handshakes are pending");
            NetworkErrors.closeOrWarn(incoming.connection());
            return;
        }
        Platform.current().startIo("ibid-accept-" + incoming.listener(), () -> {
            try {
                if (start(incoming)) {
                    rejections.reset(incoming.host());
                }
            } finally {
                handshakes.release();
            }
        });
    }

    private boolean start(Incoming incoming) {
        int linksMax = Platform.current().linksMax();
        if (links.count() >= linksMax) {
            warn(incoming, linksMax + " links are open; more need the virtual threads of Java 21");
            NetworkErrors.closeOrWarn(incoming.connection());
            return false;
        }
        try {
            SocketWire wire = incoming.handshake().run();
            links.start(wire, false, authenticator.validityOf(wire), incoming.acceptor()::accepted);
            return true;

        } catch (IOException failed) {
            ConnectionFailure failure = NetworkErrors.classify(failed);
            links.onLoop(() -> rejectionListener.accept(incoming.address(), failure));
            if (failure.kind() != ConnectionFailure.Kind.ABANDONED) {
                warn(incoming, failure.text());
            } else if (rejections.isNew(incoming.host(), failure.text())) {
                log.info(
                        "{}: a connection from {} has ended: {}", incoming.listener(), incoming.host(), failure.text());
            }
            return false;
        }
    }

    private void warn(Incoming incoming, String cause) {
        if (rejections.isNew(incoming.host(), cause)) {
            log.warn("{}: rejected a connection from {}: {}", incoming.listener(), incoming.host(), cause);
        }
    }
}
