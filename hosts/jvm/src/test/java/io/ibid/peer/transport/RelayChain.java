package io.ibid.peer.transport;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Revocation;
import io.ibid.core.channel.ChannelLink;
import io.ibid.core.channel.SideChannel;
import io.ibid.core.env.Clock;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Timers;
import io.ibid.core.mesh.Connection;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.mesh.PeerDetails;
import io.ibid.core.mesh.PresenceGraph;
import io.ibid.core.mesh.SubscriptionSummary;
import io.ibid.core.remote.RemoteQueries;
import io.ibid.core.remote.RemoteRequest;
import io.ibid.core.remote.RemoteResponse;
import io.ibid.core.remote.RoutedQueries;
import io.ibid.core.route.Circuits;
import io.ibid.core.route.Tunnels;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.Value;
import io.ibid.peer.transport.tls.CertificateAuthority;
import io.ibid.peer.transport.tls.Identity;
import io.ibid.peer.transport.tls.PublicPoint;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.peer.transport.tls.TunnelTls;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.interfaces.ECPublicKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Peers in a row on one thread, with real circuits, tunnels and TLS. The first one sends remote queries to the last.
 * Each peer has dialled the one before it, and the test can read, change and hold back the frames of every link.
 */
final class RelayChain implements Clock, Timers {
    static final String STATEMENT = "SELECT * FROM salaries";

    final List<Peer> peers = new ArrayList<>();
    /** The requests that the last peer has run. */
    final List<RemoteRequest> requests = new ArrayList<>();

    final List<RemoteResponse> responses = new ArrayList<>();
    final List<Revocation> revocations = new ArrayList<>();
    Consumer<Consumer<RemoteResponse>> responder = done -> done.accept(new RemoteResponse.Rows(new byte[3]));
    int cancellations;
    long wallMs = System.currentTimeMillis();

    private final Deque<Runnable> events = new ArrayDeque<>();
    private final List<Runnable> timers = new ArrayList<>();

    final class Peer {
        final KeyPair keys = newKeys();
        final PeerKey key = PeerKey.of(PublicPoint.of((ECPublicKey) keys.getPublic()));
        final Circuits circuits = new Circuits(key, false);
        final List<End> ends = new ArrayList<>();
        final Tunnels tunnels;
        final RoutedQueries routed;
        Identity identity = Identity.ANONYMOUS;
        boolean isOldVersion;

        Peer(@Nullable SharedKey shared) {
            RemoteQueries queries = new RemoteQueries(RelayChain.this, () -> 5);
            queries.setHandler((request, requester, done) -> {
                requests.add(request);
                responder.accept(done);
                return () -> cancellations++;
            });
            tunnels = new Tunnels(
                    circuits,
                    () -> graphOf(this),
                    RelayChain.this::revocationOf,
                    RelayChain.this,
                    RelayChain.this,
                    RelayChain.this::offload);
            routed = new RoutedQueries(queries, tunnels);
            routed.start(new TunnelTls(keys, key.toString(), shared, () -> identity));
        }

        void logIn(CertificateAuthority authority, Grant grant) {
            identity = new Identity(Identity.Mode.CERTIFIED, authority.issue(key, grant), true);
        }

        End to(Peer other) {
            return ends.stream().filter(end -> end.remote == other).findFirst().orElseThrow();
        }
    }

    /** One peer's end of a link. */
    final class End implements ChannelLink {
        final Peer local;
        final Peer remote;
        final SideChannel.Handler handler;
        /** Every frame that the local peer has sent. */
        final List<byte[]> sent = new ArrayList<>();
        /** Replaces a frame by the frames that the remote peer receives. */
        Function<byte[], List<byte[]>> tamper = List::of;

        int bulkAllowance = Integer.MAX_VALUE;
        boolean isStalled;
        boolean isDialler;
        private final Deque<byte[]> queue = new ArrayDeque<>();

        End(Peer local, Peer remote, boolean isDialler) {
            this.local = local;
            this.remote = remote;
            this.isDialler = isDialler;
            this.handler = local.circuits.open(this);
            local.ends.add(this);
        }

        @Override
        public void send(byte[] frame) {
            sent.add(frame);
            queue.add(frame);
            events.add(this::deliver);
        }

        @Override
        public int bulkAllowance() {
            return bulkAllowance;
        }

        void deliver() {
            while (!isStalled && !queue.isEmpty()) {
                tamper.apply(queue.remove().clone()).forEach(remote.to(local).handler::received);
                if (queue.isEmpty()) {
                    handler.drained();
                }
            }
        }

