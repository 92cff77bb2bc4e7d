package io.ibid.server.auth;

import static io.ibid.server.auth.ShopFixture.PRODUCTS;
import static io.ibid.server.auth.ShopFixture.SERVER;
import static io.ibid.server.auth.ShopFixture.TILL;
import static io.ibid.server.auth.ShopFixture.rows;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.Inspection;
import io.ibid.server.RealServer;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A till that a release has left with unfinished work, which later versions must finish. {@link ShopFixture} has made
 * the folders. An unpacked folder is a copy, so the store treats it as restored from a backup.
 */
@Tag("slow")
@ParameterizedClass
@CsvSource({"0.2.0, 160", "0.3.0, 64"})
final class StoredShopTest {
    private static final String REFUSED = "SELECT document_id FROM system:sync_degradations ORDER BY document_id";
    private static final String RETAINED = "SELECT _id, documents FROM system:unsynced_evictions";

    @Parameter(0)
    private String release;

    /** How far the backfill had come. */
    @Parameter(1)
    private int products;

    @TempDir
    private Path folder;

    @BeforeEach
    void unzip() throws IOException {
        try (ZipInputStream zip = new ZipInputStream(
                Objects.requireNonNull(StoredShopTest.class.getResourceAsStream("folders/" + release + ".zip")))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = folder.resolve(entry.getName()).normalize();
                assertThat(file.startsWith(folder)).isTrue();
                if (!entry.isDirectory()) {
                    Files.createDirectories(file.getParent());
                    Files.copy(zip, file);
                }
            }
        }
    }

    @Test
    void the_stored_till_reopens_with_its_unfinished_work() throws IOException {
        assertFoldersPassTheCheck();
        try (Ditto till = ShopFixture.till(folder, recordedUrl())) {
            assertThat(till.getAuth().getStatus().getUserId()).isEqualTo("ann");
            assertThat(rows(till, REFUSED)).containsExactly("{\"document_id\":\"pie\"}", "{\"document_id\":\"tea\"}");
            assertThat(rows(till, RETAINED)).containsExactly("{\"_id\":\"orders\",\"documents\":1}");
            assertThat(rows(till, "SELECT _id FROM orders")).containsExactly("{\"_id\":\"visible\"}");
            assertThat(rows(till, "SELECT _id FROM products")).hasSize(products);
        }
    }

    @Test
    void stored_work_is_delivered_once_a_login_permits_it() throws IOException {
        try (FakeProvider provider = ShopFixture.provider("orders", "menu");
                RealServer server = ShopFixture.server(folder, provider);
                Ditto till = tillOf(server)) {
            till.sync.registerSubscription("SELECT * FROM menu");
            till.sync.registerSubscription("SELECT * FROM products");
            till.sync.start();

            Wait.until(() -> rows(till, "SELECT _id FROM products").size() == PRODUCTS);
            Wait.until(() -> rows(server, "SELECT _id FROM orders").size() == 2
                    && rows(till, RETAINED).isEmpty());
            assertPhotoArrives(server, "visible");
            assertThat(provider.requests).isEmpty();
            assertThat(rows(server, "SELECT price FROM menu ORDER BY _id"))
                    .containsExactly("{\"price\":4}", "{\"price\":2}");

            ShopFixture.logIn(till);
            Wait.until(() -> rows(server, "SELECT price FROM menu").equals(List.of("{\"price\":1}"))
                    && rows(till, REFUSED).isEmpty());
        }
        assertFoldersPassTheCheck();
    }

    private String recordedUrl() throws IOException {
        return Files.readString(folder.resolve(ShopFixture.URL));
    }

    /** A login is stored by its server's address, and the recorded port may be taken. */
    private Ditto tillOf(RealServer server) throws IOException {
        String url = ShopFixture.url(server);
        String recorded = recordedUrl();
        ShopFixture.editLogins(folder, saved -> saved.replace(recorded.replace("http", ""), url.replace("http", "")));
        return ShopFixture.till(folder, url);
    }

    private static void assertPhotoArrives(RealServer server, String order) {
        String query = "SELECT photo FROM COLLECTION orders (photo ATTACHMENT) WHERE _id = '" + order + "'";
        Value.Struct row = (Value.Struct) Json.parse(rows(server, query).getFirst());
        AttachmentId id = AttachmentId.parse(((Value.Text) ((Value.Struct) row.get("photo")).get("id")).value());
        byte[] expected = ShopFixture.photoOf(order);
        Wait.until(() -> {
            Optional<HeldBlob> found = server.database.attachments().find(id);
            found.ifPresent(HeldBlob::close);
            return found.isPresent();
        });
        try (HeldBlob photo = server.database.attachments().find(id).orElseThrow()) {
            assertThat(photo.read(0, expected.length)).isEqualTo(expected);
        }
    }

    private void assertFoldersPassTheCheck() {
        assertThat(Inspection.run(DatabaseOptions.peer(folder.resolve(TILL), "demo")))
                .isEmpty();
        assertThat(Inspection.run(DatabaseOptions.server(folder.resolve(SERVER).resolve("demo"), "demo")))
                .isEmpty();
    }
}
