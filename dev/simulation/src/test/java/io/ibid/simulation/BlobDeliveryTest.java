package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.ALL_PHOTOS;
import static io.ibid.simulation.AttachmentLab.CHUNK;
import static io.ibid.simulation.AttachmentLab.PHOTOS;
import static io.ibid.simulation.AttachmentLab.attachments;
import static io.ibid.simulation.AttachmentLab.bytes;
import static io.ibid.simulation.AttachmentLab.read;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.database.Database;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.settings.SyncScope;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.Undelivered;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.image.BlobTable;
import io.ibid.core.store.image.ReferenceTrust;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.store.record.Keys;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.Disk;
import io.ibid.simulation.machine.OptionalCapabilities;
import io.ibid.simulation.machine.PowerCutStorage.Fault;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A blob stays on the device that created it until a server has it, regardless of what happens to its document. */
class BlobDeliveryTest {
    private static final long TWO_COLLECTIONS_MS = 25 * 60_000;
    private static final int PHOTO_BYTES = 300_000;

    /** A server that fetches attachments, and its devices. */
    static final class Fixture {
        final AttachmentLab photos;
        final Lab lab;
        final SimulatedPeer server;

        Fixture() {
            this(new Lab());
        }

        Fixture(Lab lab) {
            this.lab = lab;
            this.photos = new AttachmentLab(lab);
            this.server = lab.peer(true);

            server.logIn(Grant.SERVER);
            startServer(server, true);
        }

        void startServer(SimulatedPeer peer, boolean fetches, SimulatedPeer... upstream) {
            lab.start(peer, List.of(upstream), upstream.length == 0 ? new String[0] : new String[] {ALL_PHOTOS});
            if (fetches) {
                database(peer).listen(attachments(peer).fetchAutomatically());
            }
        }

        /** A device that is set up for a server and has no connection. */
        SimulatedPeer device(Permissions permissions) {
            SimulatedPeer device = lab.peer(false);
            logIn(device, "a", permissions);
            start(device);
            return device;
        }

        /** Returns a device on which a former user's work waits for a login that may write it. */
        SimulatedPeer deviceWithoutPermits(Permissions permissions) {
            SimulatedPeer device = lab.peer(false);
            device.capabilities = OptionalCapabilities.WITHOUT_PERMITS;
            logIn(device, "a", permissions);
            start(device);
            return device;
        }

        void start(SimulatedPeer device) {
            lab.start(device, List.of());
            database(device).sync().deliveries().expectServer();
        }

        void logIn(SimulatedPeer device, String user, Permissions permissions) {
            device.logIn(new Grant(user, permissions, Value.Struct.EMPTY, false, 1, Grant.NEVER));
        }

        void connect(SimulatedPeer from, SimulatedPeer to) {
            database(from).sync().connect(to.address());
        }

        void disconnect(SimulatedPeer from, SimulatedPeer to) {
            database(from).sync().disconnect(to.address());
        }

        /** Frames in flight are lost. */
        void breakLinks(SimulatedPeer peer) {
            lab.network.died(peer.address(), true);
            lab.network.open(peer.address(), Lab.process(peer));
        }

        void evict(SimulatedPeer peer, String id) {
            lab.write(peer, t -> Lab.evict(t, PHOTOS, id));
        }

        void runUntil(BooleanSupplier condition, long limitMs) {
            for (long ms = 0; ms < limitMs && !condition.getAsBoolean(); ms += 20) {
                lab.run(20);
            }
            assertThat(condition.getAsBoolean())
                    .as("the condition after %d ms", limitMs)
                    .isTrue();
        }

        void awaitDelivery(SimulatedPeer device, Blob content) {
            runUntil(() -> undelivered(device).isEmpty(), 60_000);
            assertThat(read(server, content.id())).isEqualTo(bytes((int) content.length()));
        }

        long synced(SimulatedPeer device) {
            return ((Value.Int) Lab.row(device, "sync_peers", server.peerKey().toString())
                            .get("last_commit_acked"))
                    .value();
        }
    }

    private static Database database(SimulatedPeer peer) {
        return Lab.process(peer).database();
    }

    /** Returns the undelivered blobs. */
    static List<Undelivered> undelivered(SimulatedPeer peer) {
        try (Published now = database(peer).published()) {
            return database(peer).sync().status().undelivered().list(now).stream()
                    .filter(work -> work.kind() == Undelivered.Kind.CONTENT)
                    .toList();
        }
    }

    private static Value.Struct order(Blob photo) {
        return Value.Struct.builder()
                .put("_id", Value.of("p"))
                .put("image", AttachmentToken.of(photo.id(), photo.length(), Value.Struct.EMPTY))
                .build();
    }

    private static boolean stores(SimulatedPeer peer, Blob content) {
        try (Snapshot snapshot = peer.disk().snapshot()) {
            return BlobTable.isWhole(snapshot, content.id());
        }
    }

    private static boolean mayDownload(SimulatedPeer server, Permissions reader, Blob content) {
        try (Published now = database(server).published()) {
            return ReferenceTrust.mayRead(now.image(), reader, content.id());
        }
    }

    private static void assertSound(SimulatedPeer peer) {
        try (Published now = database(peer).published()) {
            assertThat(Check.run(now.image().snapshot())).isEmpty();
        }
    }

