package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.ALL_PHOTOS;
import static io.ibid.simulation.AttachmentLab.PHOTOS;
import static io.ibid.simulation.AttachmentLab.bytes;
import static io.ibid.simulation.Shops.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Login;
import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.Revocation;
import io.ibid.core.database.Database;
import io.ibid.core.env.Signatures;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.settings.SyncScope;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.wire.HeldStep;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ReconStep;
import io.ibid.core.sync.wire.SetAsideReason;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.ThresholdCoverage;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The effects of logins, their expiry and their revocation on sync. */
class GrantTest {
    private final Shops shops = new Shops();
    private final Lab lab = shops.lab;
    private final SimulatedPeer server = shops.server;

    @Test
    void a_backfill_names_no_document_of_another_shop_in_its_checkpoints() {
        lab.write(
                server,
                t -> IntStream.range(0, 300).forEach(i -> {
                    Lab.insert(t, PHOTOS, "a/" + i, "text", "x".repeat(1_000));
                    Lab.insert(t, PHOTOS, "b/secret" + i, "text", "secret");
                }));
        for (int i = 0; i < 300; i++) {
            shops.put(server, (i % 2 == 0 ? "a/more" : "b/secret-more") + i, "y".repeat(1_000));
        }
        SimulatedPeer device = shops.device(Shops.of("a"), server);
        lab.run(3_000);
        assertThat(text(device, "a/more298")).hasSize(1_000);
        assertThat(shops.wasSent(device, "secret")).isFalse();
    }

    @Test
    void fingerprints_and_estimates_cover_only_what_the_device_may_read() {
        Lab plain = new Lab();
        SimulatedPeer owner = plain.peer(true);
        owner.guard(Shops.of("a"));
        plain.start(owner, List.of());
        plain.write(owner, t -> List.of("a/1", "b/1", "b/2").forEach(id -> Lab.insert(t, PHOTOS, id)));
        SimulatedPeer device = plain.peer(false);
        plain.start(device, List.of(), ALL_PHOTOS);
        plain.write(device, t -> Lab.insert(t, PHOTOS, "a/2"));
        Lab.process(device).database().sync().connect(owner.address());
        plain.run(2_000);
        List<Message> messages = plain.sent.stream()
                .filter(sent -> sent.from().equals(owner.address()))
                .flatMap(sent -> sent.messages().stream())
                .toList();
        assertThat(messages.stream()
                        .filter(Message.ResumeOk.class::isInstance)
                        .map(ok -> ((Message.ResumeOk) ok).documents()))
                .containsExactly(0L, 1L);
        assertThat(messages.stream()
                        .filter(Message.Recon.class::isInstance)
                        .map(recon -> ((Message.Recon) recon).step()))
                .filteredOn(ReconStep.Open.class::isInstance)
                .extracting(open -> ((ReconStep.Open) open).fingerprint().count())
                .containsExactly(1L);
    }

    /** Collects the messages of this type that the peer sends from now on. */
    private static <T extends Message> List<T> sentBy(SimulatedPeer peer, Class<T> type) {
        List<T> sent = new ArrayList<>();
        Lab.process(peer).database().sync().intercept(new Interceptor() {
            @Override
            public Message outbound(SessionContext session, Message message) {
                if (type.isInstance(message)) {
                    sent.add(type.cast(message));
                }
                return message;
            }
        });
        return sent;
    }

    @Test
    void a_response_to_held_covers_only_what_the_sender_may_read_or_write() {
        SimulatedPeer office = lab.peer(false);
        shops.logIn(office, Permissions.ALL);
        lab.start(office, List.of(), "SELECT * FROM photos WHERE text = 'open'");
        SimulatedPeer till = shops.device(Shops.of("a"), office);
        shops.put(till, "a/1", "open");
        shops.put(office, "b/1", "open");
        shops.put(office, "b/2", "open");
        lab.run(2_000);
        Lab.process(till).database().sync().stop();
        shops.put(till, "a/1", "done");
        List<Message.Held> responses = sentBy(office, Message.Held.class);
        Lab.process(till).database().sync().start();
        lab.run(2_000);

        assertThat(text(office, "a/1")).isEqualTo("done");
        assertThat(responses.stream().map(Message.Held::step))
                .singleElement()
                .isInstanceOfSatisfying(
                        HeldStep.Filter.class,
                        filter -> assertThat(filter.held().size()).isOne());
    }

