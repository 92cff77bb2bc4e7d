package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoException;
import io.ibid.DittoSyncSubscription;
import io.ibid.Markers;
import io.ibid.serialization.DittoCborSerializable;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("Subscriptions: rejected query forms (projection, aggregate, LIMIT, ORDER BY, JOIN), duplicates, "
        + "cancel keeps data, evict with active subscription returns the data; the three patterns of "
        + "eviction and the soft delete; multi-hop: A–B–C syncs only if B subscribes too.")
class SubscriptionsAcceptanceTest {
    @TempDir
    Path directory;

    private Peers peers;
    private Ditto sender;
    private Ditto ditto;

    @BeforeEach
    void open() throws Exception {
        peers = new Peers(directory);
        sender = peers.open("sender");
        ditto = peers.open("a");
        Peers.connect(sender, ditto);
        sender.sync.start();
        ditto.sync.start();
    }

    @AfterEach
    void close() {
        peers.close();
    }

    @Test
    void a_query_that_is_not_a_plain_selection_is_rejected() throws Exception {
        for (String query : List.of(
                "SELECT color FROM cars",
                "SELECT COUNT(*) FROM cars",
                "SELECT DISTINCT * FROM cars",
                "SELECT * FROM cars GROUP BY color",
                "SELECT * FROM cars LIMIT 3",
                "SELECT * FROM cars ORDER BY color",
                "SELECT * FROM cars JOIN owners ON cars.owner = owners._id",
                "SELECT * FROM cars USE IDS ('1')",
                "DELETE FROM cars",
                "no query")) {
            assertThatThrownBy(() -> ditto.getSync().registerSubscription(query))
                    .as(query)
                    .isInstanceOf(DittoException.StoreException.class);
        }
        assertThat(ditto.getSync().getSubscriptions()).isEmpty();
        ditto.getSync()
                .registerSubscription("SELECT * FROM system:data_sync_info")
                .close();
    }

    @Test
    void an_array_as_the_only_element_of_a_list_is_rejected() {
        assertThatThrownBy(() -> ditto.getSync()
                        .registerSubscription("SELECT * FROM cars WHERE _id IN (:ids)", Map.of("ids", List.of("a"))))
                .hasMessageContaining("write IN :ids");
    }

    @Test
    void orphans_are_deleted_only_once_all_parents_have_synced() throws Exception {
        String orphans = "DELETE FROM photos p WHERE NOT EXISTS (SELECT 1 FROM jobs j WHERE j._id = p.job)";
        sender.store
                .execute("INSERT INTO jobs DOCUMENTS ({'_id': 1}), ({'_id': 2})")
                .close();
        sender.store
                .execute("INSERT INTO photos DOCUMENTS ({'_id': 'live', 'job': 2}), ({'_id': 'lost', 'job': 9})")
                .close();
        ditto.sync.registerSubscription("SELECT * FROM jobs WHERE _id = 1");
        ditto.sync.registerSubscription("SELECT * FROM photos");
        Wait.until(() -> Peers.count(ditto, "photos") == 2 && Peers.count(ditto, "jobs") == 1);
        assertThatThrownBy(() -> ditto.store.execute(orphans)).hasMessageContaining("may not hold all");

        ditto.sync.stop();
        ditto.sync.registerSubscription("SELECT * FROM jobs");
        assertThatThrownBy(() -> ditto.store.execute(orphans)).hasMessageContaining("may not hold all");

        ditto.sync.start();
        Wait.until(() -> Peers.count(ditto, "jobs") == 2);
        ditto.sync.stop();
        ditto.store.execute(orphans).close();
        ditto.store.execute("EVICT FROM jobs WHERE _id = 2").close();
        assertThatThrownBy(() -> ditto.store.execute(orphans)).hasMessageContaining("may not hold all");

        ditto.sync.start();
        Wait.until(() -> Peers.count(ditto, "jobs") == 2);
        ditto.store.execute("INSERT INTO photos DOCUMENTS ({'job': 8})").close();
        ditto.store.execute(orphans).close();
        assertThat(Peers.count(ditto, "photos WHERE _id = 'live'"))
                .isEqualTo(Peers.count(ditto, "photos"))
                .isEqualTo(1);
    }

