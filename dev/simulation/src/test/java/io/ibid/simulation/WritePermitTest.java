package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.bytes;
import static io.ibid.simulation.CrewLab.ORDERS;
import static io.ibid.simulation.CrewLab.PURSER;
import static io.ibid.simulation.CrewLab.REFUNDS;
import static io.ibid.simulation.CrewLab.database;
import static io.ibid.simulation.CrewLab.order;
import static io.ibid.simulation.CrewLab.signedVersions;
import static io.ibid.simulation.CrewLab.total;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Login;
import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.WritePermit;
import io.ibid.core.crdt.Cell;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.Slots;
import io.ibid.core.membership.PermissionsTemplate;
import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Typing;
import io.ibid.core.removal.LoginOnDevice;
import io.ibid.core.removal.SignerRights;
import io.ibid.core.settings.SyncScope;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.image.UndeliveredBlobTable;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.Signatory;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Threshold;
import io.ibid.core.threshold.ThresholdCoverage;
import io.ibid.core.threshold.ThresholdGroup;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.OptionalCapabilities;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.machine.SimulatedSignatures;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A writer signs what it sends to a reader, any reader carries it on, and the receiver checks the signer's right. */
class WritePermitTest {
    private static final PermissionsTemplate ROSTER =
            PermissionsTemplate.parseWithoutClaims((Value.Struct) Json.parse("""
            {"sets": [{"name": "mine", "query": "SELECT sale FROM roster WHERE who = :user AND ended IS MISSING"}],
             "read": {"everything": true},
             "write": {"queriesByCollection": {"orders": ["_id IN {{mine}}"], "roster": ["_id IN {{mine}}"]}}}"""));

    private final CrewLab crew = new CrewLab(new Lab());
    private final Lab lab = crew.lab;
    private final SimulatedPeer server = crew.server;

    // ---- relaying

    @Test
    void an_order_crosses_two_readers_to_the_server() {
        SimulatedPeer bob = crew.tablet("bob", crew.tablet("ann", crew.tablet("cat", server)));
        crew.sell(bob, "bob/1", 6_000);
        assertThat(total(server, "bob/1")).isEqualTo("6000");
        crew.sell(bob, "bob/1", 5_000);
        assertThat(total(server, "bob/1")).isEqualTo("5000");
        crew.assertQuiet();
    }

    @Test
    void a_refund_crosses_a_steward_without_any_server() {
        SimulatedPeer bob = crew.tablet("bob");
        SimulatedPeer purser = crew.tablet(PURSER, crew.tablet("ann", bob));
        lab.write(purser, t -> Lab.insert(t, REFUNDS, "1", "cents", 200));
        lab.run(2_000);
        assertThat(Lab.field(bob, REFUNDS, "1", "cents")).isEqualTo("200");
        crew.assertQuiet();
    }

    @Test
    void a_deletion_crosses_readers() {
        SimulatedPeer cat = crew.tablet("cat", server);
        SimulatedPeer bob = crew.tablet("bob", crew.tablet("ann", cat));
        crew.sell(bob, "bob/1", 6_000);
        lab.write(bob, t -> Lab.delete(t, ORDERS, "bob/1"));
        lab.run(2_000);
        assertThat(List.of(total(cat, "bob/1"), total(server, "bob/1"))).containsOnly("nothing");
        crew.assertQuiet();
    }

    @Test
    void a_transaction_arrives_in_one_commit_behind_a_reader() {
        SimulatedPeer purser = crew.tablet(PURSER, crew.tablet("ann", server));
        lab.run(2_000);
        lab.write(purser, t -> {
            Lab.insert(t, ORDERS, "bob/1", "total", 0);
            Lab.insert(t, ORDERS, "ann/1", "total", 0);
            Lab.insert(t, REFUNDS, "1", "cents", 200);
        });
        lab.run(2_000);
        assertThat(lab.commits)
                .filteredOn(line -> line.startsWith(server.address() + " unit"))
                .singleElement()
                .asString()
                .contains("bob/1", "ann/1", REFUNDS);
    }

    @Test
    void a_reader_delivers_after_a_power_cut_when_the_writer_is_gone() {
        SimulatedPeer ann = crew.tablet("ann");
        SimulatedPeer bob = crew.tablet("bob", ann);
        crew.sell(bob, "bob/1", 6_000);
        bob.die(true);
        crew.restart(ann, server);
        lab.run(2_000);
        assertThat(total(server, "bob/1")).isEqualTo("6000");
        crew.assertQuiet();
    }

