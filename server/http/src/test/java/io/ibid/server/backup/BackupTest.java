package io.ibid.server.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.engine.Profile;
import io.ibid.peer.rocksdb.RocksStorage;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.peer.runtime.backup.BackupSource;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testkit.WindowsRules;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Writing, verifying and restoring backups, without a server. */
@Tag("slow")
@ExtendWith(WindowsRules.class)
class BackupTest {
    /** The database {@code shop} in backup format 1. Never change it. */
    private static final String FIXTURE = "format-1.backup";

    @TempDir
    private Path temporary;

    private OpenDatabase open(String data, String id) {
        return OpenDatabase.open(DatabaseOptions.server(temporary.resolve(data).resolve(id), id));
    }

    private static String run(OpenDatabase database, String statement) {
        return run(database, statement, Value.Struct.EMPTY);
    }

    private static String run(OpenDatabase database, String statement, Value.Struct arguments) {
        try (Execution execution = database.execute(statement, arguments, ExecuteOptions.STANDARD)) {
            return execution.rest().stream().map(row -> Json.write(row.value())).collect(Collectors.joining());
        }
    }

    private static byte[] content(int length) {
        byte[] bytes = new byte[length];
        for (int i = 0; i < length; i++) {
            bytes[i] = (byte) (i % 251);
        }
        return bytes;
    }

    private static AttachmentId attach(OpenDatabase database, int length) {
        try (HeldBlob held = database.attachments().add(new ByteArrayInputStream(content(length)))) {
            return held.id();
        }
    }

    private static void assertHasContent(OpenDatabase database, AttachmentId id, int length) {
        try (HeldBlob held = database.attachments().find(id).orElseThrow()) {
            assertThat(Arrays.equals(held.read(0, length + 1), content(length))).isTrue();
        }
    }

