package io.ibid.acceptance;

import static io.ibid.core.threshold.SyncThreshold.KEEPALIVE_TIMEOUT_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoException;
import io.ibid.DittoQueryResult;
import io.ibid.Markers;
import io.ibid.core.threshold.Tuning;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("Sync status: the queries of the guide word for word (also strict mode with `(documents MAP)`); "
        + "a callback every 500 ms; commit id comparison; status flips quickly after peer loss (better "
        + "than 73 s).")
@Tag("slow")
class SyncStatusAcceptanceTest {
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
    void the_queries_about_the_sync_status_work_word_for_word() throws Exception {
        ditto.sync.registerSubscription("SELECT * FROM cars");
        Wait.until(() -> sender.presence.getGraph().getRemotePeers().size() == 1);
        for (String query : List.of(
                "SELECT * FROM system:data_sync_info",
                "SELECT * FROM system:data_sync_info WHERE is_ditto_server = true",
                "SELECT * FROM system:data_sync_info WHERE documents.sync_session_status = 'Connected'",
                "SELECT _id, documents.sync_session_status, documents.synced_up_to_local_commit_id"
                        + " FROM system:data_sync_info")) {
            ditto.store.execute(query).close();
        }
        Wait.until(() -> "Connected".equals(status(sender, "SELECT * FROM system:data_sync_info")));
        sender.store.execute("ALTER SYSTEM SET DQL_STRICT_MODE = true").close();
        assertThat(status(sender, "SELECT * FROM COLLECTION system:data_sync_info (documents MAP)"))
                .isEqualTo("Connected");
    }

    private static String status(Ditto ditto, String query) throws DittoException {
        try (DittoQueryResult result = ditto.store.execute(query)) {
            return result.getItems().isEmpty()
                    ? ""
                    : result.getItems()
                            .getFirst()
                            .getValue()
                            .get("documents")
                            .asDictionary()
                            .get("sync_session_status")
                            .asString();
        }
    }

    @Test
    void the_status_follows_a_peer_without_waiting_for_a_timeout() throws Exception {
        ditto.sync.registerSubscription("SELECT * FROM cars");
        long commit;
        try (DittoQueryResult result = sender.store.execute("INSERT INTO cars DOCUMENTS ({'_id': 1})")) {
            commit = result.getCommitID();
        }
        List<Long> synced = new CopyOnWriteArrayList<>();
        sender.store.registerObserver(
                "SELECT documents.synced_up_to_local_commit_id AS n FROM system:data_sync_info",
                result -> result.getItems()
                        .forEach(item -> synced.add((Long) item.getValue().get((Object) "n"))));
        Wait.until(() -> !synced.isEmpty() && synced.getLast() >= commit);
        assertThat(Peers.count(ditto, "cars")).isEqualTo(1);
        try (Tuning.Scope endless = Tuning.production()
                .with(KEEPALIVE_TIMEOUT_MS, 2L * Wait.LIMIT_MS)
                .install()) {
            ditto.close();
            Wait.until(() -> status(sender, "SELECT * FROM system:data_sync_info"), "Not Connected"::equals);
        }
        sender.sync.stop();
        Wait.until(() -> "Disabled".equals(status(sender, "SELECT * FROM system:data_sync_info")));
    }

    @Test
    void a_stage_completes_only_when_a_peer_has_the_commit() throws Exception {
        String key = ditto.presence.getGraph().getLocalPeer().getPeerKey();
        ditto.sync.registerSubscription("SELECT * FROM cars");
        Wait.until(() -> sender.presence.getGraph().getRemotePeers().size() == 1);
        ditto.sync.stop();
        long commit =
                sender.store.execute("INSERT INTO cars DOCUMENTS ({'_id': 1})").getCommitId();
        CompletableFuture<Void> arrived =
                sender.getSync().whenSynced(commit, key).toCompletableFuture();
        Markers.awaitNewPeer(sender, "shop", directory.resolve("later"));
        assertThat(arrived).isNotDone();
        ditto.sync.start();
        Peers.await(arrived);
        assertThat(Peers.count(ditto, "cars")).isEqualTo(1);
        CompletableFuture<Void> never =
                sender.getSync().whenSyncedToServer(commit).toCompletableFuture();
        sender.close();
        assertThatThrownBy(() -> Peers.await(never)).hasCauseInstanceOf(DittoException.StoreException.class);
    }

    @Test
    void an_observer_of_the_status_is_called_every_half_second_though_nothing_changes() throws Exception {
        long begunNs = System.nanoTime();
        List<Long> calls = new CopyOnWriteArrayList<>();
        sender.store.registerObserver("SELECT * FROM system:data_sync_info", result -> calls.add(System.nanoTime()));
        Wait.until(() -> calls.size() >= 5);
        assertThat(calls.size()).isLessThanOrEqualTo(3 + (int) ((System.nanoTime() - begunNs) / 500_000_000));
    }
}