    @Test
    void a_writer_passes_on_the_signature_that_names_the_author() {
        SimulatedPeer purser = crew.tablet(PURSER, server);
        SimulatedPeer bob = crew.tablet("bob", crew.tablet("ann", purser));
        crew.sell(bob, "bob/1", 6_000);
        Message.Entry entry = crew.entries(purser, server).getFirst();
        Signatory signer = database(server)
                .sync()
                .access()
                .verifier()
                .verify(
                        List.of(SimulatedAuthority.KEY),
                        entry.key(),
                        entry.signature()
                                .signedForm(entry.delta().vv(), entry.delta().slots()),
                        entry.signature());
        assertThat(signer)
                .isEqualTo(new Signatory.DeviceUser(
                        "bob", bob.peerKey(), database(bob).store().storeId()));
    }

    @Test
    void the_servers_signature_replaces_the_writers_without_the_content() {
        SimulatedPeer cat = crew.tablet("cat", server);
        SimulatedPeer ann = crew.tablet("ann", cat);
        SimulatedPeer bob = crew.tablet(crew.grant("bob", CrewLab.rightsOf("bob"), 10_000), ann);
        lab.run(2_000);
        crew.sell(bob, "bob/1", 6_000);
        assertThat(crew.entries(server, cat))
                .singleElement()
                .matches(entry -> entry.delta().slots().isEmpty());
        assertThat(crew.entries(cat, ann))
                .isNotEmpty()
                .allMatch(entry -> entry.delta().isDigest());
        bob.die(true);
        lab.run(10_000);
        SimulatedPeer late = crew.tablet("dan", ann);
        lab.run(2_000);
        assertThat(total(late, "bob/1")).isEqualTo("6000");
    }

    @Test
    void a_photo_crosses_two_readers_to_the_server() {
        SimulatedPeer bob = crew.tablet("bob", crew.tablet("ann", crew.tablet("cat", server)));
        lab.run(2_000);
        Blob photo = crew.shops.attachments.add(bob, bytes(100_000));
        crew.shops.attachments.refer(bob, ORDERS, "bob/1", photo);
        lab.run(30_000);
        assertThat(AttachmentLab.read(server, photo.id())).isEqualTo(bytes(100_000));
    }

    @Test
    void a_readers_receipt_does_not_end_the_delivery_of_a_photo() {
        SimulatedPeer bob = crew.tablet("bob", crew.tablet("ann", server));
        Blob photo = crew.shops.attachments.add(bob, bytes(1_000));
        crew.shops.attachments.refer(bob, ORDERS, "bob/1", photo);
        lab.run(30_000);
        assertThat(isUndelivered(bob, photo)).isTrue();
        crew.connect(bob, server);
        lab.run(15_000);
        assertThat(isUndelivered(bob, photo)).isFalse();
    }

    private static boolean isUndelivered(SimulatedPeer peer, Blob photo) {
        try (Published now = database(peer).published()) {
            return new UndeliveredBlobTable(now.image()).get(photo.id(), order("bob/1")) != null;
        }
    }

    @Test
    void a_reader_delivers_the_photo_that_it_has_fetched_when_the_writer_is_gone() {
        SimulatedPeer ann = crew.tablet("ann");
        SimulatedPeer bob = crew.tablet("bob", ann);
        Blob photo = crew.shops.attachments.add(bob, bytes(100_000));
        crew.shops.attachments.refer(bob, ORDERS, "bob/1", photo);
        lab.run(2_000);
        crew.shops.attachments.fetch(ann, photo);
        lab.run(10_000);
        bob.die(true);
        crew.connect(ann, server);
        lab.run(30_000);
        assertThat(AttachmentLab.read(server, photo.id())).isEqualTo(bytes(100_000));
    }

    // ---- concurrent writers

    /** Each writer sets a field of its own, learns of no other, brings it to the reader, and is destroyed. */
    private void writeConcurrently(int writers, SimulatedPeer reader) {
        for (int i = 0; i < writers; i++) {
            String user = "user" + i;
            SimulatedPeer writer = lab.peer(false);
            writer.logIn(crew.grant(user));
            lab.start(writer, List.of());
            lab.write(writer, t -> Lab.insert(t, ORDERS, "shared/1", user, 1));
            CrewLab.replaceEntries(writer, entry -> List.of());
            crew.connect(writer, reader);
            writer.die(true);
        }
    }