    @Test
    void refusing_a_document_of_another_shop_does_not_reveal_that_it_exists() {
        shops.put(server, "a/1", "own");
        shops.put(server, "b/1", "secret");
        List<Message.Refusal> refusals = Stream.of("a/1", "b/1")
                .map(id -> new DocumentKey(PHOTOS, DocumentId.of(Value.of(id))))
                .map(key -> new Message.Refusal(key, SetAsideReason.PERMISSION, 0))
                .toList();
        List<Message.SetAside> notices = sentBy(server, Message.SetAside.class);
        SimulatedPeer device = shops.device(Shops.of("a"));
        Lab.process(device).database().sync().intercept(new Interceptor() {
            @Override
            public Message outbound(SessionContext session, Message message) {
                if (message instanceof Message.Ack) {
                    session.send(new Message.Refused(1, false, refusals));
                }
                return message;
            }
        });
        Lab.process(device).database().sync().connect(server.address());
        lab.run(1_000);

        assertThat(notices.stream().flatMap(notice -> notice.documents().stream()))
                .containsOnly(refusals.getFirst().key());
    }

    @Test
    void a_restricted_peer_cannot_take_the_store_id_of_another() {
        SimulatedPeer victim = shops.device(Shops.of("a"), server);
        lab.run(1_000);
        StoreId taken = Lab.process(victim).database().store().storeId();
        SimulatedPeer thief = shops.device(Shops.of("b"));
        Lab.process(thief).database().sync().intercept(new Interceptor() {
            @Override
            public Message outbound(SessionContext session, Message message) {
                return message instanceof Message.Hello h
                        ? new Message.Hello(
                                h.protocol(),
                                h.databaseId(),
                                h.peerKey(),
                                taken,
                                false,
                                h.head(),
                                h.hlc(),
                                h.nonce(),
                                h.capabilities(),
                                h.frameBytesMax(),
                                h.tombstoneTtlHours(),
                                h.credential())
                        : message;
            }
        });
        Lab.process(thief).database().sync().connect(server.address());
        lab.run(1_000);
        assertThat(shops.wasSent(thief, "belongs to another peer")).isTrue();
        assertThat(Lab.process(server).database().sync().peers().find(thief.peerKey()))
                .isNull();
    }

    @Test
    void a_refused_write_syncs_once_it_is_permitted() {
        SimulatedPeer device = shops.device(Shops.of("a"), server);
        shops.put(device, "b/1", "mine");
        shops.put(device, "a/1", "fine");
        lab.run(60_000);
        assertThat(text(server, "a/1")).isEqualTo("fine");
        assertThat(text(server, "b/1")).isEqualTo("nothing");
        assertThat(text(device, "b/1")).isEqualTo("mine");
        assertThat(Shops.notSynced(device)).containsExactly("b/1 permissionDenied");

        shops.logIn(device, Permissions.ALL);
        lab.run(3_000);
        assertThat(text(server, "b/1")).isEqualTo("mine");
        assertThat(Shops.notSynced(device)).isEmpty();
    }

    @Test
    void a_device_that_may_only_read_neither_changes_nor_deletes() {
        SimulatedPeer owner = shops.device(Shops.of("a"), server);
        SimulatedPeer reader = shops.device(SimulatedAuthority.permit(PHOTOS, "true", "false"), server, owner);
        shops.put(owner, "a/1", "first");
        shops.put(owner, "a/2", "second");
        lab.run(2_000);
        shops.put(reader, "a/1", "changed");
        lab.write(reader, t -> Lab.delete(t, PHOTOS, "a/2"));
        lab.run(10_000);
        for (SimulatedPeer peer : List.of(server, owner)) {
            assertThat(List.of(text(peer, "a/1"), text(peer, "a/2"))).containsExactly("first", "second");
        }
    }