    @Test
    void an_evicted_photo_is_kept_until_the_server_has_it() {
        Fixture fixture = new Fixture(new Lab());
        SimulatedPeer till = fixture.device(Permissions.ALL);
        Blob photo = fixture.photos.share(till, bytes(PHOTO_BYTES));
        fixture.evict(till, "p");
        till.die(true);
        fixture.start(till);
        fixture.lab.run(TWO_COLLECTIONS_MS);
        assertThat(undelivered(till)).singleElement().satisfies(work -> {
            assertThat(work.isHidden()).isTrue();
            assertThat(work.bytes()).isEqualTo(PHOTO_BYTES);
        });
        assertSound(till);

        fixture.connect(till, fixture.server);
        fixture.awaitDelivery(till, photo);
        fixture.disconnect(till, fixture.server);
        SessionFixture.set(till, "evict_keep_delivered_hours", Value.of(0));
        fixture.lab.run(TWO_COLLECTIONS_MS);
        assertThat(stores(till, photo)).isFalse();
    }

    @Test
    void a_photo_that_one_transaction_attaches_and_evicts_arrives() {
        Fixture fixture = new Fixture();
        SimulatedPeer till = fixture.device(Permissions.ALL);
        Blob photo = fixture.photos.add(till, bytes(PHOTO_BYTES));
        fixture.lab.write(till, t -> {
            t.insert(PHOTOS, order(photo), Typing.FLEXIBLE, Target.Conflict.UPDATE, false);
            Lab.evict(t, PHOTOS, "p");
        });
        assertThat(undelivered(till)).hasSize(1);
        fixture.connect(till, fixture.server);
        fixture.awaitDelivery(till, photo);
    }

    @Test
    void the_synced_commit_waits_for_the_blob_even_across_a_restart_of_the_server() {
        Fixture fixture = new Fixture(Lab.slow(100_000));
        SimulatedPeer till = fixture.device(Permissions.ALL);
        fixture.connect(till, fixture.server);
        Blob photo = fixture.photos.share(till, bytes(1_000_000));
        long commit = Lab.head(till);
        fixture.lab.run(5_000);
        assertThat(Lab.knows(fixture.server, PHOTOS, "p")).isTrue();
        assertThat(fixture.synced(till)).isLessThan(commit);
        assertThat(attachments(fixture.server).missing().rows()).singleElement().satisfies(row -> {
            assertThat(row.get("_id")).isEqualTo(Value.of(photo.id().toString()));
            assertThat(row.get("documents").toString()).contains(PHOTOS);
        });

        fixture.evict(till, "p");
        fixture.server.die(true);
        fixture.startServer(fixture.server, true);
        fixture.runUntil(() -> fixture.synced(till) >= commit, 60_000);
        assertThat(read(fixture.server, photo.id())).isEqualTo(bytes(1_000_000));
        assertThat(attachments(fixture.server).missing().rows()).isEmpty();
    }

    @Test
    void a_photo_does_not_take_the_start_of_a_session_from_the_documents() {
        Fixture fixture = new Fixture(Lab.slow(100_000));
        AtomicBoolean withholdsResume = new AtomicBoolean();
        fixture.server.die(false);
        fixture.server.interceptor = () -> new Interceptor() {
            @Override
            public Message outbound(SessionContext session, Message message) {
                return message instanceof Message.Resume && withholdsResume.get() ? null : message;
            }
        };
        fixture.startServer(fixture.server, true);
        SimulatedPeer till = fixture.device(Permissions.ALL);
        fixture.connect(till, fixture.server);
        Blob photo = fixture.photos.share(till, bytes(1_000_000));
        fixture.lab.run(3_000);

        withholdsResume.set(true);
        fixture.breakLinks(till);
        AtomicLong bytes = new AtomicLong();
        fixture.lab.network.addTap((from, to, frame) -> bytes.addAndGet(frame.length));
        fixture.lab.run(15_000);
        assertThat(bytes.get()).isBetween(1L, 4_000L);

        withholdsResume.set(false);
        fixture.awaitDelivery(till, photo);
    }

    @Test
    void a_token_that_is_overwritten_or_deleted_here_holds_nothing_back() {
        Fixture fixture = new Fixture();
        SimulatedPeer till = fixture.device(Permissions.ALL);
        Blob first = fixture.photos.share(till, "p", bytes(100));
        Blob second = fixture.photos.share(till, "p", bytes(200));
        Blob deleted = fixture.photos.share(till, "q", bytes(300));
        fixture.lab.write(till, t -> Lab.delete(t, PHOTOS, "q"));
        assertThat(undelivered(till)).extracting(Undelivered::blob).containsExactly(second.id());

        fixture.connect(till, fixture.server);
        fixture.awaitDelivery(till, second);
        assertThat(stores(fixture.server, first) || stores(fixture.server, deleted))
                .isFalse();
    }