    private static long fieldsOfWriters(SimulatedPeer peer) {
        return IntStream.range(0, 10)
                .filter(i -> Lab.field(peer, ORDERS, "shared/1", "user" + i).equals("1"))
                .count();
    }

    @Test
    void a_reader_carries_the_versions_of_concurrent_writers() {
        SimulatedPeer first = crew.reader();
        writeConcurrently(3, first);
        crew.restart(first);
        crew.reader(first, server);
        lab.run(5_000);
        assertThat(fieldsOfWriters(server)).isEqualTo(3);
        assertThat(signedVersions(first, "shared/1")).hasSize(1);
        crew.assertQuiet();
    }

    @Test
    void a_writer_signs_the_merge_of_concurrent_versions() {
        SimulatedPeer reader = crew.reader();
        writeConcurrently(3, reader);
        assertThat(signedVersions(reader, "shared/1")).hasSize(3);
        crew.tablet("bob", reader);
        lab.run(2_000);
        lab.write(lab.peers.getLast(), t -> Lab.set(t, ORDERS, "shared/1", "total", 1));
        lab.run(2_000);
        assertThat(signedVersions(reader, "shared/1")).hasSize(1);
        crew.assertQuiet();
    }

    @Test
    void readers_that_hold_the_most_versions_come_to_rest() {
        SimulatedPeer one = crew.reader();
        writeConcurrently(9, one);
        SimulatedPeer other = crew.reader();
        writeConcurrently(9, other);
        crew.connect(one, other);
        assertThat(signedVersions(one, "shared/1")).hasSize(8);
        assertThat(fieldsOfWriters(one)).isEqualTo(9);
        crew.assertQuiet();
    }

    @Test
    void a_delta_that_meets_a_concurrent_version_comes_again_whole() {
        SimulatedPeer reader = crew.reader();
        SimulatedPeer bob = lab.peer(false);
        bob.logIn(crew.grant("bob"));
        lab.start(bob, List.of(reader));
        crew.sell(bob, "shared/1", 1);
        crew.disconnect(bob, reader);
        writeConcurrently(1, reader);
        crew.sell(bob, "shared/1", 2);
        crew.connect(bob, reader);
        bob.die(true);
        crew.connect(reader, server);
        assertThat(total(server, "shared/1")).isEqualTo("2");
        assertThat(fieldsOfWriters(server)).isEqualTo(1);
        crew.assertQuiet();
    }

    // ---- expiry and revocation

    private SimulatedPeer readerWithOrderOf(Grant bobsLogin) {
        SimulatedPeer ann = crew.tablet("ann");
        SimulatedPeer bob = crew.tablet(bobsLogin, ann);
        crew.sell(bob, "bob/1", 6_000);
        bob.die(true);
        return ann;
    }

    private Grant shortLogin() {
        return crew.grant("bob", CrewLab.rightsOf("bob"), 10_000);
    }

    @Test
    void an_expired_signers_version_is_withheld_from_neighbours() {
        SimulatedPeer ann = readerWithOrderOf(shortLogin());
        lab.run(10_000);
        SimulatedPeer cat = crew.tablet("cat", ann);
        lab.run(2_000);
        assertThat(total(cat, "bob/1")).isEqualTo("nothing");
        crew.assertQuiet();
    }

    @Test
    void a_server_refuses_an_expired_signer() {
        SimulatedPeer ann = readerWithOrderOf(shortLogin());
        lab.run(10_000);
        crew.connect(ann, server);
        assertThat(total(server, "bob/1")).isEqualTo("nothing");
        assertThat(Shops.notSynced(ann)).containsExactly("bob/1 permissionDenied");
        crew.assertIdle();
    }

    @Test
    void a_refused_colleague_holds_back_no_commit_of_the_carrier() {
        SimulatedPeer ann = readerWithOrderOf(shortLogin());
        lab.run(10_000);
        crew.connect(ann, server);
        crew.sell(ann, "ann/1", 1);
        assertThat(database(ann).sync().peers().find(server.peerKey()).syncedUpTo())
                .isEqualTo(Lab.head(ann));
    }

