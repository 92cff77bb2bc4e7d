package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.PHOTOS;
import static io.ibid.simulation.AttachmentLab.attachments;
import static io.ibid.simulation.AttachmentLab.bytes;
import static io.ibid.simulation.RestoredServerTest.losses;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.attachment.store.Blob;
import io.ibid.core.auth.Permissions;
import io.ibid.core.database.Database;
import io.ibid.core.store.check.Check;
import io.ibid.core.store.image.EvictedVersion;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.RestoredServerTest.Shop;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A server has evicted documents of which a till keeps hidden copies, and a restore makes the till send them again. */
@Tag("slow")
class ErasureAfterRestoreTest {
    private static final long DAY_MS = 24 * 3_600_000;

    private final Shop shop = new Shop();

    @BeforeAll
    static void silenceLogs() {
        SessionFixture.silenceLogs();
    }

    private static Database database(SimulatedPeer peer) {
        return Lab.process(peer).database();
    }

    private void evictOnServer(String... orders) {
        shop.lab.write(shop.server, t -> List.of(orders).forEach(order -> Lab.evict(t, "orders", order)));
        shop.lab.run(500);
    }

    private void eraseOnServer(String id, Blob photo) {
        shop.fixture.evict(shop.server, id);
        attachments(shop.server).unreferenced().erase(photo.id(), erasure -> {});
        shop.lab.run(5_000);
        assertThat(AttachmentLab.read(shop.server, photo.id())).isNull();
    }

    private void restoreNewestState() {
        shop.backUp();
        shop.restore(true);
    }