    @Test
    void an_insert_of_the_evicted_id_does_not_drop_the_token() {
        Fixture fixture = new Fixture();
        SimulatedPeer till = fixture.device(Permissions.ALL);
        Blob photo = fixture.photos.share(till, bytes(PHOTO_BYTES));
        fixture.lab.write(till, t -> {
            Lab.evict(t, PHOTOS, "p");
            Lab.insert(t, PHOTOS, "p", "note", "again");
        });
        assertThat(undelivered(till)).hasSize(1);
        fixture.connect(till, fixture.server);
        fixture.awaitDelivery(till, photo);
    }

    /** Delivers the document but not its blob, and evicts the document. */
    private static Blob leaveBehind(Fixture fixture, SimulatedPeer till, SimulatedPeer to, String id) {
        Blob photo = fixture.photos.share(till, id, bytes(PHOTO_BYTES));
        fixture.connect(till, to);
        fixture.runUntil(() -> Lab.knows(to, PHOTOS, id), 5_000);
        fixture.lab.run(1_000);
        fixture.disconnect(till, to);
        fixture.evict(till, id);
        assertThat(stores(fixture.server, photo)).isFalse();
        assertThat(undelivered(till)).hasSize(1);
        return photo;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_blob_whose_document_the_server_has_deleted_or_evicted_does_not_stay(boolean isDeleted) {
        Fixture fixture = new Fixture(Lab.slow(100_000));
        SimulatedPeer till = fixture.device(Permissions.ALL);
        Blob photo = leaveBehind(fixture, till, fixture.server, "p");
        if (isDeleted) {
            fixture.lab.write(fixture.server, t -> Lab.delete(t, PHOTOS, "p"));
        } else {
            fixture.evict(fixture.server, "p");
        }
        fixture.connect(till, fixture.server);
        fixture.runUntil(() -> undelivered(till).isEmpty(), 60_000);
        assertThat(stores(fixture.server, photo)).isEqualTo(!isDeleted);
    }

    @Test
    void a_photo_that_the_server_has_declined_arrives_when_its_evicted_document_returns() {
        Fixture fixture = new Fixture(Lab.slow(100_000));
        SimulatedPeer till = fixture.device(Permissions.ALL);
        Blob photo = leaveBehind(fixture, till, fixture.server, "p");
        fixture.evict(fixture.server, "p");
        fixture.logIn(till, "a", SimulatedAuthority.permit(PHOTOS, "true", "false"));
        fixture.connect(till, fixture.server);
        fixture.lab.run(TWO_COLLECTIONS_MS);
        assertThat(stores(fixture.server, photo)).isFalse();
        assertThat(fixture.synced(till)).isEqualTo(Lab.head(till));
        assertThat(undelivered(till)).hasSize(1);

        Value token = order(photo).get("image");
        fixture.lab.write(fixture.server, t -> Lab.insert(t, PHOTOS, "p", "image", token));

        fixture.awaitDelivery(till, photo);
    }

    @Test
    void the_next_user_delivers_a_photo_that_it_cannot_read() {
        Fixture fixture = new Fixture(Lab.slow(100_000));
        SimulatedPeer till = fixture.device(Shops.of("north"));
        Blob photo = leaveBehind(fixture, till, fixture.server, "north/1");
        fixture.logIn(till, "b", Shops.of("south"));
        fixture.lab.run(1_000);
        assertThat(stores(till, photo)).isTrue();
        assertThat(read(till, photo.id())).isNull();

        SimulatedPeer neighbour = fixture.device(Shops.of("south"));
        fixture.connect(neighbour, till);
        AttachmentLab.Watched fetch = fixture.photos.fetch(neighbour, photo);
        fixture.connect(till, fixture.server);
        fixture.awaitDelivery(till, photo);
        fixture.runUntil(() -> !stores(till, photo), 1_000);
        assertThat(fetch.completed).isNull();
        assertThat(fixture.photos.flowedBytes(till, neighbour)).isZero();
        assertThat(mayDownload(fixture.server, Shops.of("north"), photo)).isTrue();
    }

    @Test
    void a_photo_of_the_former_user_holds_back_only_its_own_commit() {
        Fixture fixture = new Fixture(Lab.slow(100_000));
        SimulatedPeer till = fixture.device(Shops.of("north"));
        Blob photo = fixture.photos.share(till, "north/1", bytes(1_000_000));
        long ofFirst = Lab.head(till);
        fixture.connect(till, fixture.server);
        fixture.lab.run(2_000);
        fixture.logIn(till, "b", Shops.of("north"));
        fixture.lab.run(100);
        fixture.lab.write(till, t -> Lab.insert(t, PHOTOS, "north/2", "note", "plain"));
        long ofNext = Lab.head(till);
        fixture.runUntil(() -> fixture.synced(till) >= ofNext, 3_000);
        assertThat(database(till).sync().status().isDelivered(ofFirst)).isFalse();
        assertThat(undelivered(till)).extracting(Undelivered::userId).containsExactly("a");

        fixture.awaitDelivery(till, photo);
        assertThat(database(till).sync().status().isDelivered(ofFirst)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"a, true", "b, true", "a, false"})
    void a_photo_whose_token_the_server_has_does_not_wait_for_a_later_change_that_cannot_be_sent(
            String editor, boolean isHiddenByLogin) {
        Fixture fixture = new Fixture(Lab.slow(100_000));
        SimulatedPeer till = fixture.deviceWithoutPermits(Shops.of("north"));
        Blob photo = fixture.photos.share(till, "north/1", bytes(PHOTO_BYTES));
        fixture.connect(till, fixture.server);
        fixture.lab.run(2_000);
        fixture.disconnect(till, fixture.server);
        fixture.logIn(till, editor, Shops.of("north"));
        fixture.lab.run(100);
        fixture.lab.write(till, t -> Lab.set(t, PHOTOS, "north/1", "note", "later"));
        if (!isHiddenByLogin) {
            fixture.evict(till, "north/1");
        }
        fixture.logIn(till, "a", Shops.of("south"));
        fixture.lab.run(100);
        assertThat(stores(fixture.server, photo)).isFalse();

        fixture.connect(till, fixture.server);
        fixture.awaitDelivery(till, photo);
        assertThat(Lab.field(fixture.server, PHOTOS, "north/1", "note")).isEqualTo("nothing");
    }

    @Test
    void a_photo_that_no_login_may_send_waits_for_its_author_or_goes_when_it_is_given_up() {
        Fixture fixture = new Fixture();
        SimulatedPeer till = fixture.deviceWithoutPermits(Shops.of("north"));
        Blob kept = fixture.photos.share(till, "north/1", bytes(100));
        Blob givenUp = fixture.photos.share(till, "north/2", bytes(PHOTO_BYTES));
        fixture.logIn(till, "b", Shops.of("south"));
        fixture.connect(till, fixture.server);
        fixture.lab.run(30_000);
        assertThat(undelivered(till)).hasSize(2).allMatch(work -> work.reason().equals(Undelivered.OTHER_USER));
        assertThat(fixture.photos.frames).isEmpty();

        fixture.lab.write(till, t -> t.giveUp(PHOTOS, DocumentId.of(Value.of("north/2")), "a"));
        fixture.runUntil(() -> !stores(till, givenUp), 1_000);
        fixture.disconnect(till, fixture.server);
        fixture.logIn(till, "a", Shops.of("north"));
        fixture.connect(till, fixture.server);
        fixture.awaitDelivery(till, kept);
    }

    @Test
    void a_blob_that_has_outlived_its_document_can_be_discarded() {
        Fixture fixture = new Fixture(Lab.slow(100_000));
        SimulatedPeer till = fixture.device(Permissions.ALL);
        Blob photo = leaveBehind(fixture, till, fixture.server, "p");
        fixture.lab.write(
                till,
                t -> t.giveUpContent(
                        PHOTOS, DocumentId.of(Value.of("p")), null, photo.id().toString()));
        assertThat(undelivered(till)).isEmpty();
    }

    /** The server has the document, and its photo is on its way. */
    private static Blob startUpload(Fixture fixture, SimulatedPeer till, String id) {
        Blob photo = fixture.photos.share(till, id, bytes(1_500_000));
        fixture.connect(till, fixture.server);
        fixture.lab.run(2_000);
        fixture.disconnect(till, fixture.server);
        assertThat(Lab.knows(fixture.server, PHOTOS, id)).isTrue();
        return photo;
    }

    @Test
    void giving_up_a_refused_change_keeps_a_photo_whose_token_the_server_has() {
        Fixture fixture = new Fixture(Lab.slow(100_000));
        SimulatedPeer till = fixture.device(Permissions.ALL);
        Blob photo = startUpload(fixture, till, "p");
        fixture.logIn(till, "a", SimulatedAuthority.permit(PHOTOS, "true", "false"));
        fixture.lab.write(till, t -> Lab.set(t, PHOTOS, "p", "note", "refused"));
        fixture.connect(till, fixture.server);
        fixture.runUntil(() -> !Shops.notSynced(till).isEmpty(), 5_000);

        fixture.lab.write(till, t -> Lab.giveUp(t, PHOTOS, "p"));

        assertThat(undelivered(till)).hasSize(1);
        fixture.awaitDelivery(till, photo);
    }

    @Test
    void giving_up_another_users_change_keeps_a_photo_whose_token_the_server_took_after_a_refusal() {
        Fixture fixture = new Fixture(Lab.slow(100_000));
        SimulatedPeer till = fixture.device(SimulatedAuthority.permit(PHOTOS, "true", "_id = 'p'"));
        fixture.lab.write(till, t -> Lab.insert(t, PHOTOS, "refused", "note", 1));
        Blob photo = startUpload(fixture, till, "p");
        assertThat(Shops.notSynced(till)).containsExactly("refused permissionDenied");
        fixture.lab.write(till, t -> Lab.set(t, PHOTOS, "p", "note", "later"));
        fixture.logIn(till, "b", Permissions.ALL);
        fixture.lab.run(100);

        fixture.lab.write(till, t -> t.giveUp(PHOTOS, DocumentId.of(Value.of("p")), "a"));

        assertThat(undelivered(till)).hasSize(1);
        fixture.connect(till, fixture.server);
        fixture.awaitDelivery(till, photo);
    }

    private static void dropToken(Fixture fixture, SimulatedPeer till, String how) {
        switch (how) {
            case "delete" -> fixture.lab.write(till, t -> Lab.delete(t, PHOTOS, "p"));
            case "overwrite" -> fixture.photos.share(till, "p", bytes(100));
            default -> throw new AssertionError(how);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete", "overwrite"})
    void a_photo_arrives_although_a_refused_change_has_dropped_its_token(String how) {
        Fixture fixture = new Fixture(Lab.slow(100_000));
        SimulatedPeer till = fixture.device(Permissions.ALL);
        Blob photo = startUpload(fixture, till, "p");
        fixture.logIn(till, "a", SimulatedAuthority.permit(PHOTOS, "true", "false"));
        dropToken(fixture, till, how);
        till.die(true);
        fixture.start(till);
        fixture.lab.run(TWO_COLLECTIONS_MS);
        fixture.connect(till, fixture.server);
        fixture.runUntil(() -> !Shops.notSynced(till).isEmpty(), 5_000);

        fixture.lab.write(till, t -> Lab.giveUp(t, PHOTOS, "p"));

        fixture.awaitDelivery(till, photo);
        assertSound(till);
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete", "overwrite"})
    void a_blob_is_removed_when_the_change_that_has_dropped_its_token_is_delivered(String how) {
        Fixture fixture = new Fixture(Lab.slow(100_000));
        SimulatedPeer till = fixture.device(Permissions.ALL);
        Blob photo = startUpload(fixture, till, "p");
        dropToken(fixture, till, how);
        long commit = Lab.head(till);
        assertThat(undelivered(till)).extracting(Undelivered::blob).contains(photo.id());

        fixture.connect(till, fixture.server);
        fixture.runUntil(() -> undelivered(till).isEmpty() && fixture.synced(till) >= commit, 10_000);

        assertThat(stores(fixture.server, photo)).isFalse();
    }

    @Test
    void giving_up_a_refused_change_drops_the_photo_that_it_added() {
        Fixture fixture = new Fixture();
        SimulatedPeer till = fixture.device(SimulatedAuthority.permit(PHOTOS, "true", "false"));
        fixture.photos.share(till, bytes(100));
        fixture.connect(till, fixture.server);
        fixture.runUntil(() -> !Shops.notSynced(till).isEmpty(), 5_000);

        fixture.lab.write(till, t -> Lab.giveUp(t, PHOTOS, "p"));

        assertThat(undelivered(till)).isEmpty();
    }

    @Test
    void a_photo_goes_only_with_the_work_of_its_author_even_two_users_later() {
        Fixture fixture = new Fixture(Lab.slow(100_000));
        SimulatedPeer till = fixture.device(Permissions.ALL);
        Blob photo = startUpload(fixture, till, "p");
        for (String user : List.of("b", "c")) {
            fixture.logIn(till, user, Permissions.ALL);
            fixture.lab.run(100);
        }
        fixture.lab.write(till, t -> Lab.set(t, PHOTOS, "p", "note", "of c"));

        fixture.lab.write(till, t -> t.giveUp(PHOTOS, DocumentId.of(Value.of("p")), "c"));
        assertThat(undelivered(till)).extracting(Undelivered::userId).containsExactly("a");

        fixture.lab.write(
                till,
                t -> t.giveUpContent(
                        PHOTOS, DocumentId.of(Value.of("p")), "a", photo.id().toString()));
        assertThat(undelivered(till)).isEmpty();
    }

    @Test
    void a_former_users_copy_of_a_document_holds_back_no_photo_that_the_next_user_adds_to_it() {
        Fixture fixture = new Fixture();
        fixture.photos.share(fixture.server, "other", bytes(100)); // so the server fetches nothing by itself
        SimulatedPeer till = fixture.device(Shops.of("south"));
        fixture.lab.write(till, t -> Lab.insert(t, PHOTOS, "north/1", "note", "refused"));
        fixture.logIn(till, "b", Shops.of("north"));
        fixture.lab.run(100);
        fixture.photos.share(till, "north/1", bytes(100));
        long commit = Lab.head(till);

        fixture.connect(till, fixture.server);
        fixture.lab.run(5_000);

        assertThat(undelivered(till)).isEmpty();
        assertThat(fixture.synced(till)).isGreaterThanOrEqualTo(commit);
    }

    /** The server's change is the document's newest event, but it has not seen the token. */
    @Test
    void a_later_concurrent_change_does_not_count_as_the_drop_of_a_returning_users_token() {
        Permissions readOnly = Permissions.parse("{\"read\": {\"everything\": true}}");
        Fixture fixture = new Fixture();
        SimulatedPeer till = fixture.device(readOnly);
        fixture.lab.subscribe(till, ALL_PHOTOS);
        Blob photo = fixture.photos.share(till, bytes(100));
        fixture.lab.run(1_000);
        fixture.lab.write(fixture.server, t -> Lab.insert(t, PHOTOS, "p", "note", "later"));
        fixture.connect(till, fixture.server);

        for (String user : List.of("a", "b", "a", "b")) {
            fixture.logIn(till, user, readOnly);
            fixture.lab.run(10_000);
            assertThat(undelivered(till)).hasSize(1);
        }
        fixture.logIn(till, "a", Permissions.ALL);
        fixture.awaitDelivery(till, photo);
    }

    @Test
    void a_token_that_one_transaction_gives_up_and_writes_again_stays_undelivered() {
        Fixture fixture = new Fixture();
        SimulatedPeer till = fixture.device(Permissions.ALL);
        Blob photo = fixture.photos.share(till, bytes(100));
        fixture.lab.write(till, t -> {
            t.giveUp(PHOTOS, DocumentId.of(Value.of("p")), null);
            t.insert(PHOTOS, order(photo), Typing.FLEXIBLE, Target.Conflict.UPDATE, false);
        });
        assertThat(undelivered(till)).hasSize(1);
        fixture.evict(till, "p");
        fixture.connect(till, fixture.server);
        fixture.awaitDelivery(till, photo);
    }

    /** A server that has the blob already does not fetch it, so only an offer can bring the receipt. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_photo_is_delivered_once_its_sync_scope_admits_the_server_again(boolean isOnServer) {
        Fixture fixture = new Fixture();
        SimulatedPeer till = fixture.device(Permissions.ALL);
        if (isOnServer) {
            fixture.photos.share(fixture.server, "other", bytes(20_000));
        }
        Blob photo = fixture.photos.share(till, "p", bytes(20_000));
        setScope(till, SyncScope.LOCAL_PEER_ONLY);
        fixture.connect(till, fixture.server);
        fixture.lab.run(30_000);
        assertThat(stores(fixture.server, photo)).isEqualTo(isOnServer);

        setScope(till, SyncScope.ALL_PEERS);
        fixture.awaitDelivery(till, photo);
        fixture.runUntil(() -> fixture.synced(till) == Lab.head(till), 5_000);
    }

    @Test
    void an_evicted_photo_is_delivered_once_its_sync_scope_admits_a_neighbour() {
        Fixture fixture = new Fixture();
        SimulatedPeer till = fixture.device(Permissions.ALL);
        SimulatedPeer neighbour = fixture.device(Permissions.ALL);
        fixture.lab.subscribe(neighbour, ALL_PHOTOS);
        setScope(till, SyncScope.SMALL_PEERS_ONLY);
        Blob photo = leaveBehind(fixture, till, neighbour, "p");
        setScope(till, SyncScope.LOCAL_PEER_ONLY);
        fixture.connect(till, neighbour);
        fixture.lab.run(30_000);
        assertThat(stores(neighbour, photo)).isFalse();

        setScope(till, SyncScope.SMALL_PEERS_ONLY);
        fixture.runUntil(() -> stores(neighbour, photo), 30_000);
    }

    private static void setScope(SimulatedPeer peer, SyncScope scope) {
        database(peer).sync().restrictTo(new SyncScopes(new TreeMap<>(Map.of(PHOTOS, scope))));
    }

    @Test
    void a_dropped_token_holds_back_no_commit_of_a_login_that_may_not_learn_of_that() {
        Fixture fixture = new Fixture(Lab.slow(100_000));
        SimulatedPeer till = fixture.device(Shops.of("north"));
        leaveBehind(fixture, till, fixture.server, "north/1");
        fixture.lab.write(fixture.server, t -> Lab.delete(t, PHOTOS, "north/1"));
        fixture.logIn(till, "a", Shops.of("south"));
        fixture.connect(till, fixture.server);
        fixture.lab.run(3_000);
        assertThat(fixture.synced(till)).isEqualTo(Lab.head(till));
        assertThat(undelivered(till)).hasSize(1);
    }

    @Test
    void a_login_that_may_only_write_delivers_all_photos() {
        Fixture fixture = new Fixture(new Lab());
        SimulatedPeer till = fixture.device(Shops.of("north"));
        List<Blob> photos = IntStream.of(20_000, PHOTO_BYTES, 3_000_000)
                .mapToObj(length -> fixture.photos.share(till, "north/" + length, bytes(length)))
                .toList();
        fixture.logIn(till, "a", SimulatedAuthority.permit(PHOTOS, Shops.rule("south"), Shops.rule("north")));
        fixture.connect(till, fixture.server);
        for (Blob photo : photos) {
            fixture.awaitDelivery(till, photo);
            fixture.runUntil(() -> !stores(till, photo), 20_000);
            assertThat(mayDownload(fixture.server, Shops.of("north"), photo)).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_photo_passes_two_relays_that_have_evicted_its_document(boolean knowsServer) {
        Fixture fixture = new Fixture(Lab.slow(100_000));
        SimulatedPeer gateway = fixture.device(Shops.of("north"));
        SimulatedPeer relay = fixture.device(Shops.of("north"));
        SimulatedPeer till = fixture.lab.peer(false);
        fixture.logIn(till, "a", Shops.of("north"));
        fixture.lab.start(till, List.of());
        if (knowsServer) {
            database(till).sync().deliveries().expectServer();
        }
        for (SimulatedPeer peer : List.of(gateway, relay, till)) {
            database(peer).presence().introduce(new PeerDescription(peer.address(), "Linux", "1", "{}"));
        }
        fixture.lab.subscribe(gateway, ALL_PHOTOS);
        fixture.lab.subscribe(relay, ALL_PHOTOS);
        fixture.connect(relay, gateway);
        fixture.connect(gateway, fixture.server);
        Blob photo = leaveBehind(fixture, till, relay, "north/1");
        fixture.runUntil(() -> Lab.knows(fixture.server, PHOTOS, "north/1"), 5_000);
        for (SimulatedPeer peer : List.of(relay, gateway)) {
            fixture.lab.unsubscribe(peer, ALL_PHOTOS);
            fixture.evict(peer, "north/1");
        }
        fixture.lab.run(200_000);

        fixture.connect(till, relay);
        fixture.awaitDelivery(till, photo);
        assertThat(mayDownload(fixture.server, Shops.of("north"), photo)).isTrue();
        fixture.runUntil(
                () -> undelivered(relay).isEmpty() && undelivered(gateway).isEmpty(), 20_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void an_offer_that_a_till_has_left_at_a_relay_does_not_block_its_next_route(boolean reachesServer) {
        Fixture fixture = new Fixture(Lab.slow(100_000));
        SimulatedPeer gateway = fixture.device(Permissions.ALL);
        SimulatedPeer relay = fixture.device(Permissions.ALL);
        SimulatedPeer till = fixture.device(Permissions.ALL);
        fixture.lab.subscribe(gateway, ALL_PHOTOS);
        fixture.lab.subscribe(relay, ALL_PHOTOS);
        fixture.connect(relay, gateway);
        fixture.connect(gateway, fixture.server);
        Blob photo = leaveBehind(fixture, till, relay, "north/1");

        // Nobody may ask this login for the photo, unless it has offered it.
        fixture.logIn(till, "a", SimulatedAuthority.permit(PHOTOS, "false", "true"));
        fixture.connect(till, reachesServer ? fixture.server : gateway);
        fixture.awaitDelivery(till, photo);
    }

    @Test
    void without_a_server_a_peer_takes_over_the_blob_of_an_evicted_document() {
        Fixture fixture = new Fixture();
        SimulatedPeer kitchen = fixture.device(Permissions.ALL);
        fixture.lab.subscribe(kitchen, ALL_PHOTOS);
        SimulatedPeer till = fixture.photos.peer(kitchen);
        Blob photo = fixture.photos.share(till, bytes(PHOTO_BYTES));
        fixture.lab.run(30_000);
        assertThat(stores(kitchen, photo)).isFalse();

        fixture.lab.unsubscribe(till, ALL_PHOTOS);
        fixture.evict(till, "p");
        fixture.runUntil(() -> undelivered(till).isEmpty(), 20_000);
        till.die(false);
        assertThat(undelivered(kitchen)).hasSize(1);
        fixture.connect(kitchen, fixture.server);
        fixture.awaitDelivery(kitchen, photo);
    }

    @Test
    void a_regional_server_keeps_what_its_upstream_lacks() {
        Fixture fixture = new Fixture();
        SimulatedPeer region = fixture.lab.peer(true);
        region.isRegional = true;
        region.logIn(Grant.SERVER);
        fixture.startServer(region, true);
        SimulatedPeer till = fixture.device(Permissions.ALL);
        fixture.connect(till, region);
        Blob photo = fixture.photos.share(till, bytes(PHOTO_BYTES));
        fixture.runUntil(() -> undelivered(till).isEmpty(), 5_000);
        till.die(false);
        fixture.evict(region, "p");
        assertThat(undelivered(region)).hasSize(1);

        fixture.connect(region, fixture.server);
        fixture.awaitDelivery(region, photo);
    }

    @Test
    void a_folder_without_entries_is_audited_when_it_opens() {
        Fixture fixture = new Fixture(Lab.slow(100_000));
        SimulatedPeer till = fixture.device(Permissions.ALL);
        Blob photo = fixture.photos.share(till, bytes(PHOTO_BYTES));
        till.die(false);
        Batch earlierFormat = new Batch();
        try (Snapshot snapshot = till.disk().snapshot();
                Cursor cursor = snapshot.scan(
                        Keys.attachments(Keys.UNDELIVERED_BY_CONTENT),
                        Keys.after(new byte[] {Keys.ATTACHMENTS}),
                        false)) {
            while (cursor.next()) {
                earlierFormat.remove(cursor.key());
            }
        }
        till.disk().write(earlierFormat);

        fixture.start(till);
        fixture.evict(till, "p");
        assertThat(undelivered(till)).hasSize(1);
        fixture.connect(till, fixture.server);
        fixture.awaitDelivery(till, photo);
    }

    /** The first restore ends with a new store id, and the second returns to the one that the till has met before. */
    @Test
    void a_server_that_is_restored_to_a_known_store_id_is_offered_a_delivered_blob_again() {
        Fixture fixture = new Fixture();
        SimulatedPeer till = fixture.device(Permissions.ALL);
        fixture.connect(till, fixture.server);
        fixture.lab.run(1_000);
        List<Disk> backups =
                List.of(fixture.server.disk().copy(1), fixture.server.disk().copy(1));
        Blob photo = fixture.photos.share(till, bytes(1_000));
        fixture.awaitDelivery(till, photo);

        for (Disk backup : backups) {
            fixture.lab.run(5_000);
            fixture.server.die(/* isPowerCut= */ false);
            fixture.server.restore(backup, /* isNoticed= */ false);
            fixture.startServer(fixture.server, /* fetches= */ false);
            fixture.runUntil(() -> stores(fixture.server, photo), 60_000);
        }
    }

    @Test
    void a_server_with_another_store_gets_a_delivered_blob_again() {
        Fixture fixture = new Fixture(Lab.slow(100_000));
        SimulatedPeer till = fixture.device(Permissions.ALL);
        Blob photo = fixture.photos.share(till, bytes(PHOTO_BYTES));
        fixture.connect(till, fixture.server);
        fixture.awaitDelivery(till, photo);
        fixture.disconnect(till, fixture.server);
        till.die(false);
        fixture.start(till);
        fixture.lab.run(100);
        assertThat(undelivered(till)).isEmpty();

        SimulatedPeer restored = fixture.lab.peer(true);
        restored.logIn(Grant.SERVER);
        fixture.startServer(restored, true);
        fixture.connect(till, restored);
        fixture.runUntil(() -> Lab.knows(restored, PHOTOS, "p"), 5_000);
        fixture.evict(till, "p");
        fixture.runUntil(() -> stores(restored, photo), 20_000);
    }

    @Test
    void a_till_whose_disk_was_full_when_it_met_another_server_store_still_offers_its_blobs() {
        Fixture fixture = new Fixture();
        SimulatedPeer till = fixture.device(Permissions.ALL);
        Blob photo = fixture.photos.share(till, bytes(1_000));
        fixture.connect(till, fixture.server);
        fixture.awaitDelivery(till, photo);
        fixture.disconnect(till, fixture.server);
        SimulatedPeer restored = fixture.lab.peer(true);
        restored.logIn(Grant.SERVER);
        fixture.startServer(restored, /* fetches= */ false);

        till.disk().inject(Fault.DISK_FULL);
        fixture.connect(till, restored);
        fixture.lab.run(3_000);
        till.disk().repair();

        fixture.runUntil(() -> stores(restored, photo), 60_000);
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({
        "50000, 10000, 0, 1500000",
        "50000, 10000, 1, 1500000",
        "2500, 10000, 1, 150000",
        "1000, 60000, 0, 150000"
    })
    void a_download_over_a_breaking_link_costs_little_more_than_its_blob(
            int bytesPerSecond, int breaksEveryMs, int relays, int length) {
        Fixture fixture = new Fixture(Lab.slow(bytesPerSecond));
        Blob photo = fixture.photos.share(fixture.server, bytes(length));
        SimulatedPeer next = relays == 0 ? fixture.server : fixture.photos.peer(fixture.server);
        SimulatedPeer viewer = fixture.photos.peer(next);
        fixture.runUntil(() -> Lab.knows(viewer, PHOTOS, "p"), 10_000);

        AttachmentLab.Watched fetch = fixture.photos.fetch(viewer, photo);
        long limitMs = (2L * length + (long) relays * CHUNK) * 1_000 / bytesPerSecond + 30_000;
        for (long ms = 0; ms < limitMs && fetch.completed == null; ms += breaksEveryMs) {
            fixture.lab.run(breaksEveryMs);
            fixture.breakLinks(next);
        }
        assertThat(read(viewer, photo.id())).isEqualTo(bytes(length));
        assertThat(fixture.photos.flowed.values()).allMatch(bytes -> bytes < length * 13L / 10);
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({
        "50000, 10000, 0, 1, 1500000",
        "50000, 10000, 0, 8, 200000",
        "50000, 10000, 1, 1, 1500000",
        "2500, 0, 0, 3, 150000",
        "1000, 0, 0, 1, 300000",
        "1000, 0, 0, 40, 5000",
        "1000, 0, 1, 2, 150000",
        "2500, 10000, 0, 2, 150000",
        "2500, 15000, 1, 1, 150000"
    })
    void a_slow_or_breaking_link_carries_little_more_than_the_blobs(
            int bytesPerSecond, int breaksEveryMs, int relays, int count, int length) {
        Fixture fixture = new Fixture(Lab.slow(bytesPerSecond));
        SimulatedPeer till = fixture.device(Permissions.ALL);
        SimulatedPeer next = relays == 0 ? fixture.server : fixture.device(Permissions.ALL);
        if (relays > 0) {
            fixture.lab.subscribe(next, ALL_PHOTOS);
            fixture.connect(next, fixture.server);
        }
        List<Blob> photos = IntStream.range(0, count)
                .mapToObj(i -> fixture.photos.share(till, "p" + i, bytes(length - i)))
                .toList();
        IntStream.range(0, count).forEach(i -> fixture.evict(till, "p" + i));
        long[] sent = new long[1];
        fixture.lab.network.addTap((from, to, frame) -> sent[0] += from.equals(till.address()) ? frame.length : 0);

        fixture.connect(till, next);
        long total = (long) count * length;
        long limitMs = (2 * total + (long) relays * CHUNK) * 1_000 / bytesPerSecond + 30_000;
        for (long ms = 0; ms < limitMs && !undelivered(till).isEmpty(); ms += 1_000) {
            fixture.lab.run(1_000);
            if (breaksEveryMs > 0 && ms > 0 && ms % breaksEveryMs == 0) {
                fixture.breakLinks(next);
            }
        }
        assertThat(undelivered(till)).isEmpty();
        assertThat(photos).allMatch(photo -> stores(fixture.server, photo));
        assertThat(sent[0]).isLessThan(total * 13 / 10);
    }
}