    @Test
    void a_renewal_keeps_an_old_signature_valid_two_hops_away() {
        SimulatedPeer cat = crew.tablet("cat");
        SimulatedPeer ann = crew.tablet("ann", cat);
        SimulatedPeer bob = crew.tablet(shortLogin(), ann);
        crew.sell(bob, "bob/1", 6_000);
        crew.disconnect(ann, cat);
        bob.logIn(crew.grant("bob"));
        lab.run(2_000);
        bob.die(true);
        crew.connect(ann, cat);
        lab.run(10_000);
        crew.connect(cat, server);
        assertThat(total(server, "bob/1")).isEqualTo("6000");
    }

    @Test
    void a_withheld_version_passes_when_its_signer_returns_with_a_new_login() {
        SimulatedPeer ann = readerWithOrderOf(shortLogin());
        SimulatedPeer bob = lab.peers.getLast();
        lab.run(10_000);
        SimulatedPeer cat = crew.tablet("cat", ann);
        lab.run(2_000);
        bob.logIn(crew.grant("bob"));
        lab.start(bob, List.of(ann), CrewLab.QUERIES);
        lab.run(5_000);
        assertThat(total(cat, "bob/1")).isEqualTo("6000");
    }

    @Test
    void a_server_refuses_a_revoked_signer() {
        SimulatedPeer ann = readerWithOrderOf(crew.grant("bob"));
        assertThat(crew.shops.revoke(server, SimulatedAuthority.revoke("bob", crew.shops.wallMs())))
                .isNull();
        crew.connect(ann, server);
        assertThat(total(server, "bob/1")).isEqualTo("nothing");
        assertThat(Shops.notSynced(ann)).containsExactly("bob/1 permissionDenied");
    }

    @Test
    void a_revoked_signers_version_leaves_the_servers_version_in_circulation() {
        crew.sell(server, "bob/1", 1);
        SimulatedPeer ann = crew.tablet("ann", server);
        lab.run(2_000);
        crew.disconnect(ann, server);
        SimulatedPeer bob = crew.tablet("bob", ann);
        lab.run(2_000);
        crew.sell(bob, "bob/1", 2);
        assertThat(crew.shops.revoke(ann, SimulatedAuthority.revoke("bob", crew.shops.wallMs())))
                .isNull();
        SimulatedPeer cat = crew.tablet("cat", ann);
        lab.run(2_000);
        assertThat(total(cat, "bob/1")).isEqualTo("1");
    }

    // ---- the server's present sets

    /** Starts a tablet whose credential has these values of its set, and lets the server record that login or not. */
    private SimulatedPeer rostered(String user, String values, boolean isRecorded) {
        Permissions filled = Permissions.parse("""
                {"read": {"everything": true},
                 "write": {"queriesByCollection": {"orders": ["_id IN %s"], "roster": ["_id IN %s"]}}}""".formatted(values, values));
        Grant grant = crew.grant(user, filled, 86_400_000);
        SimulatedPeer tablet = lab.peer(false);
        tablet.hasSets = true;
        tablet.logIn(grant);
        lab.start(tablet, List.of(), "SELECT * FROM orders", "SELECT * FROM roster");
        if (isRecorded) {
            database(server)
                    .sync()
                    .loginRecorder()
                    .record(
                            new LoginOnDevice(
                                    tablet.peerKey(), database(tablet).store().storeId(), grant, ROSTER, 0),
                            ignored -> {});
        }
        lab.run(100);
        return tablet;
    }

    private void roster(SimulatedPeer at, String row, String user, String sale) {
        lab.write(at, t -> Lab.insert(t, "roster", row, "who", user, "sale", sale));
    }

    @Test
    void a_server_trusts_the_present_sets_over_the_permit() {
        roster(server, "r1", "bob", "bob/1");
        SimulatedPeer bob = rostered("bob", "['bob/1', 'bob/2']", true);
        crew.connect(bob, crew.reader(server));
        crew.sell(bob, "bob/1", 1);
        crew.sell(bob, "bob/2", 2);
        assertThat(List.of(total(server, "bob/1"), total(server, "bob/2"))).containsExactly("1", "nothing");
    }

