package io.ibid.server.auth;

import static io.ibid.server.auth.ShopFixture.logIn;
import static io.ibid.server.auth.ShopFixture.rows;
import static io.ibid.server.auth.ShopFixture.url;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoAttachment;
import io.ibid.DittoQueryResult;
import io.ibid.server.RealServer;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A till's photos reach a real server although their orders leave the till, through the public SDK. */
@Tag("slow")
class UndeliveredPhotosTest {
    private static final List<Integer> LENGTHS = List.of(20_000, 300_000, 3_000_000);
    private static final String NOTE = "a note on a northern order";
    private static final String PIXELS = "pixels of a northern photo";

    @TempDir
    Path folder;

    private static void permit(FakeProvider provider, String user, String readable, String writable) {
        String rules = "{'everything':false,'queriesByCollection':{'orders':['_id.shop == %s']}}";
        provider.replies(
                200,
                "{'authenticated':true,'userID':'" + user + "','expirationSeconds':3600,'permissions':{'read':"
                        + rules.formatted(readable) + ",'write':" + rules.formatted(writable) + "}}");
    }

    /** Returns the last commit. */
    private static long insertOrders(Ditto till) throws IOException {
        long commit = 0;
        for (int length : LENGTHS) {
            byte[] pixels = PIXELS.repeat(length).substring(0, length).getBytes(StandardCharsets.US_ASCII);
            try (DittoAttachment photo = till.store.newAttachment(new ByteArrayInputStream(pixels));
                    DittoQueryResult result = till.store.execute(
                            "INSERT INTO orders DOCUMENTS (:order)",
                            Map.of(
                                    "order",
                                    Map.of("_id", Map.of("shop", 1, "n", length), "note", NOTE, "photo", photo)))) {
                commit = result.getCommitId();
            }
        }
        return commit;
    }

    private static void assertHasAllPhotos(RealServer server) {
        assertThat(rows(server, "SELECT * FROM orders")).hasSize(LENGTHS.size());
        assertThat(rows(server, "SELECT * FROM system:missing_attachments")).isEmpty();
    }

    @Test
    void the_photos_of_evicted_orders_reach_the_server() throws IOException {
        try (FakeProvider provider = new FakeProvider();
                RealServer server = ShopFixture.server(folder, provider)) {
            permit(provider, "ann", "1", "1");
            long commit;
            try (Ditto till = ShopFixture.till(folder, url(server))) {
                commit = insertOrders(till);
                rows(till, "EVICT FROM orders WHERE _id.shop = 1");
                assertThat(rows(till, "SELECT contents, content_bytes FROM system:unsynced_evictions"))
                        .containsExactly("{\"content_bytes\":3320000,\"contents\":3}");
            }
            try (Ditto till = ShopFixture.till(folder, url(server))) {
                logIn(till);
                till.sync.start();
                till.getSync().whenSyncedToServer(commit).toCompletableFuture().join();
                assertHasAllPhotos(server);
                Wait.until(() ->
                        rows(till, "SELECT * FROM system:unsynced_evictions").isEmpty());
            }
        }
    }

    @Test
    void deleting_the_row_of_a_content_gives_up_nothing_else() throws IOException {
        try (FakeProvider provider = new FakeProvider();
                RealServer server = ShopFixture.server(folder, provider);
                Ditto till = ShopFixture.till(folder, url(server))) {
            insertOrders(till);
            rows(till, "DELETE FROM system:undelivered WHERE kind = 'content' AND bytes > 100000");
            assertThat(rows(till, "SELECT * FROM orders")).hasSize(LENGTHS.size());
            assertThat(rows(till, "SELECT bytes FROM system:undelivered WHERE kind = 'content'"))
                    .containsExactly("{\"bytes\":20000}");
        }
    }

    @Test
    void the_server_names_the_photos_that_an_eviction_has_discarded() throws IOException {
        try (FakeProvider provider = new FakeProvider();
                RealServer server = ShopFixture.server(folder, provider);
                Ditto till = ShopFixture.till(folder, url(server))) {
            insertOrders(till);
            rows(
                    server,
                    "INSERT INTO orders DOCUMENTS ("
                            + rows(till, "SELECT * FROM orders").getFirst() + ")");
            rows(till, "ALTER SYSTEM SET evict_unsynced_documents_max = 0");
            rows(till, "EVICT FROM orders WHERE _id.shop = 1");
            assertThat(rows(till, "SELECT * FROM system:undelivered")).isEmpty();

            assertThat(rows(server, "SELECT documents FROM system:missing_attachments"))
                    .singleElement()
                    .asString()
                    .contains("\"collection\":\"orders\"", "\"shop\":1");
            server.database.sync().start(List.of(), List.of());
            assertThat(rows(server, "SELECT cause FROM system:sync_diagnosis").toString())
                    .contains("attachments_missing");
            assertThat(server.send("GET", "/metrics", RealServer.KEY, null).body())
                    .contains("ibid_server_attachments_missing{database=\"demo\"} 1");
        }
    }

    @Test
    void unreadable_photos_leave_the_disk_after_their_delivery() throws IOException {
        try (FakeProvider provider = new FakeProvider();
                RealServer server = ShopFixture.server(folder, provider)) {
            permit(provider, "ann", "1", "1");
            long commit;
            try (Ditto till = ShopFixture.till(folder, url(server))) {
                logIn(till);
                rows(till, "CREATE INDEX by_note ON orders (note)");
                commit = insertOrders(till);
            }
            assertThat(tillHolds(NOTE) && tillHolds(PIXELS)).isTrue();

            permit(provider, "ann", "2", "1");
            try (Ditto till = ShopFixture.till(folder, url(server))) {
                logIn(till);
                till.sync.start();
                till.getSync().whenSyncedToServer(commit).toCompletableFuture().join();
                assertHasAllPhotos(server);
                Wait.until(() -> !tillHolds(NOTE) && !tillHolds(PIXELS));
            }
            assertThat(tillHolds(NOTE) || tillHolds(PIXELS)).isFalse();
        }
    }

    /** True also while files come and go. Opening a lock file would release the lock, so empty files are skipped. */
    private boolean tillHolds(String text) {
        try (Stream<Path> files = Files.walk(folder.resolve(ShopFixture.TILL))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.size(file) > text.length()
                        && Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                    return true;
                }
            }
            return false;
        } catch (NoSuchFileException | UncheckedIOException compacting) {
            return true;
        } catch (IOException cause) {
            throw new UncheckedIOException(cause);
        }
    }
}
