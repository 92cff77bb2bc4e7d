package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.ALL_PHOTOS;
import static io.ibid.simulation.AttachmentLab.PHOTOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Permissions;
import io.ibid.core.membership.Membership;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.image.SignedVersion;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.Disk;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A device gains and loses rights inside its session with the server, by their difference. */
@Tag("slow")
class FollowedSetsTest {
    private static final String MEMBERS = "members";
    private static final String NEWS = "SELECT * FROM news";
    private static final String PERMISSIONS = """
            {"sets": [{"name": "mine", "query": "SELECT photo FROM members WHERE role = 'editor'"},
                      {"name": "shown", "query": "SELECT photo FROM members WHERE role = 'guest'"}],
             "read": {"queriesByCollection": {"photos": ["_id IN {{mine}}", "_id IN {{shown}}"], "news": ["true"]}},
             "write": {"queriesByCollection": {"photos": ["_id IN {{mine}}"], "news": ["true"], "members": ["true"]}}}""";

    private final Shops shops = new Shops(Lab.slow(100_000));
    private final Lab lab = shops.lab;
    private final SimulatedPeer server = shops.server;
    private final SimulatedPeer device = lab.peer(false);
    private final Membership membership = membershipAt(server);
    private final FollowingApp app = new FollowingApp(lab, server, device, "ann", membership);

    /** Gives every login at the server the same sets. */
    static Membership membershipAt(SimulatedPeer server) {
        PermissionsTemplate template = PermissionsTemplate.parseWithoutClaims((Value.Struct) Json.parse(PERMISSIONS));
        Membership sets = new Membership(template, "ann", 0, Lab.process(server)::wallMs);
        Lab.process(server).database().sync().setMemberships((peer, grant, credential) -> sets);
        return sets;
    }

    static void share(Transaction transaction, String photo) {
        Lab.insert(transaction, MEMBERS, photo, "photo", photo, "role", "editor");
    }

    private void share(String photo) {
        lab.write(server, t -> share(t, photo));
    }

    private void unshare(String photo) {
        lab.write(server, t -> Lab.delete(t, MEMBERS, photo));
    }

    private void create(int from, int to, int bytes) {
        lab.write(
                server,
                t -> IntStream.range(from, to).forEach(i -> {
                    share(t, id(i));
                    Lab.insert(t, PHOTOS, id(i), "text", "x".repeat(bytes));
                }));
    }

    /** A credential holds about 300 such ids. */
    private static String id(int number) {
        return number + "-".repeat(100);
    }

    private void connect(String query, long ms) {
        lab.recordFrames();
        device.install(app);
        lab.start(device, List.of(server), query, NEWS);
        lab.run(ms);
    }

    private void offline(Runnable changes) {
        Lab.process(device).database().sync().stop();
        lab.run(100);
        changes.run();
        Lab.process(device).database().sync().start();
    }

    private long held(SimulatedPeer peer, int from, int to) {
        return IntStream.range(from, to)
                .filter(i -> Lab.knows(peer, PHOTOS, id(i)))
                .count();
    }

    private String stateOf(String query) {
        return ((Value.Text) Lab.row(device, "sync_subscriptions", query.replaceFirst("FROM (\\w+)$", "FROM `$1`"))
                        .get("state"))
                .value();
    }

    @Test
    void a_subscription_is_complete_after_a_gain_only_with_the_gained_documents() {
        create(0, 1, 1);
        connect(ALL_PHOTOS, 2_000);
        assertThat(stateOf(ALL_PHOTOS)).isEqualTo("complete");

        create(1, 200, 2_000);
        int msInTransfer = 0;
        while (held(device, 0, 200) < 200) {
            if (Lab.process(device).rights().mayRead(PHOTOS, DocumentId.of(Value.of(id(1))))) {
                assertThat(List.of(stateOf(ALL_PHOTOS), stateOf(NEWS))).containsExactly("syncing", "complete");
                msInTransfer++;
            }
            lab.run(1);
        }
        lab.run(100);

        assertThat(msInTransfer).isPositive();
        assertThat(stateOf(ALL_PHOTOS)).isEqualTo("complete");
    }