    @Test
    void an_older_permit_gets_no_rights_from_a_later_login_that_has_ended() {
        roster(server, "r1", "bob", "bob/1");
        SimulatedPeer bob = rostered("bob", "['bob/1']", true);
        Grant cashier = crew.grant("bob", Permissions.parse("""
                {"read": {"everything": true}, "write": {"queriesByCollection": {"orders": ["_id = 'bob/1'"]}}}"""), 86_400_000);
        lab.run(100);
        Grant supervisor = crew.grant("bob", Permissions.ALL, 1_000);
        PermissionsTemplate allOrders = PermissionsTemplate.parseWithoutClaims((Value.Struct) Json.parse("""
                {"sets": [{"name": "mine", "query": "SELECT sale FROM roster WHERE who = :user"}],
                 "read": {"everything": true},
                 "write": {"queriesByCollection": {"orders": ["true"], "roster": ["_id IN {{mine}}"]}}}"""));
        database(server)
                .sync()
                .loginRecorder()
                .record(new LoginOnDevice(bob.peerKey(), null, supervisor, allOrders, 0), ignored -> {});
        lab.run(2_000);

        SignerRights rights = new SignerRights((device, grant, credential) -> null, crew.shops::wallMs);
        WritePermit older = SimulatedAuthority.permitOf(bob.peerKey(), cashier, /* hasSets= */ true);
        try (Published head = database(server).published()) {
            assertThat(rights.mayWrite(older, order("bob/1"), head)).isTrue();
            assertThat(rights.mayWrite(older, order("ann/1"), head)).isFalse();
        }
    }

    @Test
    void a_refused_version_arrives_after_its_signer_has_gained_the_right() {
        SimulatedPeer bob = rostered("bob", "['bob/1']", true);
        SimulatedPeer reader = crew.reader(server);
        crew.connect(bob, reader);
        crew.sell(bob, "bob/1", 1);
        bob.die(true);
        lab.run(200_000);
        assertThat(crew.entries(reader, server)).hasSizeLessThan(12);
        roster(server, "r1", "bob", "bob/1");
        lab.run(65_000);
        assertThat(total(server, "bob/1")).isEqualTo("1");
        assertThat(Shops.notSynced(reader)).isEmpty();
    }

    @Test
    void a_server_refuses_a_signer_whom_it_has_forgotten() {
        roster(server, "r1", "bob", "bob/1");
        SimulatedPeer bob = rostered("bob", "['bob/1']", false);
        crew.connect(bob, crew.reader(server));
        crew.sell(bob, "bob/1", 1);
        assertThat(total(server, "bob/1")).isEqualTo("nothing");
    }

    @Test
    void one_refused_signer_keeps_no_concurrent_version_from_the_server() {
        roster(server, "r1", "cat", "shared/1");
        SimulatedPeer reader = crew.reader();
        for (String user : List.of("bob", "cat")) {
            SimulatedPeer writer = rostered(user, "['shared/1']", true);
            lab.unsubscribe(writer, "SELECT * FROM orders");
            lab.write(writer, t -> Lab.insert(t, ORDERS, "shared/1", user, 1));
            CrewLab.replaceEntries(writer, entry -> List.of());
            crew.connect(writer, reader);
            writer.die(true);
        }
        crew.connect(reader, server);
        lab.run(200_000);
        assertThat(List.of(Lab.field(server, ORDERS, "shared/1", "bob"), Lab.field(server, ORDERS, "shared/1", "cat")))
                .containsExactly("nothing", "1");
        assertThat(crew.entries(reader, server)).hasSizeLessThan(30);
    }

    @Test
    void a_removed_user_cannot_deliver_a_self_grant_under_a_neighbours_signature() {
        roster(server, "r1", "cat", "r2");
        SimulatedPeer bob = rostered("bob", "['r2']", true);
        SimulatedPeer cat = rostered("cat", "['r2']", true);
        crew.connect(bob, cat);
        roster(bob, "r2", "bob", "r2");
        lab.run(2_000);
        crew.disconnect(bob, cat);
        // Bob's user delivers Cat's signature, from a login that may write nothing.
        SimulatedPeer second =
                crew.tablet(crew.grant("bob", Permissions.parse("{\"read\": {\"everything\": true}}"), 86_400_000));
        lab.subscribe(second, "SELECT * FROM roster");
        crew.connect(second, cat);
        crew.connect(second, server);
        assertThat(Lab.field(server, "roster", "r2", "who")).isEqualTo("nothing");
        assertThat(database(server).losses().rows()).hasSize(1);
    }