    @Test
    void the_same_query_twice_is_two_subscriptions_that_live_on_their_own() throws Exception {
        DittoSyncSubscription one = ditto.getSync().registerSubscription("SELECT * FROM cars");
        DittoSyncSubscription two = ditto.getSync().registerSubscription("SELECT * FROM cars");
        assertThat(ditto.getSync().getSubscriptions()).hasSize(2);
        one.close();
        assertThat(two.isClosed()).isFalse();
        Peers.insert(sender, "cars", Map.of("_id", 1));
        Wait.until(() -> Peers.count(ditto, "cars") == 1);
    }

    @Test
    void a_cancelled_subscription_receives_no_more_documents() throws Exception {
        DittoSyncSubscription cars = ditto.getSync().registerSubscription("SELECT * FROM cars");
        ditto.getSync().registerSubscription("SELECT * FROM signs");
        Peers.insert(sender, "cars", Map.of("_id", 1));
        Wait.until(() -> Peers.count(ditto, "cars") == 1);
        cars.cancel();
        assertThat(cars.isCancelled()).isTrue();
        Peers.insert(sender, "signs", Map.of("_id", 1));
        Wait.until(() -> Peers.count(ditto, "signs") == 1);
        Peers.insert(sender, "cars", Map.of("_id", 2));
        Peers.insert(sender, "signs", Map.of("_id", 2));
        Wait.until(() -> Peers.count(ditto, "signs") == 2);
        assertThat(Peers.count(ditto, "cars")).isEqualTo(1);
    }

    @Test
    @Tag("slow")
    void an_evicted_document_returns_only_under_a_subscription() throws Exception {
        DittoSyncSubscription cars = ditto.getSync().registerSubscription("SELECT * FROM cars");
        Peers.insert(sender, "cars", Map.of("_id", 1));
        Wait.until(() -> Peers.count(ditto, "cars") == 1);
        ditto.store.execute("EVICT FROM cars").close();
        Wait.until(() -> Peers.count(ditto, "cars") == 1);
        cars.close();
        Markers.awaitRoundTrip(sender, ditto);
        ditto.store.execute("EVICT FROM cars").close();
        Markers.awaitRoundTrip(sender, ditto);
        assertThat(Peers.count(ditto, "cars")).isZero();
        assertThat(Peers.count(sender, "cars")).isEqualTo(1);
    }

    @Test
    @Tag("slow")
    void documents_travel_over_a_peer_only_if_it_subscribes_too() throws Exception {
        Ditto far = peers.open("far");
        Peers.connect(ditto, far);
        ditto.sync.stop();
        ditto.sync.start();
        far.sync.registerSubscription("SELECT * FROM cars");
        far.sync.start();
        Peers.insert(sender, "cars", Map.of("_id", 1));
        Markers.awaitRoundTrip(sender, ditto);
        Markers.awaitRoundTrip(ditto, far);
        assertThat(Peers.count(far, "cars")).isZero();
        ditto.sync.registerSubscription("SELECT * FROM cars");
        Wait.until(() -> Peers.count(far, "cars") == 1);
    }

    @Test
    void concurrent_writes_of_one_field_are_siblings_until_it_is_written_again() throws Exception {
        ditto.sync.registerSubscription("SELECT * FROM cars");
        sender.sync.registerSubscription("SELECT * FROM cars");
        Peers.insert(sender, "cars", Map.of("_id", 1, "color", "blue"));
        Wait.until(() -> Peers.count(ditto, "cars") == 1);
        ditto.sync.stop();
        ditto.store.execute("UPDATE cars SET color = 'red' WHERE _id = 1").close();
        sender.store.execute("UPDATE cars SET color = 'green' WHERE _id = 1").close();
        ditto.sync.start();
        Wait.until(() ->
                Peers.await(sender.getStore().siblings("cars", 1, "color")).size() == 2);
        assertThat(Peers.await(sender.getStore().siblings("cars", 1, "color")))
                .extracting(DittoCborSerializable::asStringOrNull)
                .containsExactlyInAnyOrder("red", "green");
        sender.store.execute("UPDATE cars SET color = 'white' WHERE _id = 1").close();
        assertThat(Peers.await(sender.getStore().siblings("cars", 1, "color"))).hasSize(1);
        assertThat(Peers.await(sender.getStore().siblings("cars", 2, "color"))).isEmpty();
    }
}
