package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.database.Database;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.image.SignedVersion;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.function.Function;

/**
 * A server and a crew's tablets. All read everything, and write the orders whose id starts with their name or with
 * {@code shared}. Only the purser writes refunds, and any order.
 */
final class CrewLab {
    static final String ORDERS = "orders";
    static final String REFUNDS = "refunds";
    static final String PURSER = "purser";
    static final String[] QUERIES = {"SELECT * FROM orders", "SELECT * FROM refunds"};

    final Shops shops;
    final Lab lab;
    final SimulatedPeer server;

    CrewLab(Lab lab) {
        this.shops = new Shops(lab);
        this.lab = lab;
        this.server = shops.server;
        lab.recordFrames();
    }

    static Permissions rightsOf(String user) {
        String written = user.equals(PURSER)
                ? "\"orders\": [\"true\"], \"refunds\": [\"true\"]"
                : "\"orders\": [\"starts_with(_id, '" + user + "/')\", \"starts_with(_id, 'shared/')\"]";
        return Permissions.parse("""
                {"read": {"queriesByCollection": {"orders": ["true"], "refunds": ["true"]}},
                 "write": {"queriesByCollection": {%s}}}""".formatted(written));
    }

    Grant grant(String user, Permissions permissions, long lifetimeMs) {
        return new Grant(user, permissions, Value.Struct.EMPTY, false, shops.wallMs(), shops.wallMs() + lifetimeMs);
    }

    Grant grant(String user) {
        return grant(user, rightsOf(user), 86_400_000);
    }

    SimulatedPeer tablet(String user, SimulatedPeer... dials) {
        return tablet(grant(user), dials);
    }

    /** Returns a tablet that may write nothing. */
    SimulatedPeer reader(SimulatedPeer... dials) {
        Permissions readOnly = Permissions.parse("{\"read\": {\"everything\": true}}");
        return tablet(grant("reader", readOnly, 86_400_000), dials);
    }

    SimulatedPeer tablet(Grant grant, SimulatedPeer... dials) {
        SimulatedPeer tablet = lab.peer(false);
        tablet.logIn(grant);
        start(tablet, dials);
        return tablet;
    }

    void restart(SimulatedPeer tablet, SimulatedPeer... dials) {
        tablet.die(true);
        start(tablet, dials);
    }

    /** A tablet is configured for the server, whether or not it reaches that server. */
    private void start(SimulatedPeer tablet, SimulatedPeer... dials) {
        lab.start(tablet, List.of(dials), QUERIES);
        database(tablet).sync().deliveries().expectServer();
    }

    static Database database(SimulatedPeer peer) {
        return Lab.process(peer).database();
    }

    void connect(SimulatedPeer from, SimulatedPeer to) {
        database(from).sync().connect(to.address());
        lab.run(2_000);
    }

    void disconnect(SimulatedPeer from, SimulatedPeer to) {
        database(from).sync().disconnect(to.address());
        lab.run(100);
    }

    void sell(SimulatedPeer tablet, String id, int total) {
        lab.write(tablet, t -> Lab.insert(t, ORDERS, id, "total", total));
        lab.run(2_000);
    }

    static String total(SimulatedPeer peer, String id) {
        return Lab.field(peer, ORDERS, id, "total");
    }

    static DocumentKey order(String id) {
        return new DocumentKey(ORDERS, DocumentId.of(Value.of(id)));
    }

    static List<SignedVersion> signedVersions(SimulatedPeer peer, String id) {
        try (Published now = database(peer).published()) {
            Record record = now.record(order(id));
            return record == null ? List.of() : SignedVersion.of(now.image(), record);
        }
    }

    List<Message.Entry> entries(SimulatedPeer from, SimulatedPeer to) {
        return lab.sent.stream()
                .filter(frame ->
                        frame.from().equals(from.address()) && frame.to().equals(to.address()))
                .flatMap(frame -> frame.messages().stream())
                .filter(Message.Chunk.class::isInstance)
                .flatMap(chunk -> ((Message.Chunk) chunk).entries().stream())
                .toList();
    }

    /** Replaces each entry that arrives at the peer in its later sessions, as a modified sender would. */
    static void replaceEntries(SimulatedPeer at, Function<Message.Entry, List<Message.Entry>> change) {
        database(at).sync().intercept(new Interceptor() {
            @Override
            public Message inbound(SessionContext session, Message message) {
                if (!(message instanceof Message.Chunk c)) {
                    return message;
                }
                List<Message.Entry> entries = c.entries().stream()
                        .flatMap(entry -> change.apply(entry).stream())
                        .toList();
                return new Message.Chunk(
                        c.lane(), c.sequence(), c.readAt(), c.tags(), c.length(), entries, c.checkpoint());
            }
        });
    }

    /** Checks that no peer has refused a change, that every store is intact, and that sync comes to rest. */
    void assertQuiet() {
        assertThat(lab.labels()).doesNotContain("REFUSED");
        assertIdle();
        for (SimulatedPeer peer : lab.peers) {
            if (peer.process() != null) {
                try (Published state = database(peer).published()) {
                    assertThat(Check.run(state.image().snapshot())).isEmpty();
                }
            }
        }
    }

    void assertIdle() {
        lab.run(5_000);
        int earlier = lab.labels().size();
        lab.run(20_000);
        assertThat(lab.labels().stream().skip(earlier)).doesNotContain("CHUNK", "NEED", "FORGET", "PERMIT");
    }
}