    @Test
    void a_new_login_replaces_the_old_shops_documents() {
        shops.put(server, "a/1", "of a");
        shops.put(server, "b/1", "of b");
        SimulatedPeer device = shops.device(Shops.of("a"), server);
        Blob photo = shops.attachments.share(device, "a/2", bytes(100));
        lab.run(2_000);
        assertThat(List.of(text(device, "a/1"), text(device, "b/1"))).containsExactly("of a", "nothing");

        shops.logIn(device, SimulatedAuthority.permit(PHOTOS, Shops.rule("b"), "true"));
        lab.run(3_000);
        assertThat(List.of(text(device, "a/1"), text(device, "b/1"))).containsExactly("nothing", "of b");
        assertThat(Lab.knows(device, PHOTOS, "a/2")).isFalse();
        assertThat(Lab.knows(server, PHOTOS, "a/2")).isTrue();
        assertThat(AttachmentLab.read(device, photo.id())).isNull();
    }

    private static void scopeDrafts(SimulatedPeer device, SyncScope scope) {
        Lab.process(device).restrictTo(new SyncScopes(new TreeMap<>(Map.of("drafts", scope))));
    }

    @Test
    void an_unreadable_document_whose_scope_opens_offline_stays_until_the_server_has_it() {
        SimulatedPeer device = shops.device(Shops.of("a"), server);
        scopeDrafts(device, SyncScope.LOCAL_PEER_ONLY);
        lab.write(device, t -> Lab.insert(t, "drafts", "1"));
        shops.put(device, "a/1", "acknowledged after the draft");
        lab.run(2_000);
        Lab.process(device).database().sync().stop();
        scopeDrafts(device, SyncScope.ALL_PEERS);
        shops.put(device, "a/2", "offline");
        lab.run(30_000);
        assertThat(Lab.knows(device, "drafts", "1")).isTrue();

        shops.logIn(device, Permissions.parse("{\"write\": {\"everything\": true}}"));
        lab.run(30_000);
        assertThat(Lab.knows(server, "drafts", "1")).isTrue();
        assertThat(Lab.knows(device, "drafts", "1")).isFalse();
    }

    @Test
    void local_and_refused_documents_are_not_scanned_again_after_every_commit() {
        SimulatedPeer device = shops.device(Shops.of("a"), server);
        scopeDrafts(device, SyncScope.LOCAL_PEER_ONLY);
        lab.write(device, t -> Lab.insert(t, "drafts", "1"));
        shops.put(device, "b/1", "refused");
        lab.run(30_000);

        // A scan checks this threshold at each forbidden document that it reads.
        ThresholdCoverage coverage = new ThresholdCoverage();
        try (Tuning.Scope scope = Tuning.production().recordingTo(coverage).install()) {
            shops.put(device, "a/1", "new");
            lab.run(30_000);
        }
        assertThat(coverage.gaps(StoreThreshold.FORBIDDEN_EVICTION_DOCUMENTS))
                .containsExactly("FORBIDDEN_EVICTION_DOCUMENTS was never asked");
    }

    @Test
    void a_collection_that_was_not_listed_is_backfilled_once_it_is() {
        shops.put(server, "a/1", "old");
        SimulatedPeer device = shops.device(Permissions.NONE, server);
        lab.run(3_000);
        assertThat(text(device, "a/1")).isEqualTo("nothing");
        shops.logIn(device, Permissions.ALL);
        lab.run(3_000);
        assertThat(text(device, "a/1")).isEqualTo("old");
    }

    @Test
    void a_device_keeps_what_it_writes_but_may_not_read_across_restarts() {
        SimulatedPeer sensor = shops.device(SimulatedAuthority.permit(PHOTOS, "false", "true"), server);
        shops.put(sensor, "s/1", "reading");
        lab.run(5_000);
        sensor.die(false);
        lab.start(sensor, List.of(server), ALL_PHOTOS);
        lab.run(30_000);
        assertThat(List.of(text(sensor, "s/1"), text(server, "s/1"))).containsOnly("reading");
    }

