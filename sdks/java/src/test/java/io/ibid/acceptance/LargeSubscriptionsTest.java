package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoException;
import io.ibid.DittoSyncSubscription;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A subscription either works or is rejected at the call, and none stops the sync of the others. */
@Tag("slow")
class LargeSubscriptionsTest {
    private static final String BY_IDS = "SELECT * FROM c WHERE _id IN :ids";

    @TempDir
    Path directory;

    private Peers peers;
    private Ditto sender;
    private Ditto device;

    @BeforeEach
    void open() throws Exception {
        peers = new Peers(directory);
        sender = peers.open("sender");
        device = peers.open("device");
        Peers.connect(sender, device);
        sender.sync.registerSubscription("SELECT * FROM notes");
        sender.sync.start();
    }

    /** After any subscription, the other direction must still work, and the session must never have failed. */
    @AfterEach
    void close() throws Exception {
        try {
            device.sync.start();
            Peers.insert(device, "notes", Map.of("_id", "n"));
            Wait.until(() -> Peers.count(sender, "notes") == 1);
            assertThat(Peers.count(sender, "system:sync_peers WHERE last_error IS NOT NULL"))
                    .isZero();
        } finally {
            peers.close();
        }
    }

    /** Ids as long as UUIDs. */
    private static List<String> ids(int from, int count) {
        return IntStream.range(from, from + count).mapToObj("%036d"::formatted).toList();
    }

    private void insert(List<String> ids) {
        List<Map<String, String>> documents =
                ids.stream().map(id -> Map.of("_id", id)).toList();
        sender.store
                .execute("INSERT INTO c DOCUMENTS (:documents)", Map.of("documents", documents))
                .close();
    }

    @Test
    void a_list_that_fits_no_frame_is_refused_with_the_limit() {
        assertThatThrownBy(() -> device.sync.registerSubscription(BY_IDS, Map.of("ids", ids(0, 40_000))))
                .isInstanceOf(DittoException.class)
                .hasMessageContaining("Cannot subscribe to c")
                .hasMessageContaining("the limit is 1000000");
    }

    @Test
    void a_text_that_other_peers_would_reject_is_refused_with_the_limit() {
        String list = ids(0, 2_000).stream().collect(Collectors.joining("', '", "('", "')"));

        assertThatThrownBy(() -> device.sync.registerSubscription("SELECT * FROM c WHERE _id IN " + list))
                .hasMessageContaining("the limit is 65536");
    }

    @Test
    @Tag("long")
    void the_largest_subscriptions_sync_until_their_total_is_refused() throws Exception {
        int each = 26_000;
        insert(ids(3 * each - 5_000, 10_000));
        List<DittoSyncSubscription> accepted = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            accepted.add(device.sync.registerSubscription(BY_IDS, Map.of("ids", ids(i * each, each))));
        }
        Map<String, List<String>> fifth = Map.of("ids", ids(4 * each, each));
        assertThatThrownBy(() -> device.sync.registerSubscription(BY_IDS, fifth))
                .hasMessageContaining("the limit is 4194304");

        device.sync.start();
        Wait.until(() -> Peers.count(device, "c") == 10_000);

        accepted.getFirst().close();
        device.sync.registerSubscription(BY_IDS, fifth);
        insert(ids(4 * each, 1));
        Wait.until(() -> Peers.count(device, "c") == 10_001);
    }

    @Test
    void thousands_of_subscriptions_sync_until_their_number_is_refused() throws Exception {
        String byId = "SELECT * FROM c WHERE _id = :id";
        insert(ids(4_090, 10));
        for (String id : ids(0, 4_094)) {
            device.sync.registerSubscription(byId, Map.of("id", id));
        }
        device.sync.registerSubscription(byId, Map.of("id", ids(0, 1).getFirst())); // an equal one is free
        assertThatThrownBy(() -> device.sync.registerSubscription("SELECT * FROM c"))
                .hasMessageContaining("the limit of 4094 different subscriptions");
        assertThatThrownBy(() -> device.store.execute(
                        "INSERT INTO system:sync_subscriptions DOCUMENTS ({'query': 'SELECT * FROM c'})"))
                .hasMessageContaining("the limit of 4094 different subscriptions");

        device.sync.start();
        Wait.until(() -> Peers.count(device, "c") == 4);
    }
}
