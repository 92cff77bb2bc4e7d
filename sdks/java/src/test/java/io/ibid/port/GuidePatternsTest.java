package io.ibid.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.*;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.*;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The code of the guides on sync scopes and on the sync status, unchanged except for the imports. */
@DisplayName("A compile-only source set with: both quickstart files' call patterns, the snippets of the "
        + "guides in both APIs, the docs' transport snippets (both spellings), `catch` clauses for every "
        + "declared exception, explicit and implicit lambdas for all listener kinds.")
class GuidePatternsTest {
    @TempDir
    Path directory;

    private Ditto ditto;
    private Ditto remote;
    private PrintStream console;
    private ByteArrayOutputStream printed;

    @BeforeEach
    void open() {
        ditto = DittoFactory.create(new DittoConfig.Builder("guide")
                .persistenceDirectory(directory.resolve("a"))
                .build());
        console = System.out;
        printed = new ByteArrayOutputStream();
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
    }

    /** The key of another peer, once it is connected. */
    private String connectRemotePeer() throws Exception {
        int port = FreePort.choose();
        ditto.updateTransportConfig(config ->
                config.listen().tcp().isEnabled(true).interfaceIp("127.0.0.1").port(port));
        ditto.getSync().start();
        remote = DittoFactory.create(new DittoConfig.Builder("guide")
                .persistenceDirectory(directory.resolve("b"))
                .build());
        remote.updateTransportConfig(config -> config.connect().addTcpServers("127.0.0.1:" + port));
        remote.getSync().start();
        Wait.until(() -> !ditto.store
                .execute("SELECT * FROM system:data_sync_info WHERE documents.sync_session_status = 'Connected'")
                .getItems()
                .isEmpty());
        return remote.getPresence().getGraph().getLocalPeer().getPeerKey();
    }

    @AfterEach
    void close() {
        System.setOut(console);
        if (remote != null) {
            remote.close();
        }
        ditto.close();
    }

    @Test
    @Tag("slow")
    @SuppressWarnings({"CatchAndPrintStackTrace", "EmptyCatch"})
    void sync_scopes_are_set_before_start() {
        Map<String, String> syncScopes = new HashMap<>();
        syncScopes.put("local_mesh_orders", "SmallPeersOnly");

        ditto.getStore()
                .execute(
                        "ALTER SYSTEM SET USER_COLLECTION_SYNC_SCOPES = :syncScopes",
                        Collections.singletonMap("syncScopes", syncScopes));

        try {
            ditto.getSync().start();
        } catch (DittoError e) {
            throw new AssertionError(e);
        }
        assertThat(ditto.getSync().isActive()).isTrue();
        try (DittoQueryResult shown = ditto.store.execute("SHOW USER_COLLECTION_SYNC_SCOPES")) {
            assertThat(shown.getItems().getFirst().getJsonString())
                    .isEqualTo("{\"user_collection_sync_scopes\":{\"local_mesh_orders\":\"SmallPeersOnly\"}}");
        }
    }

    @Test
    @SuppressWarnings("unchecked")
    void all_sync_info_is_printed() throws Exception {
        String remote = connectRemotePeer();
        try (DittoQueryResult result = ditto.store.execute("SELECT * FROM system:data_sync_info")) {
            for (DittoQueryResultItem item : result.getItems()) {
                Map<String, Object> peer = item.getValue();
                Map<String, Object> documents = (Map<String, Object>) peer.get("documents");
                String status = (String) documents.get("sync_session_status");
                System.out.println("Peer " + peer.get("_id") + ": " + status);
            }
        }
        assertThat(printed.toString(StandardCharsets.UTF_8).strip()).isEqualTo("Peer " + remote + ": Connected");
    }

    @Test
    @SuppressWarnings("unchecked")
    @Tag("slow")
    void sync_info_is_observed_every_half_second() throws Exception {
        String remote = connectRemotePeer();
        long begunNs = System.nanoTime();
        List<Long> calls = new CopyOnWriteArrayList<>();
        DittoObserver observer = ditto.store.registerObserver("SELECT * FROM system:data_sync_info", (result) -> {
            calls.add(System.nanoTime());
            try (result) {
                for (DittoQueryResultItem item : result.getItems()) {
                    Map<String, Object> peer = item.getValue();
                    Map<String, Object> documents = (Map<String, Object>) peer.get("documents");
                    String status = (String) documents.get("sync_session_status");
                    System.out.println("Peer " + peer.get("_id") + ": " + status);
                }
            }
        });
        Wait.until(() -> calls.size() >= 5);
        observer.close();
        assertThat(calls.size()).isLessThanOrEqualTo(3 + (int) ((System.nanoTime() - begunNs) / 500_000_000));
        assertThat(printed.toString(StandardCharsets.UTF_8).lines())
                .hasSizeGreaterThan(3)
                .containsOnly("Peer " + remote + ": Connected");
    }

    @Test
    void every_mutation_prints_a_commit_id() {
        ditto.store.execute("INSERT INTO cars DOCUMENTS ({'_id': '123'})").close();
        try (DittoQueryResult result = ditto.store.execute("UPDATE cars SET color = 'blue' WHERE _id = '123'")) {
            System.out.println("Commit ID: " + result.getCommitID());
        }
        assertThat(printed.toString(StandardCharsets.UTF_8).strip()).matches("Commit ID: \\d+");
    }
}