    @Test
    void a_device_refuses_what_its_own_login_may_not_read_until_it_may() {
        SimulatedPeer device = lab.peer(false);
        lab.start(device, List.of(server), ALL_PHOTOS);
        Database database = Lab.process(device).database();
        database.setLogin(
                new Login(new Grant("ann", Shops.of("a"), Value.Struct.EMPTY, false, 1, Grant.NEVER), List.of()));
        shops.put(server, "b/1", "of b");
        lab.run(3_000);
        assertThat(Lab.knows(device, PHOTOS, "b/1")).isFalse();
        database.setLogin(Login.NONE);
        lab.run(3_000);
        assertThat(text(device, "b/1")).isEqualTo("of b");
    }

    @Test
    void a_server_that_cannot_prove_its_role_syncs_like_a_device() {
        SimulatedPeer device = lab.peer(false);
        device.believesServers = false;
        lab.start(device, List.of(), ALL_PHOTOS);
        Database database = Lab.process(device).database();
        database.sync().restrictTo(new SyncScopes(new TreeMap<>(Map.of("pay", SyncScope.BIG_PEER_ONLY))));
        database.presence().introduce(new PeerDescription("till", "Linux", "1", "{}"));
        lab.write(device, t -> Lab.insert(t, "pay", "1"));
        shops.put(device, "a/1", "from the device");
        SimulatedPeer unproven = lab.peer(true);
        lab.start(unproven, List.of(device));
        shops.put(unproven, "a/2", "from the server");
        lab.run(10_000);
        assertThat(List.of(text(unproven, "a/1"), text(device, "a/2")))
                .containsExactly("from the device", "from the server");
        assertThat(Lab.knows(unproven, "pay", "1")).isFalse();
        assertThat(database.sync().peers().serverHas()).isZero();
        assertThat(Shops.lastError(unproven, device)).isEmpty();
    }

    @Test
    void a_subscription_to_an_unreadable_collection_is_logged_once_on_each_side() {
        List<String> warnings = Warnings.of("io.ibid.core.sync", () -> {
            SimulatedPeer device = shops.device(Shops.of("a"), server);
            lab.subscribe(device, "SELECT * FROM pay");
            lab.run(1_000);
            lab.subscribe(device, "SELECT * FROM pay WHERE x = 1");
            lab.run(1_000);
        });
        assertThat(warnings)
                .filteredOn(text -> text.contains("matches nothing"))
                .hasSize(2)
                .allMatch(text -> text.contains("collection pay"));
    }

    @Test
    void an_expired_login_suspends_sync_until_the_next_one() {
        SimulatedPeer device = shops.device(Shops.of("a"), server);
        shops.logIn(device, Shops.of("a"), shops.wallMs() + 10_000);
        lab.run(9_900);
        assertThat(Shops.lastError(device, server)).doesNotContain("expired");
        lab.run(200);
        assertThat(Shops.lastError(device, server)).contains("the login expired at 2025-");
        shops.put(server, "a/1", "secret");
        lab.run(20_000);
        assertThat(shops.wasSent(device, "secret")).isFalse();

        shops.logIn(device, Shops.of("a"));
        lab.run(3_000);
        assertThat(text(device, "a/1")).isEqualTo("secret");
    }

    @Test
    void a_relayed_revocation_lasts_until_the_next_login() {
        SimulatedPeer relay = shops.device(Shops.of("b"), server);
        SimulatedPeer till = shops.device(Shops.of("a"), relay);
        SimulatedPeer stolen = shops.device(Shops.of("a"), till);
        lab.run(2_000);
        shops.revoke(stolen);
        lab.run(500);
        assertThat(Shops.lastError(stolen, till)).contains("the login was revoked (simulated)");

        relay.die(false);
        till.die(true);
        lab.start(till, List.of(), ALL_PHOTOS);
        shops.put(till, "a/1", "secret");
        lab.run(60_000);
        assertThat(shops.wasSent(stolen, "secret")).isFalse();

        shops.logIn(stolen, Shops.of("a"));
        lab.run(3_000);
        assertThat(text(stolen, "a/1")).isEqualTo("secret");
    }

