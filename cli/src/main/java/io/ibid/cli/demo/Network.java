package io.ibid.cli.demo;

import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.server.ServerOptions;
import io.ibid.transfer.message.CommandFailure;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The members of the demo and their cables. The server is the centre of a star. Ben is connected only to Anna, and
 * reaches all other members through her:
 *
 * <pre>
 * ben ── anna ── server ── carla
 * </pre>
 *
 * Further peers connect alternately to the server and to the previous peer.
 */
final class Network implements AutoCloseable {
    private static final List<String> NAMES =
            List.of("anna", "ben", "carla", "dora", "emil", "frida", "georg", "hanna", "igor", "jana");

    private final Path directory;
    private final String apiKey;
    private final List<Member> members = new CopyOnWriteArrayList<>();
    private final List<Link> links = new CopyOnWriteArrayList<>();
    private boolean isClosed;

    /** The cable through which one member dials another. */
    record Link(Member dialer, Member listener, Cable cable) {
        String id() {
            return dialer.name() + "-" + listener.name();
        }
    }

    /** Takes ownership of the directory, and deletes it when it is closed. */
    Network(Path directory) {
        this.directory = directory;
        this.apiKey = DemoServer.newApiKey();
    }

    /**
     * Starts the server and the peers.
     *
     * @param peers 3 to 10
     * @param http the server's HTTP port
     */
    void start(int peers, ServerOptions http) {
        addServer(http.operatorKey(apiKey).developmentToken(apiKey).extraRoutes(new DemoRoutes(this).all()));
        for (int i = 0; i < peers; i++) {
            Member listener = i == 1 || i > 2 && i % 2 == 0 ? members.getLast() : members.getFirst();
            addPeer(NAMES.get(i), listener);
        }
    }

    private synchronized void addServer(ServerOptions http) {
        requireOpen();
        add(DemoServer.NAME, DemoServer.start(directory.resolve(DemoServer.NAME), http, DemoServer.HAS_DEMO_ROUTES));
    }

    private synchronized void addPeer(String name, Member listener) {
        requireOpen();
        Cable cable = new Cable(name + " ── " + listener.name(), listener.peerAddress());
        List<String> arguments = List.of(
                "peer",
                "--data=" + directory.resolve(name),
                "--device-name=" + name,
                // A peer without a login cannot verify a server behind a relay.
                "--parameter=remote_query_trust_peers=true",
                "--listen=127.0.0.1:0",
                "--connect=" + cable.address(),
                "--http=127.0.0.1:0",
                "--api-key=" + apiKey,
                "--dev-token=" + apiKey,
                "--subscribe=SELECT * FROM " + Documents.COLLECTION,
                "--subscribe=SELECT * FROM " + Note.COLLECTION);
        try {
            Member peer = add(name, PeerProcess.start(name, directory.resolve(name + ".log"), arguments));
            links.add(new Link(peer, listener, cable));
        } catch (RuntimeException e) {
            cable.close();
            throw e;
        }
    }

    /** Fails if another thread has closed the network, because a member that started later would outlive it. */
    private void requireOpen() {
        if (isClosed) {
            throw CommandFailure.failure("the demo was stopped");
        }
    }

    private Member add(String name, Endpoint endpoint) {
        Member member = new Member(name, endpoint, apiKey);
        members.add(member);
        return member;
    }

    static int peersMax() {
        return NAMES.size();
    }

    String apiKey() {
        return apiKey;
    }

    /** Returns the members, the server first. */
    List<Member> members() {
        return members;
    }

    Member member(String name) {
        return members.stream()
                .filter(member -> member.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError(name));
    }

    List<Link> links() {
        return links;
    }

    List<Cable> cables() {
        return links.stream().map(Link::cable).toList();
    }

    void cut() {
        cables().forEach(Cable::cut);
    }

    void reconnect() {
        cables().forEach(Cable::reconnect);
    }

    /** Fails if a member's process has ended, and names that member. */
    void requireAlive() {
        for (Member member : members) {
            if (!member.isAlive()) {
                throw CommandFailure.failure("the process of " + member.name() + " has ended");
            }
        }
    }

    /** Ends all processes and deletes their files. Idempotent, and any thread may call it. */
    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        members.reversed().forEach(Member::close);
        cables().forEach(Cable::close);
        FileTree.discard(directory);
    }
}
