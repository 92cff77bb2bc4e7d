package io.ibid.peer.corpus;

import static io.ibid.peer.corpus.FolderFixture.ALL_PHOTOS;
import static io.ibid.peer.corpus.FolderFixture.ALL_RECEIVED;
import static io.ibid.peer.corpus.FolderFixture.ALL_THINGS;
import static io.ibid.peer.corpus.FolderFixture.DATABASE;
import static io.ibid.peer.corpus.FolderFixture.DEVICE;
import static io.ibid.peer.corpus.FolderFixture.LIGHT;
import static io.ibid.peer.corpus.FolderFixture.SERVER;
import static io.ibid.peer.corpus.FolderFixture.THINGS;
import static io.ibid.peer.corpus.FolderFixture.answers;
import static io.ibid.peer.corpus.FolderFixture.execute;
import static io.ibid.peer.corpus.FolderFixture.rows;
import static io.ibid.peer.corpus.FolderFixture.subscribe;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.peer.runtime.folder.Conversion;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.Inspection;
import io.ibid.peer.runtime.folder.StoreKind;
import io.ibid.runtime.encryption.EncryptionKey;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Folders that earlier versions have left, each with the query results of that time. Every later version must open
 * them, return the same results, and continue writing and syncing. A fixture is never changed; {@link FolderFixture}
 * makes those of a new release.
 *
 * <p>An unpacked folder is a copy, so the store treats it as restored from a backup.
 */
@Tag("slow")
class StoredFoldersTest {
    static final List<String> FIXTURES = List.of(
            "0.1.0-closed",
            "0.1.0-killed",
            "wal-killed",
            "0.2.0-closed",
            "0.2.0-killed",
            "sorted-files-killed",
            "0.3.0-closed",
            "0.3.0-killed",
            "0.3.0-sorted-files-closed",
            "0.3.0-sorted-files-killed",
            "0.3.0-encrypted-closed",
            "0.3.0-encrypted-killed",
            "0.5.0-killed",
            "0.5.0-sorted-files-killed",
            "0.5.0-encrypted-closed",
            "0.6.0-sorted-files-killed");

    @TempDir
    private Path folder;

    private @Nullable EncryptionKey key;