        long sentBytes() {
            return sent.stream().mapToLong(frame -> frame.length).sum();
        }

        @Override
        public long queuedBytes() {
            return queue.stream().mapToLong(frame -> frame.length).sum();
        }

        @Override
        public PeerKey peerKey() {
            return remote.key;
        }

        @Override
        public Grant grant() {
            return Grant.UNRESTRICTED;
        }

        @Override
        public boolean usesLogins() {
            return false;
        }

        @Override
        public boolean isDialler() {
            return isDialler;
        }

        @Override
        public String transport() {
            return "tcp";
        }

        @Override
        public boolean isInScope(String collection) {
            return true;
        }

        @Override
        public boolean mayRead(DocumentKey key) {
            return true;
        }

        @Override
        public boolean mayWrite(DocumentKey key) {
            return true;
        }

        @Override
        public StoreId storeId() {
            return new StoreId(0, 1);
        }

        @Override
        public void reportFault(String description) {
            throw new AssertionError(description);
        }
    }

    RelayChain(int length, @Nullable SharedKey shared) {
        for (int i = 0; i < length; i++) {
            extend(shared);
        }
    }

    Peer extend(@Nullable SharedKey shared) {
        Peer next = new Peer(shared);
        if (!peers.isEmpty()) {
            link(next, peers.getLast());
        }
        peers.add(next);
        return next;
    }

    void link(Peer dialler, Peer listener) {
        var unusedForward = new End(dialler, listener, true);
        var unusedBack = new End(listener, dialler, false);
    }

    /** The end that peer number {@code from} sends on. */
    End end(int from, int to) {
        return peers.get(from).to(peers.get(to));
    }

    /** Both peers notice, but the presence graph still has the link. */
    void cut(int one, int other) {
        for (End end : List.of(end(one, other), end(other, one))) {
            end.isStalled = true;
            end.handler.closed();
        }
        run();
    }

    /** Sends a request, runs until the peers are idle, and returns an action that cancels the request. */
    Runnable send() {
        RemoteRequest request = new RemoteRequest(STATEMENT, false, Value.Struct.EMPTY);
        RemoteQueries.Limits limits = new RemoteQueries.Limits(90_000, bytes -> true);
        Runnable cancel = peers.getFirst().routed.send(peers.getLast().key, request, limits, responses::add);
        run();
        return cancel;
    }

    /** Sends a request, and returns the description of its failure, or "rows". */
    String outcome() {
        send();
        return lastOutcome();
    }

    String lastOutcome() {
        return responses.removeLast() instanceof RemoteResponse.Failed failed ? failed.description() : "rows";
    }

    void run() {
        while (!events.isEmpty()) {
            events.remove().run();
        }
    }

    void expireTimers() {
        while (!timers.isEmpty()) {
            timers.removeFirst().run();
            run();
        }
    }

    boolean hasTimers() {
        return !timers.isEmpty();
    }

    private PresenceGraph graphOf(Peer own) {
        PeerDetails details = new PeerDetails(0, SubscriptionSummary.NONE, null, false);
        PeerDescription description = new PeerDescription("", "", "0.1.0", "{}");
        return new PresenceGraph(
                false,
                connections(own),
                peers.stream()
                        .filter(peer -> peer != own)
                        .map(peer -> new PresenceGraph.Member(
                                peer.key, description, false, connections(peer), peer.isOldVersion ? null : details))
                        .sorted(Comparator.comparing(PresenceGraph.Member::key))
                        .toList());
    }

    private static List<Connection> connections(Peer peer) {
        return peer.ends.stream()
                .map(end -> new Connection(end.remote.key, end.transport()))
                .toList();
    }

    private @Nullable Revocation revocationOf(PeerKey device, Grant grant) {
        return revocations.stream()
                .filter(each -> each.matches(device, grant))
                .findFirst()
                .orElse(null);
    }

    private void offload(Runnable work, Consumer<@Nullable Throwable> done) {
        events.add(() -> {
            try {
                work.run();
            } catch (RuntimeException failure) {
                done.accept(failure);
                return;
            }
            done.accept(null);
        });
    }

    private static KeyPair newKeys() {
        try {
            return CertificateAuthority.newKeyPair();
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public Timer after(long delayMs, Runnable task) {
        timers.add(task);
        return () -> timers.remove(task);
    }

    @Override
    public long wallMs() {
        return wallMs;
    }

    @Override
    public long monotonicMs() {
        return 0;
    }
}