    private static byte[] backUp(BackupSource... sources) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            BackupWriter.write(List.of(sources), out);
        } finally {
            Arrays.stream(sources).forEach(BackupSource::close);
        }
        return out.toByteArray();
    }

    private static byte[] fixture() throws IOException {
        try (InputStream in = BackupTest.class.getResourceAsStream(FIXTURE)) {
            return in.readAllBytes();
        }
    }

    private BackupFile file(byte[] bytes) throws IOException {
        return BackupFile.open(Files.write(Files.createTempFile(temporary, "", ".backup"), bytes), null);
    }

    private List<String> restore(byte[] bytes, Restore.OnDamage onDamage) throws IOException {
        try (BackupFile backup = file(bytes)) {
            return Restore.run(backup, temporary.resolve("new/data"), onDamage);
        }
    }

    private void restore(byte[] bytes) throws IOException {
        assertThat(restore(bytes, Restore.OnDamage.REFUSE)).isEmpty();
    }

    private void assertRefused(byte[] bytes, String... words) {
        assertThatThrownBy(() -> restore(bytes))
                .isInstanceOf(IbidException.class)
                .hasMessageContainingAll(words);
        assertThat(temporary.resolve("new")).doesNotExist();
    }

    @Test
    void a_backup_holds_its_moment_with_the_attachments_that_came_after_the_last_commit() throws IOException {
        AttachmentId small;
        AttachmentId large;
        String peerKey;
        try (OpenDatabase database = open("old", "shop")) {
            run(database, "INSERT INTO cars DOCUMENTS ({'_id': 1})");
            small = attach(database, 100);
            large = attach(database, 700_000);
            peerKey = database.peerKey();
            database.localState().put("keys", "before", Value.of(1));
            BackupSource source = database.backupSource();
            run(database, "INSERT INTO cars DOCUMENTS ({'_id': 2})");
            database.localState().put("keys", "after", Value.of(1));
            restore(backUp(source));
        }
        try (OpenDatabase restored = open("new/data", "shop")) {
            assertThat(run(restored, "SELECT * FROM cars")).isEqualTo("{\"_id\":1}");
            assertThat(restored.localState().list("keys")).containsOnlyKeys("before");
            assertThat(restored.peerKey()).isEqualTo(peerKey);
            assertHasContent(restored, small, 100);
            assertHasContent(restored, large, 700_000);
        }
        assertThat(temporary.resolve("new/data").toFile().list()).containsExactly("shop");
    }

    @Test
    void a_backup_of_format_1_restores() throws IOException {
        restore(fixture());
        try (OpenDatabase database = open("new/data", "shop")) {
            run(database, "UPDATE cars APPLY sold INCREMENT BY 1 WHERE _id = 'a'");
            assertThat(run(database, "SELECT _id, sold FROM cars WHERE color = 'red'"))
                    .isEqualTo("{\"_id\":\"a\",\"sold\":6}");
            assertThat(run(database, "SELECT COUNT(*) AS n FROM system:indexes"))
                    .isEqualTo("{\"n\":1}");
            assertThat(run(database, "SHOW tombstone_ttl_hours")).endsWith(":99}");
            Value.Struct photo = (Value.Struct) Json.parse(run(database, "SELECT photo.id AS id FROM cars"));
            assertHasContent(database, AttachmentId.parse(((Value.Text) photo.get("id")).value()), 262_145);
        }
    }

    @Test
    void truncated_flipped_and_extended_files_are_refused() throws IOException {
        byte[] whole = fixture();
        for (int distance = 1; distance < whole.length; distance += 1 + distance / 3) {
            for (int at : new int[] {distance - 1, whole.length - distance}) {
                assertRefused(Arrays.copyOf(whole, at), at == 0 ? "empty" : at < 41 ? "not a backup" : "truncated");
                byte[] flipped = whole.clone();
                flipped[at] ^= (byte) (1 << at % 8);
                assertRefused(flipped, "damaged");
            }
        }
        assertRefused(Arrays.copyOf(whole, whole.length + 1), "damaged");
        assertRefused("{\"_id\":1}\n".getBytes(ISO_8859_1), "not a backup", "ibid import");
    }

    /** Returns the fixture with the names and contents of its entries edited, and a checksum that fits. */
    private static byte[] edited(UnaryOperator<String> edit) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        ChecksumOutput checksum = new ChecksumOutput(bytes);
        try (ZipInputStream in = new ZipInputStream(new ByteArrayInputStream(fixture()));
                ZipOutputStream out = new ZipOutputStream(checksum)) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                out.putNextEntry(new ZipEntry(edit.apply(entry.getName())));
                out.write(edit.apply(new String(in.readAllBytes(), ISO_8859_1)).getBytes(ISO_8859_1));
            }
            out.setComment(BackupFormat.CHECKSUM_PREFIX + ChecksumOutput.PLACEHOLDER);
        }
        checksum.finish();
        return bytes.toByteArray();
    }

    @Test
    void a_right_checksum_does_not_excuse_the_content() throws IOException {
        assertRefused(edited(text -> text.equals("1\n") ? "3\n" : text), "backup format 3", "newer");
        assertRefused(edited(text -> text.replace("device_key.pub", "../../../x")), "not the name of a key file");
        assertRefused(edited(text -> text.replace("shop", "../x")), "invalid database id");
        assertRefused(edited(text -> text.equals("shop/store") ? "/store" : text), "entries are not those");
        assertRefused(edited(text -> text.replace("\"entries\":", "\"entries\":1")), "cannot be decoded");
        assertRefused(edited(text -> text.replace("Files\":1", "Files\":0")), "more than the manifest says");
        assertRefused(edited(text -> text.replace("\4ibid\1", "\4ibid\2")), "its format is \"ibid 2\"");
        assertRefused(edited(text -> text.replace("shop", "shoq").replace("\4shoq", "\4shop")), "belongs to");
        assertThat(temporary.resolve("x")).doesNotExist();
    }

    @Test
    void an_existing_database_is_not_replaced() throws IOException {
        try (OpenDatabase database = open("new/data", "shop")) {
            run(database, "INSERT INTO cars DOCUMENTS ({'_id': 'mine'})");
            assertThatThrownBy(() -> restore(fixture())).hasMessageContaining("already exists");
            assertThat(run(database, "SELECT * FROM cars")).contains("mine");
        }
        assertThat(temporary.resolve("new/data").toFile().list()).containsExactly("shop");
    }

    @Test
    void a_restore_discards_what_a_killed_one_has_built() throws IOException {
        Path left = Files.createDirectories(temporary.resolve("new/data/.ibid_restore/databases/shop/ditto_store"));
        Files.writeString(left.resolve("CURRENT"), "half");
        restore(fixture());
        assertThat(temporary.resolve("new/data").toFile().list()).containsExactly("shop");
    }

    @Test
    void the_next_restore_completes_interrupted_renames() throws IOException {
        Path data = temporary.resolve("data");
        List<String> ids = List.of("main", "other");
        try (RestoreStaging staging = new RestoreStaging(data, "checksum", ids)) {
            staging.begin();
            for (String id : ids) {
                Files.createDirectories(staging.folderOf(id).resolve("ditto_store"));
            }
            Files.createFile(data.resolve("main"));
            assertThatThrownBy(staging::publish).hasMessageContaining("already exists");
            assertThatThrownBy(() -> new RestoreStaging(data, "checksum", ids)).hasMessageContaining("in use");
        }
        Files.delete(data.resolve("main"));
        assertThat(data.toFile().list()).containsExactlyInAnyOrder(".ibid_restore", "other");
        try (RestoreStaging staging = new RestoreStaging(data, "checksum", ids)) {
            assertThat(staging.isVerified()).isTrue();
            staging.publish();
        }
        assertThat(data.toFile().list()).containsExactlyInAnyOrder("main", "other");
    }

    @Test
    void a_database_that_was_damaged_is_restored_only_by_a_salvage() throws IOException {
        try (OpenDatabase database = open("old", "shop")) {
            run(database, "INSERT INTO cars DOCUMENTS ({'_id': 1}), ({'_id': 2})");
        }
        Path folder = temporary.resolve("old/shop");
        try (Storage storage = new RocksStorage(folder.resolve("ditto_store"), Profile.SMALL)) {
            Batch batch = new Batch();
            batch.put(Keys.document(1, DocumentId.of(Value.of(1))), new byte[1]);
            storage.write(batch);
        }
        byte[] backup = backUp(BackupSource.ofFolder(DatabaseOptions.peer(folder, "shop")));

        assertRefused(backup, "damaged when it was backed up", "--salvage");
        assertThat(restore(backup, Restore.OnDamage.SALVAGE)).isNotEmpty();
        try (OpenDatabase restored = open("new/data", "shop")) {
            assertThat(run(restored, "SELECT * FROM cars")).isEqualTo("{\"_id\":2}");
        }
    }

    @Test
    void a_damaged_attachment_marks_the_backup_incomplete() throws IOException {
        try (OpenDatabase database = open("old", "shop")) {
            AttachmentId id = attach(database, 300_000);
            Files.write(database.directory().resolve("ditto_attachments/" + id), new byte[300_000]);
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            try (BackupSource source = database.backupSource()) {
                assertThatThrownBy(() -> BackupWriter.write(List.of(source), out))
                        .hasMessageContaining(id + " is damaged");
            }
            assertRefused(out.toByteArray(), "incomplete", id + " is damaged", "--salvage");
        }
    }

    @Test
    void a_database_closes_without_waiting_for_a_backup() {
        OpenDatabase database = open("old", "shop");
        try (BackupSource source = database.backupSource()) {
            database.close();
            assertThatThrownBy(() -> BackupWriter.write(List.of(source), OutputStream.nullOutputStream()))
                    .hasMessage("Cannot back up the database shop: it was closed meanwhile");
        }
        open("old", "shop").close();
    }
}