    @Test
    void a_self_grant_by_a_removal_is_undone_although_the_signed_form_has_purged_it() {
        roster(server, "r1", "cat", "r2");
        lab.write(server, t -> Lab.insert(t, "roster", "r2", "who", "bob", "sale", "r2", "ended", 1));
        SimulatedPeer reader = crew.reader(server);
        lab.subscribe(reader, "SELECT * FROM roster");
        SimulatedPeer cat = rostered("cat", "['r2']", true);
        SimulatedPeer bob = rostered("bob", "['r2']", true);
        crew.connect(cat, reader);
        crew.connect(bob, cat);
        DocumentId row = DocumentId.of(Value.of("r2"));
        lab.write(
                bob, t -> t.update("roster", row, List.of(new Modification.Unset(Path.of("ended"))), Typing.FLEXIBLE));
        lab.run(2_000);
        assertThat(database(server).losses().rows()).hasSize(1);
        assertThat(Lab.field(bob, "roster", "r2", "ended")).isEqualTo("1");
    }

    // ---- forged and replayed entries

    private static Message.Entry withTotal(Message.Entry entry, int total) {
        Delta d = entry.delta();
        Slots slots = d.slots().copy();
        slots.put(slots.key(1), Slot.of(slots.slot(1).dot(0), new Cell.Register(Value.of(total))));
        return new Message.Entry(entry.key(), new Delta(d.vv(), d.reap(), d.epochs(), slots, true, d.floor(), d.hint()))
                .withSignature(entry.signature());
    }

    @Test
    void a_reader_cannot_change_a_signed_order() {
        SimulatedPeer ann = readerWithOrderOf(crew.grant("bob"));
        CrewLab.replaceEntries(server, entry -> List.of(entry.delta().isDigest() ? entry : withTotal(entry, 2)));
        crew.connect(ann, server);
        assertThat(total(server, "bob/1")).isEqualTo("nothing");
    }

    @Test
    void a_readers_own_edit_of_a_colleagues_order_reaches_nobody() {
        SimulatedPeer cat = crew.tablet("cat", server);
        SimulatedPeer ann = crew.tablet("ann", cat);
        crew.sell(crew.tablet("bob", ann), "bob/1", 6_000);
        crew.sell(ann, "bob/1", 2);
        assertThat(List.of(total(cat, "bob/1"), total(server, "bob/1"))).containsOnly("6000");
    }

    @Test
    void a_signature_gives_no_right_beyond_its_permit() {
        SimulatedPeer cat = crew.tablet("cat");
        SimulatedPeer ann = crew.tablet("ann");
        lab.run(100);
        Login login = database(ann).sync().access().login();
        // The modified app believes that it may write everything, and so signs everything.
        database(ann)
                .setLogin(new Login(
                        login.grant().withPermissions(Permissions.ALL),
                        login.authorities(),
                        null,
                        null,
                        login.permits()));
        crew.connect(ann, cat);
        crew.sell(ann, "bob/1", 2);
        assertThat(crew.entries(ann, cat)).isNotEmpty().allMatch(entry -> entry.signature() != null);
        assertThat(total(cat, "bob/1")).isEqualTo("nothing");
    }

    @Test
    void a_permit_that_its_holder_has_signed_ends_the_session() {
        SimulatedPeer ann = readerWithOrderOf(crew.grant("bob"));
        WritePermit forged = WritePermit.sign(
                SimulatedAuthority.KEY,
                ann.peerKey(),
                crew.grant(PURSER),
                false,
                new SimulatedSignatures(ann.peerKey())::sign);
        database(server).sync().intercept(new Interceptor() {
            @Override
            public Message inbound(SessionContext session, Message message) {
                return message instanceof Message.Permit ? new Message.Permit(forged.encode()) : message;
            }
        });
        crew.connect(ann, server);
        assertThat(lab.errors()).anyMatch(error -> error.contains("PERMIT that its authority has not signed"));
        assertThat(total(server, "bob/1")).isEqualTo("nothing");
    }

    @Test
    void a_writers_invalid_signature_is_not_stored() {
        SimulatedPeer ann = crew.tablet("ann");
        CrewLab.replaceEntries(ann, entry -> List.of(withTotal(entry, 2)));
        crew.sell(crew.tablet("bob", ann), "bob/1", 6_000);
        assertThat(total(ann, "bob/1")).isEqualTo("2");
        assertThat(signedVersions(ann, "bob/1")).isEmpty();
    }