    @Test
    void a_revoked_peer_key_loses_its_neighbour_behind_a_relay_even_with_a_later_login() {
        SimulatedPeer relay = shops.device(Shops.of("b"), server);
        SimulatedPeer till = shops.device(Shops.of("a"), relay);
        SimulatedPeer stolen = shops.device(Shops.of("a"), till);
        SimulatedPeer other = shops.device(Shops.of("a"), till);
        lab.run(2_000);
        shops.revoke(server, SimulatedAuthority.revoke(stolen.peerKey(), shops.wallMs()));
        lab.run(500);
        assertThat(Shops.lastError(stolen, till)).contains("the login was revoked (simulated)");

        shops.logIn(stolen, Shops.of("a"));
        shops.put(till, "a/1", "secret");
        lab.run(60_000);
        assertThat(shops.wasSent(stolen, "secret")).isFalse();
        assertThat(text(other, "a/1")).isEqualTo("secret");
    }

    @Test
    void a_revocation_is_ignored_while_the_check_is_off() {
        SimulatedPeer device = shops.device(Shops.of("a"), server);
        Shops.revocations(server).setEnforced(false);
        shops.revoke(device);
        shops.put(server, "a/1", "first");
        lab.run(2_000);
        Shops.revocations(server).setEnforced(true);
        shops.put(server, "a/1", "second");
        lab.run(5_000);
        assertThat(text(device, "a/1")).isEqualTo("first");
    }

    @Test
    void a_revocation_that_the_authority_has_not_signed_is_ignored() {
        SimulatedPeer forger = shops.device(Shops.of("b"), server);
        SimulatedPeer victim = shops.device(Shops.of("a"), server);
        shops.revoke(
                forger,
                Revocation.create("true", Value.Struct.EMPTY, "", Grant.NEVER, signed -> new byte[Signatures.BYTES]));
        lab.run(2_000);
        shops.put(server, "a/1", "fine");
        lab.run(2_000);
        assertThat(text(victim, "a/1")).isEqualTo("fine");
        assertThat(Shops.revocations(server).list()).isEmpty();
        assertThat(Shops.lastError(server, forger)).contains("no trusted authority has signed");
    }

    @Test
    void the_revocations_of_a_former_authority_do_not_hold_back_those_of_the_present_one() {
        SimulatedPeer relay = shops.device(Shops.of("b"), server);
        shops.revoke(relay, Revocation.create("true", Value.Struct.EMPTY, "", 1, signed -> new byte[Signatures.BYTES]));
        SimulatedPeer till = shops.device(Shops.of("a"), relay);
        SimulatedPeer stolen = shops.device(Shops.of("a"), till);
        lab.run(2_000);
        shops.revoke(stolen);
        lab.run(500);

        assertThat(Shops.lastError(stolen, till)).contains("the login was revoked");
        assertThat(Shops.revocations(till).list()).hasSize(1);
    }

    @Test
    @Tag("slow")
    void the_login_scenario_of_the_simulator_violates_no_invariant() {
        for (int seed = 1; seed <= 3; seed++) {
            SimulationRun.Report report = SimulationRuns.logins(seed);
            assertThat(report.violation()).as(report.toString()).isNull();
        }
    }

    /** The caller's tuning sets the limits: the list must hold five to twenty revocations. */
    void peers_that_connect_late_exchange_all_revocations_up_to_the_limit() {
        SimulatedPeer device = shops.device(Shops.of("a"));
        assertThat(shops.revoke(device, SimulatedAuthority.revoke("known to the device", 1)))
                .isNull();
        for (int i = 0; i < 4; i++) {
            assertThat(shops.revoke(server, SimulatedAuthority.revoke("user" + i, 1)))
                    .isNull();
        }
        Lab.process(device).database().sync().connect(server.address());
        lab.run(2_000);
        assertThat(Shops.revocations(device).rows())
                .hasSize(5)
                .isEqualTo(Shops.revocations(server).rows());
        assertThat(IntStream.range(0, 20)
                        .mapToObj(i -> String.valueOf(shops.revoke(server, SimulatedAuthority.revoke("more" + i, 1)))))
                .last()
                .asString()
                .contains("cannot add a revocation");
    }
}