    @ParameterizedTest
    @FieldSource("FIXTURES")
    void stored_folders_sync_what_they_wrote_while_apart(String name) throws IOException {
        unzip(name);
        assertWholeAndSyncing();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0.1.0-killed",
                "wal-killed",
                "0.2.0-killed",
                "sorted-files-killed",
                "0.3.0-killed",
                "0.3.0-sorted-files-killed"
            })
    void the_same_holds_after_a_conversion(String name) throws IOException {
        unzip(name);
        for (Path each : List.of(folder.resolve(DEVICE), folder.resolve(SERVER))) {
            StoreKind other = StoreKind.of(each) == StoreKind.ROCKSDB ? StoreKind.SORTED_FILES : StoreKind.ROCKSDB;
            Conversion.run(DatabaseOptions.peer(each, DATABASE), other);
        }
        assertWholeAndSyncing();
    }

    /** The integrity check computes every entry again, so this fails if an entry's format changes. */
    @Test
    void search_indexes_of_release_0_4_0_stay_usable() throws IOException {
        unzip("0.4.0-search");
        DatabaseOptions options = DatabaseOptions.peer(folder.resolve("demo"), "demo");
        assertThat(Inspection.run(options)).isEmpty();
        Conversion.run(options, StoreKind.ROCKSDB);
        try (OpenDatabase database = OpenDatabase.open(options)) {
            assertThat(FolderFixture.rows(database, "SELECT kind FROM system:indexes"))
                    .containsExactly("{\"kind\":\"array\"}", "{\"kind\":\"fulltext\"}");
            assertThat(FolderFixture.rows(database, "SELECT _id FROM products WHERE MATCH([name, tags], 'creme bru*')"))
                    .containsExactly("{\"_id\":1}");
            FolderFixture.execute(database, "UPDATE products SET name = 'coffee', tags = [2]");
            String search = "SELECT _id FROM products WHERE MATCH(name, 'coffee')";
            FolderFixture.await(() ->
                    FolderFixture.rows(database, "EXPLAIN " + search).toString().contains("searchScan"));
            assertThat(FolderFixture.rows(database, search)).contains("{\"_id\":1}");
        }
        assertThat(Inspection.run(options)).isEmpty();
    }

    /** This fails if a word or a form of the tokenizer's version 2 changes, or the stored form of a list. */
    @Test
    void a_stored_list_and_its_full_text_index_still_agree() throws IOException {
        unzip("0.5.0-search");
        DatabaseOptions options = DatabaseOptions.peer(folder.resolve("demo"), "demo");
        assertThat(Inspection.run(options)).isEmpty();
        try (OpenDatabase database = OpenDatabase.open(options)) {
            String search = "SELECT lines[0]._id AS top FROM COLLECTION products (lines LIST)"
                    + " WHERE MATCH([name, lines.text], 'mueller tshirt m8x20')";
            assertThat(FolderFixture.rows(database, "EXPLAIN " + search).toString())
                    .contains("searchScan");
            assertThat(FolderFixture.rows(database, search)).containsExactly("{\"top\":\"b\"}");
        }
    }

    private void assertWholeAndSyncing() throws IOException {
        try (OpenDatabase server = OpenDatabase.open(serverOptions());
                OpenDatabase device = OpenDatabase.open(deviceOptions())) {
            assertAnswers(device, Files.readString(folder.resolve(DEVICE + ".txt")));
            assertAnswers(server, Files.readString(folder.resolve(SERVER + ".txt")));
            assertThat(countWholePhotos(device)).isEqualTo(2);

            subscribe(device, "received");
            subscribe(device, "things");
            server.sync().start(List.of("127.0.0.1:0"), List.of());
            device.sync().start(List.of(), server.sync().listening());
            Wait.until(() -> agree(device, server, ALL_THINGS) && agree(device, server, ALL_RECEIVED));
            assertThat(rows(device, "SELECT _id, n FROM " + THINGS + " WHERE _id >= 'counted' ORDER BY _id"))
                    .containsExactly(
                            "{\"_id\":\"counted\",\"n\":1142}",
                            "{\"_id\":\"evicted\"}",
                            "{\"_id\":\"initial\"}",
                            "{\"_id\":\"texts\"}",
                            "{\"_id\":\"unsent\"}",
                            "{\"_id\":\"unset\"}");
            assertThat(rows(device, "SELECT _id FROM received ORDER BY _id"))
                    .containsExactly("{\"_id\":\"r1\"}", "{\"_id\":\"r2\"}", "{\"_id\":\"r4\"}");
        }
        assertThat(Inspection.run(deviceOptions())).isEmpty();
        assertThat(Inspection.run(serverOptions())).isEmpty();
    }

    @ParameterizedTest
    @FieldSource("FIXTURES")
    void the_folders_of_a_release_pass_the_check_as_they_are(String name) throws IOException {
        unzip(name);
        assertThat(Inspection.run(deviceOptions())).isEmpty();
        assertThat(Inspection.run(serverOptions())).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"2026-11", "2026-12"})
    void a_device_from_before_the_first_release_syncs_with_a_new_peer(String name) throws IOException {
        unzip(name);
        try (OpenDatabase device = OpenDatabase.open(deviceOptions());
                InputStream answered = resource(name + ".txt")) {
            String answers = new String(answered.readAllBytes(), StandardCharsets.UTF_8);
            assertAnswers(device, answers);
            assertThat(countWholePhotos(device)).isEqualTo(answers.contains(ALL_PHOTOS) ? 1 : 0);
            execute(device, "UPDATE " + THINGS + " APPLY n INCREMENT BY 5 WHERE _id = 'counted'");
            execute(device, "INSERT INTO things DOCUMENTS ({'_id': 'deleted', 'again': true})");
        }
        try (OpenDatabase device = OpenDatabase.open(deviceOptions());
                OpenDatabase other = OpenDatabase.open(DatabaseOptions.peer(null, DATABASE))) {
            subscribe(other, "things");
            device.sync().start(List.of("127.0.0.1:0"), List.of());
            other.sync().start(List.of(), device.sync().listening());
            Wait.until(() -> agree(device, other, ALL_THINGS));
            assertThat(rows(other, ALL_THINGS)).contains("{\"_id\":\"deleted\",\"again\":true}");
        }
        assertThat(Inspection.run(deviceOptions())).isEmpty();
    }

    private DatabaseOptions deviceOptions() {
        return DatabaseOptions.peer(folder.resolve(DEVICE), DATABASE).encryptedWith(key);
    }

    private DatabaseOptions serverOptions() {
        return DatabaseOptions.server(folder.resolve(SERVER), DATABASE).encryptedWith(key);
    }

    private static boolean agree(OpenDatabase one, OpenDatabase other, String query) {
        return rows(one, query).equals(rows(other, query));
    }

    private static void assertAnswers(OpenDatabase database, String recorded) {
        List<String> queries =
                recorded.lines().filter(line -> !line.startsWith(" ")).toList();
        assertThat(answers(database, queries)).isEqualTo(recorded);
    }

    /** Fails if the content of a photo is missing or damaged. */
    private static int countWholePhotos(OpenDatabase database) {
        List<String> photos = rows(database, ALL_PHOTOS);
        for (String row : photos) {
            Value.Struct token = (Value.Struct) ((Value.Struct) Json.parse(row)).get("image");
            AttachmentId id = AttachmentId.parse(((Value.Text) token.get("id")).value());
            int length = (int) ((Value.Int) token.get("len")).value();
            try (HeldBlob photo = database.attachments().find(id).orElseThrow()) {
                assertThat(new String(photo.read(0, length), StandardCharsets.US_ASCII))
                        .isEqualTo(LIGHT.repeat(length / LIGHT.length()));
            }
        }
        return photos.size();
    }

    private void unzip(String name) throws IOException {
        key = name.contains("encrypted") ? FolderFixture.KEY : null;
        try (ZipInputStream zip = new ZipInputStream(resource(name + ".zip"))) {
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

    private static InputStream resource(String name) {
        return Objects.requireNonNull(StoredFoldersTest.class.getResourceAsStream("folders/" + name));
    }
}
