package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.ALL_PHOTOS;
import static io.ibid.simulation.AttachmentLab.PHOTOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.database.Database;
import io.ibid.core.membership.FilledSets;
import io.ibid.core.membership.Membership;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After the commit that removes a member, the server neither sends that member anything nor accepts anything. */
@Tag("slow")
class SetGateTest {
    private static final String MEMBERS = "members";
    private static final String RULES = """
            {"queriesByCollection": {"photos": ["'a' IN {{shops}}"], "members": ["'a' IN {{shops}}"]}}""";
    private static final String SHOPS =
            "SELECT shop FROM members WHERE _id = :user AND coalesce(until, :now) >= :now ORDER BY n";

    private final Shops shops = new Shops(Lab.slow(1_000_000));
    private final Lab lab = shops.lab;
    private final SimulatedPeer server = shops.server;
    private final Database database = Lab.process(server).database();

    @BeforeEach
    void start() {
        lab.recordFrames();
        useSets();
    }

    private void useSets() {
        database.sync()
                .setMemberships((device, grant, credential) -> membership(SHOPS, grant.userId(), grant.issuedAtMs()));
    }

    private static Membership membership(String query, String user, long nowMs) {
        String json = "{\"sets\": [{\"name\": \"shops\", \"query\": \"%s\"}], \"read\": %s, \"write\": %s}"
                .formatted(query, RULES, RULES);
        return new Membership(
                PermissionsTemplate.parseWithoutClaims((Value.Struct) Json.parse(json)), user, nowMs, () -> nowMs);
    }

    private Permissions rights(SimulatedPeer device) {
        try (Published now = database.published()) {
            return membership(SHOPS, device.address(), shops.wallMs()).at(now).permissions();
        }
    }

    private SimulatedPeer member() {
        SimulatedPeer device = lab.peer(false);
        lab.write(server, t -> Lab.insert(t, MEMBERS, device.address(), "shop", "a"));
        shops.logIn(device, rights(device));
        lab.start(device, List.of(server), ALL_PHOTOS, "SELECT * FROM members");
        lab.run(1_000);
        assertThat(Lab.knows(device, MEMBERS, device.address())).isTrue();
        return device;
    }

