package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.ALL_PHOTOS;
import static io.ibid.simulation.AttachmentLab.CHUNK;
import static io.ibid.simulation.AttachmentLab.PHOTOS;
import static io.ibid.simulation.AttachmentLab.attachments;
import static io.ibid.simulation.AttachmentLab.bytes;
import static io.ibid.simulation.AttachmentLab.read;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.attachment.Content;
import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.database.Database;
import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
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
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.Release;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A content stays on the device that created it until a server has it, whatever becomes of its document. */
class ContentDeliveryTest {
    private static final long TWO_COLLECTIONS_MS = 25 * 60_000;
    private static final int PHOTO_BYTES = 300_000;

    /** A server that fetches attachments, and its devices. */
    static final class Scene {
        final AttachmentLab photos;
        final Lab lab;
        final SimulatedPeer server;

        Scene() {
            this(new Lab(), Release.CURRENT);
        }

        Scene(Lab lab, Release release) {
            this.lab = lab;
            this.photos = new AttachmentLab(lab);
            this.server = lab.peer(true);
            server.release = release;
            server.logIn(Grant.SERVER);
            startServer(server, release != Release.V0_1_0);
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

        void awaitDelivery(SimulatedPeer device, Content content) {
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

    /** The undelivered contents. */
    static List<Undelivered> undelivered(SimulatedPeer peer) {
        try (Published now = database(peer).published()) {
            return database(peer).sync().status().undelivered().list(now).stream()
                    .filter(work -> work.kind() == Undelivered.Kind.CONTENT)
                    .toList();
        }
    }

    private static Value.Struct order(Content photo) {
        return Value.Struct.builder()
                .put("_id", Value.of("p"))
                .put("image", AttachmentToken.of(photo.id(), photo.length(), Value.Struct.EMPTY))
                .build();
    }

    private static boolean stores(SimulatedPeer peer, Content content) {
        try (Snapshot snapshot = peer.disk().snapshot()) {
            return BlobTable.isWhole(snapshot, content.id());
        }
    }

    private static boolean mayDownload(SimulatedPeer server, Permissions reader, Content content) {
        try (Published now = database(server).published()) {
            return ReferenceTrust.mayRead(now.image(), reader, content.id());
        }
    }

    private static void assertSound(SimulatedPeer peer) {
        try (Published now = database(peer).published()) {
            assertThat(Check.run(now.image().snapshot())).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(Release.class)
    void an_evicted_photo_outlasts_collections_and_a_power_cut_and_goes_once_the_server_has_it(Release release) {
        Scene scene = new Scene(new Lab(), release);
        SimulatedPeer till = scene.device(Permissions.ALL);
        Content photo = scene.photos.share(till, bytes(PHOTO_BYTES));
        scene.evict(till, "p");
        till.die(true);
        scene.start(till);
        scene.lab.run(TWO_COLLECTIONS_MS);
        assertThat(undelivered(till)).singleElement().satisfies(work -> {
            assertThat(work.isHidden()).isTrue();
            assertThat(work.bytes()).isEqualTo(PHOTO_BYTES);
        });
        assertSound(till);

        scene.connect(till, scene.server);
        scene.awaitDelivery(till, photo);
        scene.disconnect(till, scene.server);
        scene.lab.run(TWO_COLLECTIONS_MS);
        assertThat(stores(till, photo)).isFalse();
    }

    @Test
    void a_photo_that_one_transaction_attaches_and_evicts_arrives() {
        Scene scene = new Scene();
        SimulatedPeer till = scene.device(Permissions.ALL);
        Content photo = scene.photos.add(till, bytes(PHOTO_BYTES));
        scene.lab.write(till, t -> {
            t.insert(PHOTOS, order(photo), Typing.FLEXIBLE, Target.Conflict.UPDATE, false);
            Lab.evict(t, PHOTOS, "p");
        });
        assertThat(undelivered(till)).hasSize(1);
        scene.connect(till, scene.server);
        scene.awaitDelivery(till, photo);
    }

    @Test
    void the_synced_commit_waits_for_the_content_even_across_a_restart_of_the_server() {
        Scene scene = new Scene(Lab.slow(100_000), Release.CURRENT);
        SimulatedPeer till = scene.device(Permissions.ALL);
        scene.connect(till, scene.server);
        Content photo = scene.photos.share(till, bytes(1_000_000));
        long commit = Lab.head(till);
        scene.lab.run(5_000);
        assertThat(Lab.knows(scene.server, PHOTOS, "p")).isTrue();
        assertThat(scene.synced(till)).isLessThan(commit);
        assertThat(attachments(scene.server).missing().rows()).singleElement().satisfies(row -> {
            assertThat(row.get("_id")).isEqualTo(Value.of(photo.id().toString()));
            assertThat(row.get("documents").toString()).contains(PHOTOS);
        });

        scene.evict(till, "p");
        scene.server.die(true);
        scene.startServer(scene.server, true);
        scene.runUntil(() -> scene.synced(till) >= commit, 60_000);
        assertThat(read(scene.server, photo.id())).isEqualTo(bytes(1_000_000));
        assertThat(attachments(scene.server).missing().rows()).isEmpty();
    }

    @Test
    void a_token_that_is_overwritten_or_deleted_here_holds_nothing_back() {
        Scene scene = new Scene();
        SimulatedPeer till = scene.device(Permissions.ALL);
        Content first = scene.photos.share(till, "p", bytes(100));
        Content second = scene.photos.share(till, "p", bytes(200));
        Content deleted = scene.photos.share(till, "q", bytes(300));
        scene.lab.write(till, t -> Lab.delete(t, PHOTOS, "q"));
        assertThat(undelivered(till)).extracting(Undelivered::content).containsExactly(second.id());

        scene.connect(till, scene.server);
        scene.awaitDelivery(till, second);
        assertThat(stores(scene.server, first) || stores(scene.server, deleted)).isFalse();
    }

    @Test
    void an_insert_of_the_evicted_id_does_not_drop_the_token() {
        Scene scene = new Scene();
        SimulatedPeer till = scene.device(Permissions.ALL);
        Content photo = scene.photos.share(till, bytes(PHOTO_BYTES));
        scene.lab.write(till, t -> {
            Lab.evict(t, PHOTOS, "p");
            Lab.insert(t, PHOTOS, "p", "note", "again");
        });
        assertThat(undelivered(till)).hasSize(1);
        scene.connect(till, scene.server);
        scene.awaitDelivery(till, photo);
    }

    /** Delivers the document but not its content, and evicts it. */
    private static Content leaveBehind(Scene scene, SimulatedPeer till, SimulatedPeer to, String id) {
        Content photo = scene.photos.share(till, id, bytes(PHOTO_BYTES));
        scene.connect(till, to);
        scene.runUntil(() -> Lab.knows(to, PHOTOS, id), 5_000);
        scene.lab.run(1_000);
        scene.disconnect(till, to);
        scene.evict(till, id);
        assertThat(stores(scene.server, photo)).isFalse();
        assertThat(undelivered(till)).hasSize(1);
        return photo;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_content_whose_document_the_server_has_deleted_or_evicted_does_not_stay(boolean isDeleted) {
        Scene scene = new Scene(Lab.slow(100_000), Release.CURRENT);
        SimulatedPeer till = scene.device(Permissions.ALL);
        Content photo = leaveBehind(scene, till, scene.server, "p");
        if (isDeleted) {
            scene.lab.write(scene.server, t -> Lab.delete(t, PHOTOS, "p"));
        } else {
            scene.evict(scene.server, "p");
        }
        scene.connect(till, scene.server);
        scene.runUntil(() -> undelivered(till).isEmpty(), 60_000);
        assertThat(stores(scene.server, photo)).isEqualTo(!isDeleted);
    }

    @Test
    void the_next_user_cannot_read_the_photo_and_still_delivers_it() {
        Scene scene = new Scene(Lab.slow(100_000), Release.CURRENT);
        SimulatedPeer till = scene.device(Shops.of("north"));
        Content photo = leaveBehind(scene, till, scene.server, "north/1");
        scene.logIn(till, "b", Shops.of("south"));
        scene.lab.run(1_000);
        assertThat(stores(till, photo)).isTrue();
        assertThat(read(till, photo.id())).isNull();

        SimulatedPeer neighbour = scene.device(Shops.of("south"));
        scene.connect(neighbour, till);
        AttachmentLab.Watched fetch = scene.photos.fetch(neighbour, photo);
        scene.connect(till, scene.server);
        scene.awaitDelivery(till, photo);
        scene.runUntil(() -> !stores(till, photo), 1_000);
        assertThat(fetch.completed).isNull();
        assertThat(scene.photos.flowedBytes(till, neighbour)).isZero();
        assertThat(mayDownload(scene.server, Shops.of("north"), photo)).isTrue();
    }

    @Test
    void a_photo_of_the_former_user_holds_back_its_own_commit_and_none_of_the_next_user() {
        Scene scene = new Scene(Lab.slow(100_000), Release.CURRENT);
        SimulatedPeer till = scene.device(Shops.of("north"));
        Content photo = scene.photos.share(till, "north/1", bytes(1_000_000));
        long ofFirst = Lab.head(till);
        scene.connect(till, scene.server);
        scene.lab.run(2_000);
        scene.logIn(till, "b", Shops.of("north"));
        scene.lab.run(100);
        scene.lab.write(till, t -> Lab.insert(t, PHOTOS, "north/2", "note", "plain"));
        long ofNext = Lab.head(till);
        scene.runUntil(() -> scene.synced(till) >= ofNext, 3_000);
        assertThat(database(till).sync().status().isDelivered(ofFirst)).isFalse();
        assertThat(undelivered(till)).extracting(Undelivered::userId).containsExactly("a");

        scene.awaitDelivery(till, photo);
        assertThat(database(till).sync().status().isDelivered(ofFirst)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"a, true", "b, true", "a, false"})
    void a_photo_whose_token_the_server_has_does_not_wait_for_a_later_change_that_cannot_be_sent(
            String editor, boolean isHiddenByLogin) {
        Scene scene = new Scene(Lab.slow(100_000), Release.CURRENT);
        SimulatedPeer till = scene.device(Shops.of("north"));
        Content photo = scene.photos.share(till, "north/1", bytes(PHOTO_BYTES));
        scene.connect(till, scene.server);
        scene.lab.run(2_000);
        scene.disconnect(till, scene.server);
        scene.logIn(till, editor, Shops.of("north"));
        scene.lab.run(100);
        scene.lab.write(till, t -> Lab.set(t, PHOTOS, "north/1", "note", "later"));
        if (!isHiddenByLogin) {
            scene.evict(till, "north/1");
        }
        scene.logIn(till, "a", Shops.of("south"));
        scene.lab.run(100);
        assertThat(stores(scene.server, photo)).isFalse();

        scene.connect(till, scene.server);
        scene.awaitDelivery(till, photo);
        assertThat(Lab.field(scene.server, PHOTOS, "north/1", "note")).isEqualTo("nothing");
    }

    @Test
    void a_photo_that_no_login_may_send_waits_for_its_author_or_goes_when_it_is_given_up() {
        Scene scene = new Scene();
        SimulatedPeer till = scene.device(Shops.of("north"));
        Content kept = scene.photos.share(till, "north/1", bytes(100));
        Content givenUp = scene.photos.share(till, "north/2", bytes(PHOTO_BYTES));
        scene.logIn(till, "b", Shops.of("south"));
        scene.connect(till, scene.server);
        scene.lab.run(30_000);
        assertThat(undelivered(till)).hasSize(2).allMatch(work -> work.reason().equals(Undelivered.OTHER_USER));
        assertThat(scene.photos.frames).isEmpty();

        scene.lab.write(till, t -> t.giveUp(PHOTOS, DocumentId.of(Value.of("north/2")), "a"));
        scene.runUntil(() -> !stores(till, givenUp), 1_000);
        scene.disconnect(till, scene.server);
        scene.logIn(till, "a", Shops.of("north"));
        scene.connect(till, scene.server);
        scene.awaitDelivery(till, kept);
    }

    @Test
    void a_content_that_has_outlived_its_document_can_be_given_up() {
        Scene scene = new Scene(Lab.slow(100_000), Release.CURRENT);
        SimulatedPeer till = scene.device(Permissions.ALL);
        Content photo = leaveBehind(scene, till, scene.server, "p");
        scene.lab.write(
                till,
                t -> t.giveUpContent(
                        PHOTOS, DocumentId.of(Value.of("p")), null, photo.id().toString()));
        assertThat(undelivered(till)).isEmpty();
    }

    /** The server has the document, and its photo is on its way. */
    private static Content startUpload(Scene scene, SimulatedPeer till, String id) {
        Content photo = scene.photos.share(till, id, bytes(1_500_000));
        scene.connect(till, scene.server);
        scene.lab.run(2_000);
        scene.disconnect(till, scene.server);
        assertThat(Lab.knows(scene.server, PHOTOS, id)).isTrue();
        return photo;
    }

    @Test
    void giving_up_a_refused_change_keeps_a_photo_whose_token_the_server_has() {
        Scene scene = new Scene(Lab.slow(100_000), Release.CURRENT);
        SimulatedPeer till = scene.device(Permissions.ALL);
        Content photo = startUpload(scene, till, "p");
        scene.logIn(till, "a", SimulatedAuthority.permit(PHOTOS, "true", "false"));
        scene.lab.write(till, t -> Lab.set(t, PHOTOS, "p", "note", "refused"));
        scene.connect(till, scene.server);
        scene.runUntil(() -> !Shops.notSynced(till).isEmpty(), 5_000);

        scene.lab.write(
                till,
                t -> assertThat(t.giveUpRefused(PHOTOS, DocumentId.of(Value.of("p"))))
                        .isTrue());

        assertThat(undelivered(till)).hasSize(1);
        scene.awaitDelivery(till, photo);
    }

    private static void dropToken(Scene scene, SimulatedPeer till, String how) {
        switch (how) {
            case "delete" -> scene.lab.write(till, t -> Lab.delete(t, PHOTOS, "p"));
            case "overwrite" -> scene.photos.share(till, "p", bytes(100));
            default -> throw new AssertionError(how);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete", "overwrite"})
    void a_photo_arrives_although_a_change_that_is_refused_and_given_up_has_dropped_its_token(String how) {
        Scene scene = new Scene(Lab.slow(100_000), Release.CURRENT);
        SimulatedPeer till = scene.device(Permissions.ALL);
        Content photo = startUpload(scene, till, "p");
        scene.logIn(till, "a", SimulatedAuthority.permit(PHOTOS, "true", "false"));
        dropToken(scene, till, how);
        till.die(true);
        scene.start(till);
        scene.lab.run(TWO_COLLECTIONS_MS);
        scene.connect(till, scene.server);
        scene.runUntil(() -> !Shops.notSynced(till).isEmpty(), 5_000);

        scene.lab.write(till, t -> Lab.giveUpRefused(t, PHOTOS, "p"));

        scene.awaitDelivery(till, photo);
        assertSound(till);
    }

    @ParameterizedTest
    @CsvSource({"delete, CURRENT", "overwrite, CURRENT", "delete, V0_2_0", "overwrite, V0_2_0"})
    void a_content_goes_when_the_change_that_has_dropped_its_token_is_delivered(String how, Release release) {
        Scene scene = new Scene(Lab.slow(100_000), release);
        SimulatedPeer till = scene.device(Permissions.ALL);
        Content photo = startUpload(scene, till, "p");
        dropToken(scene, till, how);
        long commit = Lab.head(till);
        assertThat(undelivered(till)).extracting(Undelivered::content).contains(photo.id());

        scene.connect(till, scene.server);
        scene.runUntil(() -> undelivered(till).isEmpty() && scene.synced(till) >= commit, 10_000);

        assertThat(stores(scene.server, photo)).isFalse();
    }

    @Test
    void giving_up_a_refused_change_drops_the_photo_that_it_added() {
        Scene scene = new Scene();
        SimulatedPeer till = scene.device(SimulatedAuthority.permit(PHOTOS, "true", "false"));
        scene.photos.share(till, bytes(100));
        scene.connect(till, scene.server);
        scene.runUntil(() -> !Shops.notSynced(till).isEmpty(), 5_000);

        scene.lab.write(till, t -> Lab.giveUpRefused(t, PHOTOS, "p"));

        assertThat(undelivered(till)).isEmpty();
    }

    @Test
    void a_photo_goes_only_with_the_work_of_its_author_even_two_users_later() {
        Scene scene = new Scene(Lab.slow(100_000), Release.CURRENT);
        SimulatedPeer till = scene.device(Permissions.ALL);
        Content photo = startUpload(scene, till, "p");
        for (String user : List.of("b", "c")) {
            scene.logIn(till, user, Permissions.ALL);
            scene.lab.run(100);
        }
        scene.lab.write(till, t -> Lab.set(t, PHOTOS, "p", "note", "of c"));

        scene.lab.write(till, t -> t.giveUp(PHOTOS, DocumentId.of(Value.of("p")), "c"));
        assertThat(undelivered(till)).extracting(Undelivered::userId).containsExactly("a");

        scene.lab.write(
                till,
                t -> t.giveUpContent(
                        PHOTOS, DocumentId.of(Value.of("p")), "a", photo.id().toString()));
        assertThat(undelivered(till)).isEmpty();
    }

    @Test
    void a_former_users_copy_of_a_document_holds_back_no_photo_that_the_next_user_adds_to_it() {
        Scene scene = new Scene();
        scene.photos.share(scene.server, "other", bytes(100)); // so the server fetches nothing by itself
        SimulatedPeer till = scene.device(Shops.of("south"));
        scene.lab.write(till, t -> Lab.insert(t, PHOTOS, "north/1", "note", "refused"));
        scene.logIn(till, "b", Shops.of("north"));
        scene.lab.run(100);
        scene.photos.share(till, "north/1", bytes(100));
        long commit = Lab.head(till);

        scene.connect(till, scene.server);
        scene.lab.run(5_000);

        assertThat(undelivered(till)).isEmpty();
        assertThat(scene.synced(till)).isGreaterThanOrEqualTo(commit);
    }

    @Test
    void a_token_that_one_transaction_gives_up_and_writes_again_stays_undelivered() {
        Scene scene = new Scene();
        SimulatedPeer till = scene.device(Permissions.ALL);
        Content photo = scene.photos.share(till, bytes(100));
        scene.lab.write(till, t -> {
            t.giveUp(PHOTOS, DocumentId.of(Value.of("p")), null);
            t.insert(PHOTOS, order(photo), Typing.FLEXIBLE, Target.Conflict.UPDATE, false);
        });
        assertThat(undelivered(till)).hasSize(1);
        scene.evict(till, "p");
        scene.connect(till, scene.server);
        scene.awaitDelivery(till, photo);
    }

    @Test
    void a_dropped_token_holds_back_no_commit_of_a_login_that_may_not_learn_of_that() {
        Scene scene = new Scene(Lab.slow(100_000), Release.CURRENT);
        SimulatedPeer till = scene.device(Shops.of("north"));
        leaveBehind(scene, till, scene.server, "north/1");
        scene.lab.write(scene.server, t -> Lab.delete(t, PHOTOS, "north/1"));
        scene.logIn(till, "a", Shops.of("south"));
        scene.connect(till, scene.server);
        scene.lab.run(3_000);
        assertThat(scene.synced(till)).isEqualTo(Lab.head(till));
        assertThat(undelivered(till)).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"V0_2_0", "CURRENT"})
    void a_login_that_may_only_write_delivers_all_photos(Release release) {
        Scene scene = new Scene(new Lab(), release);
        SimulatedPeer till = scene.device(Shops.of("north"));
        List<Content> photos = IntStream.of(20_000, PHOTO_BYTES, 3_000_000)
                .mapToObj(length -> scene.photos.share(till, "north/" + length, bytes(length)))
                .toList();
        scene.logIn(till, "a", SimulatedAuthority.permit(PHOTOS, Shops.rule("south"), Shops.rule("north")));
        scene.connect(till, scene.server);
        for (Content photo : photos) {
            scene.awaitDelivery(till, photo);
            scene.runUntil(() -> !stores(till, photo), 20_000);
            assertThat(mayDownload(scene.server, Shops.of("north"), photo)).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_photo_passes_two_relays_that_have_evicted_its_document(boolean knowsServer) {
        Scene scene = new Scene(Lab.slow(100_000), Release.CURRENT);
        SimulatedPeer gateway = scene.device(Shops.of("north"));
        SimulatedPeer relay = scene.device(Shops.of("north"));
        SimulatedPeer till = scene.lab.peer(false);
        scene.logIn(till, "a", Shops.of("north"));
        scene.lab.start(till, List.of());
        if (knowsServer) {
            database(till).sync().deliveries().expectServer();
        }
        for (SimulatedPeer peer : List.of(gateway, relay, till)) {
            database(peer).presence().introduce(new PeerDescription(peer.address(), "Linux", "1", "{}"));
        }
        scene.lab.subscribe(gateway, ALL_PHOTOS);
        scene.lab.subscribe(relay, ALL_PHOTOS);
        scene.connect(relay, gateway);
        scene.connect(gateway, scene.server);
        Content photo = leaveBehind(scene, till, relay, "north/1");
        scene.runUntil(() -> Lab.knows(scene.server, PHOTOS, "north/1"), 5_000);
        for (SimulatedPeer peer : List.of(relay, gateway)) {
            scene.lab.unsubscribe(peer, ALL_PHOTOS);
            scene.evict(peer, "north/1");
        }
        scene.lab.run(200_000);

        scene.connect(till, relay);
        scene.awaitDelivery(till, photo);
        assertThat(mayDownload(scene.server, Shops.of("north"), photo)).isTrue();
        scene.runUntil(
                () -> undelivered(relay).isEmpty() && undelivered(gateway).isEmpty(), 20_000);
    }

    @Test
    void without_a_server_a_peer_takes_the_content_of_an_evicted_document_and_answers_for_it() {
        Scene scene = new Scene();
        SimulatedPeer kitchen = scene.device(Permissions.ALL);
        scene.lab.subscribe(kitchen, ALL_PHOTOS);
        SimulatedPeer till = scene.photos.peer(kitchen);
        Content photo = scene.photos.share(till, bytes(PHOTO_BYTES));
        scene.lab.run(30_000);
        assertThat(stores(kitchen, photo)).isFalse();

        scene.lab.unsubscribe(till, ALL_PHOTOS);
        scene.evict(till, "p");
        scene.runUntil(() -> undelivered(till).isEmpty(), 20_000);
        till.die(false);
        assertThat(undelivered(kitchen)).hasSize(1);
        scene.connect(kitchen, scene.server);
        scene.awaitDelivery(kitchen, photo);
    }

    @Test
    void a_regional_server_keeps_what_its_upstream_lacks() {
        Scene scene = new Scene();
        SimulatedPeer region = scene.lab.peer(true);
        region.isRegional = true;
        region.logIn(Grant.SERVER);
        scene.startServer(region, true);
        SimulatedPeer till = scene.device(Permissions.ALL);
        scene.connect(till, region);
        Content photo = scene.photos.share(till, bytes(PHOTO_BYTES));
        scene.runUntil(() -> undelivered(till).isEmpty(), 5_000);
        till.die(false);
        scene.evict(region, "p");
        assertThat(undelivered(region)).hasSize(1);

        scene.connect(region, scene.server);
        scene.awaitDelivery(region, photo);
    }

    @Test
    void a_folder_without_entries_is_audited_when_it_opens() {
        Scene scene = new Scene(Lab.slow(100_000), Release.CURRENT);
        SimulatedPeer till = scene.device(Permissions.ALL);
        Content photo = scene.photos.share(till, bytes(PHOTO_BYTES));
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

        scene.start(till);
        scene.evict(till, "p");
        assertThat(undelivered(till)).hasSize(1);
        scene.connect(till, scene.server);
        scene.awaitDelivery(till, photo);
    }

    @Test
    void a_server_with_another_store_gets_a_delivered_content_again() {
        Scene scene = new Scene(Lab.slow(100_000), Release.CURRENT);
        SimulatedPeer till = scene.device(Permissions.ALL);
        Content photo = scene.photos.share(till, bytes(PHOTO_BYTES));
        scene.connect(till, scene.server);
        scene.awaitDelivery(till, photo);
        scene.disconnect(till, scene.server);
        till.die(false);
        scene.start(till);
        scene.lab.run(100);
        assertThat(undelivered(till)).isEmpty();

        SimulatedPeer restored = scene.lab.peer(true);
        restored.logIn(Grant.SERVER);
        scene.startServer(restored, true);
        scene.connect(till, restored);
        scene.runUntil(() -> Lab.knows(restored, PHOTOS, "p"), 5_000);
        scene.evict(till, "p");
        scene.runUntil(() -> stores(restored, photo), 20_000);
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({
        "50000, 10000, 0, 1500000",
        "50000, 10000, 1, 1500000",
        "2500, 10000, 1, 150000",
        "1000, 60000, 0, 150000"
    })
    void a_download_over_a_breaking_link_costs_little_more_than_its_content(
            int bytesPerSecond, int breaksEveryMs, int relays, int length) {
        Scene scene = new Scene(Lab.slow(bytesPerSecond), Release.CURRENT);
        Content photo = scene.photos.share(scene.server, bytes(length));
        SimulatedPeer next = relays == 0 ? scene.server : scene.photos.peer(scene.server);
        SimulatedPeer viewer = scene.photos.peer(next);
        scene.runUntil(() -> Lab.knows(viewer, PHOTOS, "p"), 10_000);

        AttachmentLab.Watched fetch = scene.photos.fetch(viewer, photo);
        long limitMs = (2L * length + (long) relays * CHUNK) * 1_000 / bytesPerSecond + 30_000;
        for (long ms = 0; ms < limitMs && fetch.completed == null; ms += breaksEveryMs) {
            scene.lab.run(breaksEveryMs);
            scene.breakLinks(next);
        }
        assertThat(read(viewer, photo.id())).isEqualTo(bytes(length));
        assertThat(scene.photos.flowed.values()).allMatch(bytes -> bytes < length * 13L / 10);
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
    void a_slow_or_breaking_link_carries_little_more_than_the_contents(
            int bytesPerSecond, int breaksEveryMs, int relays, int count, int length) {
        Scene scene = new Scene(Lab.slow(bytesPerSecond), Release.CURRENT);
        SimulatedPeer till = scene.device(Permissions.ALL);
        SimulatedPeer next = relays == 0 ? scene.server : scene.device(Permissions.ALL);
        if (relays > 0) {
            scene.lab.subscribe(next, ALL_PHOTOS);
            scene.connect(next, scene.server);
        }
        List<Content> photos = IntStream.range(0, count)
                .mapToObj(i -> scene.photos.share(till, "p" + i, bytes(length - i)))
                .toList();
        IntStream.range(0, count).forEach(i -> scene.evict(till, "p" + i));
        long[] sent = new long[1];
        scene.lab.network.addTap((from, to, frame) -> sent[0] += from.equals(till.address()) ? frame.length : 0);

        scene.connect(till, next);
        long total = (long) count * length;
        long limitMs = (2 * total + (long) relays * CHUNK) * 1_000 / bytesPerSecond + 30_000;
        for (long ms = 0; ms < limitMs && !undelivered(till).isEmpty(); ms += 1_000) {
            scene.lab.run(1_000);
            if (breaksEveryMs > 0 && ms > 0 && ms % breaksEveryMs == 0) {
                scene.breakLinks(next);
            }
        }
        assertThat(undelivered(till)).isEmpty();
        assertThat(photos).allMatch(photo -> stores(scene.server, photo));
        assertThat(sent[0]).isLessThan(total * 13 / 10);
    }
}