    @AfterEach
    void the_stores_are_sound_and_the_till_has_nothing_to_deliver() {
        for (SimulatedPeer peer : List.of(shop.server, shop.till)) {
            try (Published now = database(peer).published()) {
                assertThat(Check.run(now.image().snapshot())).isEmpty();
                assertThat(now.retained().count()).isZero();
            }
        }
        assertThat(database(shop.till).sync().status().undeliveredWork()).isEmpty();
        assertThat(database(shop.till).sync().status().isDelivered(Lab.head(shop.till)))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"1000, true", "300000, false"})
    void an_erased_photo_stays_erased_through_two_restores(int length, boolean isTillOffline) {
        Blob photo = shop.photograph("p", length);
        if (isTillOffline) {
            shop.disconnect();
        }
        eraseOnServer("p", photo);
        for (int round = 0; round < 2; round++) {
            restoreNewestState();
            shop.connect();
            shop.lab.run(60_000);

            assertThat(Lab.knows(shop.server, PHOTOS, "p")).isFalse();
            assertThat(AttachmentLab.read(shop.server, photo.id())).isNull();
            assertThat(losses(shop.till)).isEmpty();
        }
    }

    @Test
    void an_erasure_that_is_repeated_after_the_restore_holds() {
        Blob photo = shop.photograph("p", 1_000);
        restoreNewestState();
        eraseOnServer("p", photo);
        shop.connect();
        shop.lab.run(60_000);

        assertThat(Lab.knows(shop.server, PHOTOS, "p")).isFalse();
        assertThat(AttachmentLab.read(shop.server, photo.id())).isNull();
    }

    @Test
    void a_restore_that_has_lost_some_changes_gets_exactly_those_again() {
        shop.finishAndEvict("erased", "changed again");
        evictOnServer("erased", "changed again");
        shop.backUp();
        shop.finishAndEvict("changed again", "new");
        Blob photo = shop.photograph("p", 1_000);
        shop.restoreAndConnect();

        assertThat(Stream.of("erased", "changed again", "new").map(shop::done)).containsExactly("nothing", "1", "1");
        assertThat(AttachmentLab.read(shop.server, photo.id())).isEqualTo(bytes(1_000));
    }

    @Test
    void a_new_document_with_the_same_id_gets_none_of_the_evicted_values() {
        shop.finishAndEvict("2");
        evictOnServer("2");
        shop.lab.write(shop.server, t -> Lab.insert(t, "orders", "2", "table", 7));
        restoreNewestState();
        shop.connect();

        assertThat(Lab.field(shop.server, "orders", "2", "table")).isEqualTo("7");
        assertThat(shop.done("2")).isNotEqualTo("1");
    }

    @Test
    void a_photo_that_arrives_only_after_the_eviction_is_still_stored() {
        shop.server.blobs().fill(true);
        Blob photo = shop.fixture.photos.share(shop.till, "p", bytes(300_000));
        shop.lab.run(500);
        shop.fixture.evict(shop.till, "p");
        shop.fixture.evict(shop.server, "p");
        shop.server.blobs().fill(false);

        shop.fixture.runUntil(() -> AttachmentLab.read(shop.server, photo.id()) != null, 120_000);
        shop.lab.run(3_000);
    }

    /** Order 3 is still stored on the till, so it returns to the server as it does without a restore. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void an_interrupted_redelivery_restores_only_stored_orders(boolean isPowerCut) {
        shop.finishAndEvict("2");
        evictOnServer("2");
        shop.finish("3");
        for (int ms = 0; ms < 40; ms++) {
            shop.disconnect();
            evictOnServer("3");
            restoreNewestState();
            shop.fixture.connect(shop.till, shop.server);
            shop.lab.run(ms);
            if (isPowerCut) {
                shop.server.die(true);
                shop.fixture.startServer(shop.server, true);
            } else {
                shop.fixture.breakLinks(shop.till);
            }
            shop.lab.run(20_000);

            assertThat(Stream.of("2", "3").map(shop::done))
                    .as("fault after %d ms", ms)
                    .containsExactly("nothing", "1");
        }
    }

    @Test
    void the_copies_of_two_devices_stay_out() {
        SimulatedPeer kitchen = shop.fixture.device(Permissions.ALL);
        shop.fixture.connect(kitchen, shop.server);
        shop.lab.write(kitchen, t -> Lab.insert(t, "orders", "2", "table", 7));
        shop.finishAndEvict("2");
        shop.lab.write(kitchen, t -> Lab.evict(t, "orders", "2"));
        shop.fixture.disconnect(kitchen, shop.server);
        evictOnServer("2");
        restoreNewestState();
        shop.fixture.connect(kitchen, shop.server);
        shop.connect();

        assertThat(Lab.knows(shop.server, "orders", "2")).isFalse();
    }

    /** The server then shows no token, which the till takes for a loss. */
    @Test
    void copies_stay_out_after_more_evictions_than_a_session_names() {
        try (Tuning.Scope few =
                Tuning.inForce().with(SyncThreshold.RESUME_EVICTIONS, 1).install()) {
            shop.finishAndEvict("2");
            shop.finish("3");
            shop.disconnect();
            evictOnServer("2", "3");
            shop.connect();

            assertThat(Stream.of("2", "3").map(shop::done)).containsExactly("nothing", "1");
        }
    }

    @ParameterizedTest
    @CsvSource({"2, 0", "1, 1"})
    void a_session_skips_a_bounded_number_of_documents(int bound, int returning) {
        shop.finishAndEvict("2", "3");
        evictOnServer("2", "3");
        try (Tuning.Scope few = Tuning.inForce()
                .with(SyncThreshold.UNCONFIRMED_EVICTIONS, bound)
                .install()) {
            restoreNewestState();
            shop.connect();
        }
        assertThat(Stream.of("2", "3").map(shop::done).filter("1"::equals)).hasSize(returning);
    }

    @Test
    void a_copy_stays_out_after_the_server_has_purged_the_entry_of_its_eviction() {
        SessionFixture.set(shop.till, "evict_keep_delivered_hours", Value.of(24 * 30));
        shop.finishAndEvict("2");
        evictOnServer("2");
        shop.lab.run(120_000);
        shop.disconnect();
        shop.lab.run(3 * DAY_MS);
        restoreNewestState();
        try (Published now = database(shop.server).published()) {
            assertThat(now.image().evictions()).isZero();
        }
        shop.connect();

        assertThat(shop.done("2")).isEqualTo("nothing");
    }

    @Test
    void only_a_server_keeps_an_evicted_version_until_it_expires() {
        database(shop.server).parameters().set("evicted_version_retention_days", Value.of(730));
        shop.finishAndEvict("2");
        evictOnServer("2");
        shop.disconnect();
        assertThat(hasEvictedVersion(shop.till, "2")).isFalse();
        for (boolean isKept : List.of(true, false)) {
            shop.lab.run(isKept ? 730 * DAY_MS - 2 * DAY_MS : 4 * DAY_MS);
            shop.lab.write(shop.server, t -> Lab.insert(t, "dogs", "published " + isKept));
            assertThat(hasEvictedVersion(shop.server, "2")).isEqualTo(isKept);
        }
        shop.connect();
    }

    private static boolean hasEvictedVersion(SimulatedPeer peer, String order) {
        try (Published now = database(peer).published()) {
            return EvictedVersion.find(now.image(), new DocumentKey("orders", DocumentId.of(Value.of(order)))) != null;
        }
    }

    @Test
    void without_copies_only_a_change_that_came_after_the_eviction_is_listed_as_lost() {
        SessionFixture.set(shop.till, "evict_keep_delivered_hours", Value.of(0));
        shop.finishAndEvict("erased", "changed again");
        evictOnServer("erased", "changed again");
        shop.lab.run(120_000);
        shop.disconnect();
        shop.lab.run(2 * DAY_MS);
        shop.connect();
        shop.backUp();
        shop.finishAndEvict("changed again");
        shop.restoreAndConnect();

        assertThat(losses(shop.till)).containsExactly("changed again");
        assertThat(losses(shop.server)).containsExactly("changed again");
    }
}
