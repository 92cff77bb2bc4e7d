package io.ibid.bench.wire;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.Link;
import io.ibid.core.env.Links;
import io.ibid.peer.transport.Transport;
import io.ibid.peer.transport.stream.PeerAddress;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * The links of sessions without the sessions: sockets, their threads and buffers. Each end has sent one frame and waits
 * for the next.
 */
final class BareLinks implements AutoCloseable {
    private static final byte[] GREETING = new byte[100];

    private final List<End> ends = new ArrayList<>();
    private final List<Link> links = new CopyOnWriteArrayList<>();
    private final CountDownLatch greeted;
    private final CountDownLatch closed;

    /** Stands in for one database, with a loop of its own that writes to the sockets. */
    private record End(ExecutorService loop, Transport transport) {
        static End open() {
            ExecutorService loop = Executors.newSingleThreadExecutor();
            KeyPair keys = deviceKeys();
            return new End(loop, new Transport(loop, loop, () -> keys, "links", null));
        }

        private static KeyPair deviceKeys() {
            try {
                return KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
            } catch (NoSuchAlgorithmException e) {
                throw new AssertionError(e);
            }
        }

        void close() {
            transport.close();
            loop.close();
        }
    }

    /** @param count the number of ends that connect to one further end */
    BareLinks(int count) {
        closed = new CountDownLatch(2 * count);
        greeted = new CountDownLatch(2 * count);
        for (int i = 0; i <= count; i++) {
            ends.add(End.open());
        }
        Transport hub = ends.getFirst().transport();
        Transport.Listener listener = hub.listen(PeerAddress.parse("127.0.0.1:0"), this::begin);
        for (End end : ends.subList(1, ends.size())) {
            end.transport().dial(listener.address().toString(), new Links.Dialler() {
                @Override
                public Link.Handler connected(Link link) {
                    return begin(link);
                }

                @Override
                public void failed(ConnectionFailure failure) {
                    throw new AssertionError(failure.text());
                }
            });
        }
    }

    private Link.Handler begin(Link link) {
        links.add(link);
        link.send(GREETING, true);
        return new Link.Handler() {
            @Override
            public void received(byte[] frame) {
                greeted.countDown();
            }

            @Override
            public void drained() {}

            @Override
            public void closed(String reason) {
                closed.countDown();
            }
        };
    }

    /** Waits until all links are connected. */
    void await() throws InterruptedException {
        greeted.await();
    }

    /** Closes the links, and keeps their ends. */
    void hangUp() throws InterruptedException {
        links.forEach(link -> link.close("measured"));
        closed.await();
        links.clear();
    }

    @Override
    public void close() {
        ends.forEach(End::close);
    }
}