    @Test
    void forged_cells_under_a_known_version_are_not_merged() {
        SimulatedPeer ann = crew.tablet("ann");
        List<Message.Entry> seen = new ArrayList<>();
        CrewLab.replaceEntries(server, entry -> {
            seen.add(entry);
            Message.Entry forged = withTotal(seen.getFirst(), 9_999);
            return entry.key().equals(order("ann/1")) ? List.of(forged, forged) : List.of(entry);
        });
        crew.sell(crew.tablet("bob", ann), "bob/1", 6_000);
        crew.connect(ann, server);
        long head = Lab.head(server);
        crew.sell(ann, "ann/1", 1);
        assertThat(seen).hasSize(2);
        assertThat(Lab.head(server)).isEqualTo(head);
    }

    @Test
    void a_replay_does_not_bring_back_what_the_server_has_evicted() {
        SimulatedPeer ann = crew.tablet("ann", server);
        crew.sell(crew.tablet("bob", ann), "bob/1", 6_000);
        lab.write(server, t -> Lab.evict(t, ORDERS, "bob/1"));
        lab.run(5_000);
        crew.tablet("cat", ann, server);
        lab.run(5_000);
        assertThat(total(server, "bob/1")).isEqualTo("nothing");
        crew.assertQuiet();
    }

    @Test
    void a_reader_that_becomes_a_writer_returns_what_the_server_has_evicted() {
        SimulatedPeer ann = crew.tablet("ann", server);
        crew.sell(server, "bob/1", 6_000);
        lab.write(server, t -> Lab.evict(t, ORDERS, "bob/1"));
        lab.run(5_000);
        assertThat(total(server, "bob/1")).isEqualTo("nothing");

        ann.logIn(crew.grant("ann", CrewLab.rightsOf(CrewLab.PURSER), 86_400_000));
        lab.run(5_000);
        assertThat(total(server, "bob/1")).isEqualTo("6000");
    }

    @Test
    void a_wider_login_returns_an_evicted_change_whose_digest_the_server_has_passed() {
        SimulatedPeer ann = crew.tablet(crew.grant("ann", CrewLab.rightsOf(PURSER), 86_400_000), server);
        lab.run(1_000);
        lab.write(ann, t -> Lab.insert(t, ORDERS, "bob/1", "note", "free"));
        lab.run(2_000);
        crew.disconnect(ann, server);
        lab.write(server, t -> Lab.evict(t, ORDERS, "bob/1"));
        ann.logIn(crew.grant("ann"));
        database(ann).sync().intercept(new Interceptor() {
            @Override
            public Message inbound(SessionContext session, Message message) {
                return message instanceof Message.Ping ? new Message.Mode(/* isLazy= */ true) : message;
            }
        });
        crew.connect(ann, server);
        lab.run(5_000);
        crew.sell(server, "bob/1", 6_000);
        assertThat(Lab.field(server, ORDERS, "bob/1", "note")).isEqualTo("nothing");

        ann.logIn(crew.grant("ann", CrewLab.rightsOf(PURSER), 86_400_000));
        lab.run(5_000);

        assertThat(Lab.field(server, ORDERS, "bob/1", "note")).isEqualTo("free");
    }

    @Test
    void a_forbidden_change_that_a_scope_has_withheld_does_not_leave_with_the_next_user() {
        SimulatedPeer tablet = crew.tablet("ann", server);
        crew.sell(server, "bob/1", 6_000);
        database(tablet).sync().restrictTo(new SyncScopes(new TreeMap<>(Map.of(ORDERS, SyncScope.SMALL_PEERS_ONLY))));
        lab.write(tablet, t -> Lab.set(t, ORDERS, "bob/1", "note", "free"));
        lab.write(server, t -> Lab.set(t, ORDERS, "bob/1", "total", 5_000));
        lab.run(5_000);
        database(tablet).sync().restrictTo(new SyncScopes(new TreeMap<>()));
        lab.run(5_000);
        assertThat(database(tablet).sync().status().undeliveredWork()).isNotEmpty();

        tablet.logIn(crew.grant(PURSER));
        lab.run(5_000);

        assertThat(Lab.field(server, ORDERS, "bob/1", "note")).doesNotContain("free");
        assertThat(total(server, "bob/1")).isEqualTo("5000");
    }