    private boolean isMember(SimulatedPeer device) {
        return rights(device).mayRead(PHOTOS, DocumentId.of(Value.of("any")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_removed_member_never_gets_the_removing_commit(boolean isGated) {
        try (Tuning.Scope scope = (isGated ? Ablation.NONE : Ablation.SEND_WITH_STALE_SETS).install()) {
            SimulatedPeer removed = member();
            SimulatedPeer other = member();
            lab.write(server, t -> {
                Lab.delete(t, MEMBERS, removed.address());
                Lab.insert(t, PHOTOS, "1", "text", "secret");
            });
            lab.run(10_000);
            assertThat(shops.wasSent(removed, "secret")).isEqualTo(!isGated);
            assertThat(Shops.text(other, "1")).isEqualTo("secret");
            assertThat(lab.errors()).hasSizeGreaterThan(1).allMatch(error -> error.endsWith(Membership.CHANGED));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void of_two_admins_who_remove_each_other_the_first_wins(boolean isGated) {
        try (Tuning.Scope scope = (isGated ? Ablation.NONE : Ablation.WRITE_WITH_STALE_SETS).install()) {
            SimulatedPeer first = member();
            SimulatedPeer second = member();
            for (int i = 0; i < 5_000; i++) { // both units queue for the write lock behind these
                database.writer().submit(head -> Change.NOTHING, decided -> {});
            }
            lab.write(first, t -> Lab.delete(t, MEMBERS, second.address()));
            lab.run(10);
            lab.write(second, t -> Lab.delete(t, MEMBERS, first.address()));
            lab.run(10_000);
            assertThat(isMember(second)).isFalse();
            assertThat(isMember(first)).isEqualTo(isGated);
        }
    }

    @Test
    void an_edit_of_a_deleted_membership_does_not_bring_it_back() {
        SimulatedPeer admin = member();
        SimulatedPeer removed = member();
        Lab.process(admin).database().sync().stop();
        lab.write(server, t -> Lab.delete(t, MEMBERS, removed.address()));
        lab.write(admin, t -> Lab.set(t, MEMBERS, removed.address(), "shop", "b"));
        lab.write(admin, t -> Lab.set(t, MEMBERS, removed.address(), "shop", "a"));
        Lab.process(admin).database().sync().start();
        lab.run(2_000);
        assertThat(Lab.field(server, MEMBERS, removed.address(), "shop")).isEqualTo("a");
        assertThat(isMember(removed)).isFalse();
    }

    @Test
    void an_attachment_and_a_backfill_stop_with_the_commit() {
        SimulatedPeer device = member();
        byte[] bytes = AttachmentLab.bytes(4_000_000);
        Blob photo = shops.attachments.share(server, "big", bytes);
        lab.run(1_000);
        lab.unsubscribe(device, ALL_PHOTOS);
        lab.run(100);
        lab.write(
                server,
                t -> IntStream.range(0, 300).forEach(i -> Lab.insert(t, PHOTOS, "p" + i, "text", "x".repeat(5_000))));
        AttachmentLab.Watched fetch = shops.attachments.fetch(device, photo);
        lab.run(200);
        lab.subscribe(device, ALL_PHOTOS);
        lab.run(200);
        assertThat(shops.wasSent(device, Shops.chars(Arrays.copyOf(bytes, 100))))
                .isTrue();

        long before = Lab.head(server);
        List<String> later = new ArrayList<>();
        lab.network.addTap((from, to, frame) -> {
            if (to.equals(device.address()) && Lab.head(server) > before && !(frame[0] == 0 && Lab.isGreeting(frame))) {
                later.add(Shops.chars(frame));
            }
        });
        lab.write(server, t -> Lab.evict(t, MEMBERS, device.address()));
        lab.run(10_000);
        assertThat(later).isNotEmpty().allMatch(frame -> frame.contains(Membership.CHANGED) && frame.length() < 80);
        assertThat(fetch.completed).isNull();
    }

    @Test
    void a_session_syncs_both_ways_while_every_commit_wakes_its_sets() {
        SimulatedPeer device = member();
        long evaluations = database.setWatcher().evaluations();
        lab.begin(server, t -> Lab.insert(t, PHOTOS, "down", "text", "sent"));
        lab.begin(device, t -> Lab.insert(t, PHOTOS, "up", "text", "sent"));
        for (int i = 0; i < 100; i++) {
            int n = i;
            lab.write(server, t -> Lab.set(t, MEMBERS, device.address(), "n", n));
        }
        assertThat(database.setWatcher().evaluations() - evaluations).isGreaterThan(50);
        assertThat(List.of(Shops.text(device, "down"), Shops.text(server, "up")))
                .containsOnly("sent");
        assertThat(lab.errors()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_new_token_syncs_once_although_its_sets_grow_unless_they_also_lose_a_value(boolean losesValue) {
        Membership membership = membership("SELECT shop FROM members", "ann", 0);
        database.sync().setMemberships((peer, grant, credential) -> membership);
        lab.write(server, t -> Lab.insert(t, MEMBERS, "first", "shop", "a"));
        SimulatedPeer device = lab.peer(false);
        try (Published now = database.published()) {
            FilledSets issued = membership.at(now);
            membership.onIssued(issued);
            shops.logIn(device, issued.permissions());
        }
        lab.write(server, t -> Lab.insert(t, MEMBERS, "second", "shop", "b"));
        shops.put(server, "down", "sent");
        lab.start(device, List.of(server), ALL_PHOTOS);
        lab.write( // the link needs more than a second for these
                device,
                t -> IntStream.range(0, 300).forEach(i -> Lab.insert(t, PHOTOS, "p" + i, "text", "x".repeat(5_000))));
        lab.run(700);
        assertThat(Shops.text(device, "down")).isEqualTo("sent");
        assertThat(lab.errors()).isEmpty();

        lab.write(server, t -> {
            Lab.set(t, MEMBERS, losesValue ? "first" : "second", "shop", "c");
            Lab.insert(t, PHOTOS, "later", "text", "secret");
        });
        lab.run(5_000);
        assertThat(Lab.knows(server, PHOTOS, "p299")).isEqualTo(!losesValue);
        assertThat(shops.wasSent(device, "secret")).isEqualTo(!losesValue);
        assertThat(lab.errors()).isNotEmpty().allMatch(error -> error.endsWith(Membership.CHANGED));
    }

    @Test
    void the_last_work_of_a_member_who_leaves_counts_as_delivered() {
        SimulatedPeer device = member();
        lab.write(device, t -> {
            Lab.insert(t, PHOTOS, "last", "text", "done");
            Lab.delete(t, MEMBERS, device.address());
        });
        lab.run(500);
        shops.logIn(device, rights(device));
        lab.run(10_000);
        assertThat(Shops.text(server, "last")).isEqualTo("done");
        assertThat(Shops.notSynced(device)).isEmpty();
        try (Published now = Lab.process(device).database().published()) {
            assertThat(now.recordOrRetained(new DocumentKey(PHOTOS, DocumentId.of(Value.of("last")))))
                    .isNull();
        }
    }

    @Test
    void a_renewed_session_follows_the_sets_of_the_new_login() {
        SimulatedPeer device = member();
        long renewedAtMs = shops.wallMs();
        device.logIn(new Grant(device.address(), rights(device), Value.Struct.EMPTY, false, renewedAtMs, Grant.NEVER));
        lab.network.renewed(device.address());
        lab.run(200);
        assertThat(lab.errors()).isEmpty();
        lab.write(server, t -> Lab.set(t, MEMBERS, device.address(), "until", Value.of(renewedAtMs - 1)));
        lab.run(200);
        assertThat(lab.errors()).anyMatch(error -> error.endsWith(Membership.CHANGED));
    }

    @Test
    void a_failing_set_ends_the_session_as_busy() {
        SimulatedPeer device = member();
        database.sync()
                .setMemberships((peer, grant, credential) ->
                        membership("SELECT shop FROM members WHERE regexp_like(_id, :user)", "(", 0));
        shops.logIn(device, rights(device));
        shops.put(server, "1", "waits");
        lab.run(1_000);
        assertThat(lab.errors())
                .anyMatch(error -> error.startsWith("BUSY"))
                .noneMatch(error -> error.endsWith(Membership.CHANGED));
        assertThat(Lab.knows(device, MEMBERS, device.address())).isTrue();
        assertThat(Lab.knows(device, PHOTOS, "1")).isFalse();

        useSets();
        lab.run(20_000);
        assertThat(Shops.text(device, "1")).isEqualTo("waits");
    }
}
