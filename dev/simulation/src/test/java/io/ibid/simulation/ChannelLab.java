package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.database.Database;
import io.ibid.core.env.PeerKey;
import io.ibid.core.membership.Membership;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.removal.LoginOnDevice;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.RecordScan;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A chat whose admins may write their channel's members. Ann, Bob and Cat are the admins of channel {@code a}. Bob's
 * device reaches the server only through Cat's. Every credential permits everything, as an outdated one may, so only the
 * server's record of the logins limits a user.
 */
final class ChannelLab {
    static final String BOB = "{'channel': 'a', 'who': 'bob'}";
    static final String OF_BOB = " WHERE _id = " + BOB;
    static final String DELETE_BOB = "DELETE FROM members" + OF_BOB;
    static final String ADD_BOB = admin("a", "bob");

    private static final List<String> COLLECTIONS = List.of("members", "teams", "channels", "notes");
    static final PermissionsTemplate TEMPLATE = PermissionsTemplate.parseWithoutClaims((Value.Struct) Json.parse("""
            {"sets": [
              {"name": "me", "query": "SELECT _id FROM users WHERE _id = :user"},
              {"name": "teams", "query": "SELECT _id.team FROM teams WHERE _id.who = :user"},
              {"name": "extra", "query": "SELECT channels FROM teams WHERE _id.who = :user", "flatten": true},
              {"name": "listed", "query": "SELECT _id FROM channels WHERE :user IN admins"},
              {"name": "led", "query": "SELECT _id.channel FROM members WHERE (_id.who = :user OR _id.who IN :teams) \
            AND role = 'admin' AND coalesce(ended, 0) = 0 AND coalesce(begins, 0) <= clock() AND (until IS MISSING OR until > clock())"},
              {"name": "guest", "query": "SELECT _id.channel FROM members WHERE _id.who = :user AND role = 'guest' AND until > clock()"}],
             "read": {"queriesByCollection": {"notes": ["_id IN {{guest}}"]}},
             "write": {"queriesByCollection": {
               "members": ["_id.channel IN {{led}}", "_id.channel IN {{listed}}", "_id.channel IN {{extra}}"],
               "channels": ["_id IN {{led}}", "_id IN {{listed}}", "_id.owner IN {{me}}"],
               "teams": ["_id.team IN {{led}}"]}}}"""));

    final Lab lab;
    final SimulatedPeer server;
    final SimulatedPeer cat;
    final SimulatedPeer bob;
    private final List<SimulatedPeer> devices = new ArrayList<>();

    ChannelLab(Lab lab) {
        this.lab = lab;
        server = lab.peer(true);
        server.logIn(Grant.SERVER);
        lab.start(server, List.of());
        write(server, admin("a", "ann"), ADD_BOB, admin("a", "cat"), "INSERT INTO users DOCUMENTS ({'_id': 'bob'})");
        cat = start(lab.peer(false), "cat", server);
        bob = start(lab.peer(false), "bob", cat);
    }

    static String admin(String channel, String who) {
        return "INSERT INTO members DOCUMENTS ({'_id': {'channel': '%s', 'who': '%s'}, 'role': 'admin'}) ON ID CONFLICT DO UPDATE"
                .formatted(channel, who);
    }

    static Database database(SimulatedPeer peer) {
        return Lab.process(peer).database();
    }

    long nowMs() {
        return Lab.process(server).wallMs();
    }

    SimulatedPeer start(SimulatedPeer device, String user, SimulatedPeer dialled) {
        device.logIn(grant(user, nowMs(), Grant.NEVER));
        lab.start(
                device,
                List.of(dialled),
                COLLECTIONS.stream().map("SELECT * FROM "::concat).toArray(String[]::new));
        devices.add(device);
        lab.run(1_000);
        record(device, user, 0);
        return device;
    }

    void changeUser(SimulatedPeer device, String user, long clockAheadMs) {
        lab.run(100);
        device.logIn(grant(user, nowMs(), Grant.NEVER));
        lab.run(100);
        record(device, user, clockAheadMs);
    }

    private void record(SimulatedPeer device, String user, long clockAheadMs) {
        try (Published state = database(device).published()) {
            record(device.peerKey(), state.storeId(), grant(user, nowMs(), Grant.NEVER), clockAheadMs);
        }
    }

    void record(PeerKey device, @Nullable StoreId store, Grant grant, long clockAheadMs) {
        database(server)
                .sync()
                .loginRecorder()
                .record(new LoginOnDevice(device, store, grant, TEMPLATE, clockAheadMs), ignored -> {});
        lab.run(50);
    }

    /** Records a login whose request began earlier, and ends now. */
    void recordLate(SimulatedPeer device, String user, long issuedAtMs) {
        database(server)
                .sync()
                .loginRecorder()
                .record(
                        new LoginOnDevice(
                                device.peerKey(), null, grant(user, issuedAtMs, Grant.NEVER), TEMPLATE, 0, nowMs()),
                        ignored -> {});
        lab.run(50);
    }

    static Grant grant(String user, long issuedAtMs, long expiresAtMs) {
        return new Grant(user, Permissions.ALL, Value.Struct.EMPTY, /* isServer= */ false, issuedAtMs, expiresAtMs);
    }

    /** Runs one transaction, and lets it travel. */
    void write(SimulatedPeer peer, String... statements) {
        lab.write(
                peer,
                transaction -> Stream.of(statements).forEach(text -> TransactionModel.execute(transaction, text)));
        lab.run(500);
    }

    /** Stops a peer's sync during the steps. */
    void without(SimulatedPeer peer, Runnable steps) {
        database(peer).sync().stop();
        steps.run();
        database(peer).sync().start();
        lab.run(30_000);
    }

    boolean isAdmin(String user, Published state) {
        return new Membership(TEMPLATE, user, nowMs(), this::nowMs)
                .at(state)
                .full()
                .mayWrite("members", DocumentId.of(Json.parse(BOB.replace('\'', '"'))));
    }

    boolean isAdmin(String user) {
        try (Published state = database(server).published()) {
            return isAdmin(user, state);
        }
    }

    /** Returns the server's documents, after checking that every device has the same ones, and that sync is idle. */
    List<String> converged() {
        lab.run(1_000);
        long head = Lab.head(server);
        lab.run(2_000);
        assertThat(Lab.head(server)).isEqualTo(head);
        for (SimulatedPeer device : devices) {
            assertThat(documents(device)).as(device.address()).isEqualTo(documents(server));
            assertThat(database(device).losses().rows()).isEmpty();
        }
        return documents(server);
    }

    private static List<String> documents(SimulatedPeer peer) {
        try (Published state = database(peer).published()) {
            return documents(state);
        }
    }

    static List<String> documents(Published state) {
        List<String> documents = new ArrayList<>();
        for (String collection : COLLECTIONS) {
            try (RecordScan scan = state.records(collection)) {
                for (Record record = scan.next(); record != null; record = scan.next()) {
                    if (!record.isTombstone()) {
                        documents.add(Json.write(record.row().document()).replace('"', '\''));
                    }
                }
            }
        }
        return documents;
    }

    /** Returns the author and the collection of each row of the server's {@code system:losses}. */
    List<String> undos() {
        return database(server).losses().rows().stream()
                .map(row -> Json.write(row.get("user_id")) + " " + Json.write(row.get("collection")))
                .map(text -> text.replace("\"", ""))
                .sorted()
                .toList();
    }
}