    // ---- cost, limits and older peers

    @Test
    void both_sides_of_every_threshold_give_the_right_result() {
        ThresholdCoverage coverage = new ThresholdCoverage();
        Tuning tuning = Tuning.production().recordingTo(coverage);
        for (Threshold threshold : ThresholdGroup.PERMIT.members()) {
            tuning = tuning.with(threshold, threshold == SyncThreshold.KNOWN_PERMITS_BYTES ? 2_000 : 2);
        }
        try (Tuning.Scope scope = tuning.install()) {
            SimulatedPeer reader = crew.reader();
            writeConcurrently(8, reader);
            SimulatedPeer bob = crew.tablet(shortLogin(), reader);
            IntStream.range(0, 3).forEach(i -> crew.sell(bob, "bob/" + i, i));
            lab.run(10_000);
            SimulatedPeer cat = crew.tablet("cat", reader);
            lab.run(2_000);
            for (String rights : List.of("ann", "cat", "bob")) {
                bob.logIn(crew.grant("bob", CrewLab.rightsOf(rights), 86_400_000));
                lab.run(5_000);
            }
            assertThat(IntStream.range(0, 3).mapToObj(i -> total(cat, "bob/" + i)))
                    .containsExactly("0", "nothing", "nothing");
            crew.connect(reader, server);
            assertThat(List.of(total(server, "bob/2"), total(cat, "bob/2"))).containsOnly("2");
        }
        assertThat(coverage.gaps(ThresholdGroup.PERMIT.members())).isEmpty();
    }

    @Test
    void a_mesh_of_writers_carries_no_signature_and_no_permit() {
        Permissions rights = CrewLab.rightsOf(PURSER);
        SimulatedPeer gateway = crew.tablet(crew.grant("ann", rights, 86_400_000), server);
        SimulatedPeer bob = crew.tablet(crew.grant("bob", rights, 86_400_000), gateway);
        crew.sell(bob, "bob/1", 6_000);
        assertThat(total(server, "bob/1")).isEqualTo("6000");
        assertThat(lab.labels()).doesNotContain("PERMIT");
        assertThat(crew.entries(bob, gateway)).allMatch(entry -> entry.signature() == null);
    }

    @Test
    void a_permit_crosses_a_link_once() {
        SimulatedPeer ann = crew.tablet("ann", server);
        SimulatedPeer bob = crew.tablet("bob", ann);
        IntStream.range(0, 5).forEach(i -> crew.sell(bob, "bob/" + i, i));
        // Ann and Bob show each other theirs, and Ann shows the server Bob's.
        assertThat(lab.labels()).filteredOn("PERMIT"::equals).hasSize(3);
    }

    @Test
    void a_peer_of_release_0_6_0_ends_the_chain_until_its_upgrade() {
        SimulatedPeer old = lab.peer(false);
        old.capabilities = OptionalCapabilities.WITHOUT_PERMITS;
        old.logIn(crew.grant("cat"));
        lab.start(old, List.of(server), CrewLab.QUERIES);
        SimulatedPeer ann = crew.tablet("ann", old);
        crew.sell(crew.tablet("bob", ann), "bob/1", 6_000);
        crew.sell(ann, "shared/1", 1);
        assertThat(List.of(total(old, "bob/1"), total(server, "shared/1"))).containsExactly("nothing", "1");

        old.capabilities = OptionalCapabilities.ALL;
        crew.restart(old, server);
        lab.run(30_000);
        assertThat(total(server, "bob/1")).isEqualTo("6000");
        crew.assertQuiet();
    }

    @Test
    void an_order_from_before_the_upgrade_is_signed_after_it() {
        SimulatedPeer ann = crew.tablet("ann", server);
        SimulatedPeer bob = lab.peer(false);
        bob.capabilities = OptionalCapabilities.WITHOUT_PERMITS;
        bob.logIn(crew.grant("bob"));
        lab.start(bob, List.of(ann), CrewLab.QUERIES);
        crew.sell(bob, "bob/1", 6_000);
        assertThat(total(server, "bob/1")).isEqualTo("nothing");

        bob.capabilities = OptionalCapabilities.ALL;
        crew.restart(bob, ann);
        lab.run(5_000);
        assertThat(total(server, "bob/1")).isEqualTo("6000");
        crew.assertQuiet();
    }
}