    @AfterEach
    void no_change_of_rights_has_ended_a_session() {
        assertThat(lab.errors()).allMatch(error -> error.startsWith("STOPPING"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_share_and_a_removal_cost_their_difference(boolean isConnected) {
        create(0, 1_000, 1);
        shops.put(server, id(1_000), "old");
        connect(ALL_PHOTOS, 30_000);
        assertThat(held(device, 0, 1_001)).isEqualTo(1_000);
        int credentials = app.credentials;
        int firstFrame = lab.sent.size();

        Runnable changes = () -> {
            share(id(1_000));
            unshare(id(999));
        };
        if (isConnected) {
            changes.run();
        } else {
            offline(changes);
        }
        lab.run(isConnected ? 500 : 3_000);

        assertThat(Shops.text(device, id(1_000))).isEqualTo("old");
        assertThat(held(device, 0, 1_000)).isEqualTo(999);
        assertThat(lab.sent.stream()
                        .skip(firstFrame)
                        .filter(sent -> sent.to().equals(device.address()))
                        .mapToInt(Lab.Sent::bytes)
                        .sum())
                .isLessThan(isConnected ? 1_000 : 4_000);
        assertThat(lab.resets()).isEmpty();
        assertThat(lab.labels()).doesNotContain("FORGET");
        assertThat(app.credentials).isEqualTo(credentials);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void a_credential_is_exchanged_again_if_its_lost_values_had_returned_during_the_exchange(int exchanges) {
        share("lost");
        connect(ALL_PHOTOS, 3_000);
        int credentials = app.credentials;
        app.repeatedCredentials = exchanges;

        unshare("lost");
        lab.run(120_000);

        assertThat(app.credentials).isEqualTo(credentials + exchanges + 1);
        Permissions credential =
                Lab.process(device).database().sync().access().login().grant().permissions();
        assertThat(credential.mayWrite(PHOTOS, DocumentId.of(Value.of("lost")))).isFalse();
    }

    @Test
    void exchanges_back_off_while_the_server_issues_what_it_has_not_offered() {
        share("lost");
        connect(ALL_PHOTOS, 3_000);
        app.repeatedCredentials = Integer.MAX_VALUE;
        unshare("lost");
        lab.run(300_000);
        int credentials = app.credentials;

        lab.run(300_000);

        assertThat(app.credentials).isEqualTo(credentials + 1);
    }

    /** The device may only read the document, and keeps no copy of a version that the server has signed. */
    @Test
    void a_share_renewed_during_redelivery_returns_its_document() {
        IntConsumer show = i -> lab.write(server, t -> Lab.insert(t, MEMBERS, id(i), "photo", id(i), "role", "guest"));
        IntStream.range(0, 40).forEach(show);
        Disk backup = server.disk().copy(1);
        IntStream.range(0, 40).forEach(i -> shops.put(server, id(i), "x".repeat(20_000)));
        connect(ALL_PHOTOS, 15_000);
        server.die(false);
        server.restore(backup, /* isNoticed= */ true);
        lab.start(server, List.of());
        Lab.process(server).database().sync().setMemberships((peer, grant, credential) -> membership);
        int firstFrame = lab.sent.size();
        for (int step = 0; step < 100_000 && !hasSentChunk(firstFrame); step++) {
            lab.time.step();
        }
        lab.run(1_000);

        unshare(id(0));
        lab.run(1_000);
        assertThat(Lab.knows(device, PHOTOS, id(0))).isFalse();
        show.accept(0);
        lab.run(2_000);
        assertThat(held(server, 0, 40)).isZero();
        lab.run(15_000);

        assertThat(held(server, 0, 40)).isEqualTo(40);
        assertThat(held(device, 0, 40)).isEqualTo(40);
    }

    @Test
    void a_loss_beside_an_unacknowledged_write_reports_no_document_that_came_from_the_server() {
        connect(ALL_PHOTOS, 3_000);
        lab.network.cut(device.address(), server.address());
        lab.write(device, t -> Lab.insert(t, "news", "n", "text", "in flight"));
        lab.run(100);
        create(0, 1, 1);
        lab.run(1_000);
        assertThat(held(device, 0, 1)).isOne();

        unshare(id(0));
        lab.run(1_000);

        assertThat(held(device, 0, 1)).isZero();
        assertThat(lab.labels()).doesNotContain("FORGET");
    }

    private boolean hasSentChunk(int firstFrame) {
        return lab.sent.stream()
                .skip(firstFrame)
                .filter(sent -> sent.from().equals(device.address()))
                .flatMap(sent -> sent.messages().stream())
                .anyMatch(Message.Chunk.class::isInstance);
    }

    @Test
    void a_later_change_arrives_neither_before_a_gain_nor_before_a_loss() {
        create(0, 40, 1);
        IntStream.range(40, 80).forEach(i -> shops.put(server, id(i), "old"));
        connect(ALL_PHOTOS, 3_000);
        List<Integer> early = new ArrayList<>();
        Lab.process(device)
                .database()
                .listen(commit -> IntStream.range(0, 40)
                        .filter(i -> Lab.knows(device, "news", "n" + i))
                        .filter(i -> Lab.knows(device, PHOTOS, id(i)) || !Lab.knows(device, PHOTOS, id(40 + i)))
                        .forEach(early::add));

        IntStream.range(0, 40).forEach(i -> {
            unshare(id(i));
            share(id(40 + i));
            lab.write(server, t -> Lab.insert(t, "news", "n" + i, "text", "changed"));
        });
        lab.run(5_000);

        assertThat(Lab.knows(device, "news", "n39")).isTrue();
        assertThat(early).isEmpty();
        assertThat(lab.errors()).isEmpty();
    }

    @Test
    void a_move_between_sets_sends_only_a_signature() {
        create(0, 1, 20_000);
        connect(ALL_PHOTOS, 3_000);
        List<Boolean> evicts = new ArrayList<>();
        Lab.process(device).database().listen(commit -> evicts.add(commit.evicts()));

        int bytes = lab.bytesWhile(() -> {
            lab.write(server, t -> Lab.set(t, MEMBERS, id(0), "role", "guest"));
            lab.run(1_000);
        });

        assertThat(bytes).isLessThan(3_000);
        assertThat(evicts).doesNotContain(true);
        try (Published now = Lab.process(device).database().published()) {
            DocumentKey key = new DocumentKey(PHOTOS, DocumentId.of(Value.of(id(0))));
            assertThat(SignedVersion.of(now.image(), now.record(key))).hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5, 20, 1_000})
    void what_was_withheld_or_refused_arrives_when_the_value_returns(int pauseMs) {
        create(0, 2, 1);
        connect(ALL_PHOTOS, 3_000);

        lab.begin(device, t -> Lab.set(t, PHOTOS, id(1), "text", "late"));
        lab.write(server, t -> {
            Lab.delete(t, MEMBERS, id(0));
            Lab.delete(t, MEMBERS, id(1));
            Lab.set(t, PHOTOS, id(0), "text", "secret");
        });
        lab.run(pauseMs);
        assertThat(shops.wasSent(device, "secret")).isFalse();
        assertThat(Shops.text(server, id(1))).isEqualTo("x");
        share(id(0));
        share(id(1));
        lab.run(1_000);

        assertThat(Shops.text(device, id(0))).isEqualTo("secret");
        assertThat(List.of(Shops.text(server, id(1)), Shops.text(device, id(1))))
                .containsOnly("late");
        assertThat(Shops.notSynced(device)).isEmpty();
        assertThat(lab.errors()).isEmpty();
    }

    @Test
    void a_document_arrives_whose_unit_grants_the_right_to_write_it() {
        connect(ALL_PHOTOS, 3_000);
        lab.write(device, t -> {
            share(t, "new");
            Lab.insert(t, PHOTOS, "new", "text", "mine");
        });
        lab.run(1_000);
        assertThat(Shops.text(server, "new")).isEqualTo("mine");
        assertThat(Shops.notSynced(device)).isEmpty();
    }

    @Test
    void deleting_a_forbidden_insert_ends_its_refusal() {
        connect(ALL_PHOTOS, 3_000);
        shops.put(device, "new", "forbidden");
        lab.run(1_000);
        assertThat(Shops.notSynced(device)).hasSize(1);
        lab.write(device, t -> Lab.delete(t, PHOTOS, "new"));
        lab.run(1_000);
        assertThat(Shops.notSynced(device)).isEmpty();
    }

    @Test
    void a_document_that_leaves_the_subscription_while_its_value_moves_is_updated() {
        create(0, 1, 1);
        connect("SELECT * FROM photos WHERE text = 'x'", 3_000);
        offline(() -> lab.write(server, t -> {
            Lab.set(t, MEMBERS, id(0), "role", "guest");
            Lab.set(t, PHOTOS, id(0), "text", "closed");
        }));
        lab.run(3_000);
        assertThat(Shops.text(device, id(0))).isEqualTo("closed");
    }

    @Test
    void a_query_that_was_parked_during_a_gain_gets_its_documents() {
        create(0, 1, 1);
        shops.put(server, "old", "shared");
        connect(ALL_PHOTOS, 3_000);
        lab.unsubscribe(device, ALL_PHOTOS);
        lab.run(100);
        share("old");
        lab.run(3_000);
        offline(() -> {});
        lab.run(3_000);
        lab.subscribe(device, ALL_PHOTOS);
        lab.run(3_000);
        assertThat(Shops.text(device, "old")).isEqualTo("shared");
        assertThat(lab.resets()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_long_transfer_completes_on_a_breaking_link_while_the_sets_keep_changing(boolean isFirstSync) {
        if (!isFirstSync) {
            connect(ALL_PHOTOS, 3_000);
        }
        create(0, 100, 8_000);
        create(100, 101, 1);
        if (isFirstSync) {
            connect(ALL_PHOTOS, 0);
        }

        for (int i = 101; i < 700 && held(device, 0, 100) < 100; i++) {
            create(i, i + 1, 1);
            unshare(id(i - 1));
            lab.run(100);
            if (i % 20 == 0) {
                lab.network.resetOne();
            }
        }

        assertThat(held(device, 0, 100)).isEqualTo(100);
        lab.run(10_000);
        assertThat(held(device, 100, 700)).isEqualTo(1);
    }

    @Test
    void a_staged_document_that_leaves_the_query_while_its_value_is_lost_is_updated() {
        create(0, 1, 1);
        create(1, 40, 8_000);
        connect("SELECT * FROM photos WHERE text != 'closed'", 1_500);
        assertThat(held(device, 0, 40)).isZero();
        unshare(id(0));
        lab.write(server, t -> Lab.set(t, PHOTOS, id(0), "text", "closed"));
        lab.run(300);
        share(id(0));
        lab.run(10_000);
        assertThat(held(device, 1, 40)).isEqualTo(39);
        assertThat(held(device, 0, 1) == 0 ? "closed" : Shops.text(device, id(0)))
                .isEqualTo("closed");
    }

    @Test
    void changes_of_any_size_arrive_online_and_after_a_return() {
        connect(ALL_PHOTOS, 3_000);
        create(0, 1, 1);
        lab.run(1_000);
        create(1, 50, 1);
        lab.run(3_000);
        assertThat(held(device, 0, 50)).isEqualTo(50);

        offline(() -> {
            create(50, 100, 1);
            unshare(id(0));
        });
        lab.run(5_000);
        assertThat(held(device, 0, 1)).isZero();
        assertThat(held(device, 1, 100)).isEqualTo(99);
    }

    @Test
    void work_beyond_the_credential_bypasses_neighbours_without_a_refusal() {
        create(0, 1, 1);
        create(1, 400, 1);
        create(400, 401, 1);
        connect(ALL_PHOTOS, 10_000);
        SimulatedPeer neighbour = shops.device(Permissions.ALL, device);
        lab.run(5_000);
        lab.network.cut(device.address(), server.address());

        lab.write(device, t -> List.of(0, 400).forEach(i -> Lab.set(t, PHOTOS, id(i), "text", "edited")));
        lab.run(3_000);

        assertThat(Shops.text(neighbour, id(0))).isEqualTo("edited");
        assertThat(Lab.knows(neighbour, PHOTOS, id(400))).isFalse();
        assertThat(lab.labels()).doesNotContain("REFUSED");
        lab.network.healAll();
        lab.run(40_000);
        assertThat(Shops.text(server, id(400))).isEqualTo("edited");
    }
}
