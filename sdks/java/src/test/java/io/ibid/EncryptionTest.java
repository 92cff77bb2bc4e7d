package io.ibid;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.DittoException.EncryptionExceptionReason;
import io.ibid.core.error.IbidException;
import io.ibid.peer.encryption.JcaProvider;
import io.ibid.peer.logging.LogRouter;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.Inspection;
import io.ibid.peer.runtime.folder.KeyChange;
import io.ibid.peer.runtime.folder.ReplicaFolder;
import io.ibid.peer.runtime.folder.Salvage;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.runtime.encryption.EncryptionKey;
import io.ibid.testkit.Command;
import io.ibid.testkit.Planted;
import io.ibid.testkit.WindowsRules;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Encryption at rest, as an application uses it. */
@Tag("slow")
@ExtendWith(WindowsRules.class)
final class EncryptionTest {
    private static final String SECRET = "planted_secret";
    private static final byte[] PHOTO = SECRET.repeat(21_000).getBytes(UTF_8);

    @TempDir
    Path root;

    private static byte[] keyBytes(int number) {
        return ByteBuffer.allocate(32).putInt(number).array();
    }

    /** Key 0 is none. */
    private static DittoEncryptionKey key(int number) {
        return number == 0 ? null : DittoEncryptionKey.raw(keyBytes(number));
    }

    private static DittoConfig config(Path folder, int key) {
        return new DittoConfig.Builder("app")
                .persistenceDirectory(folder)
                .encryptionKey(key(key))
                .build();
    }

    private static DatabaseOptions options(Path folder, int key) {
        return DatabaseOptions.peer(folder, "app")
                .encryptedWith(new EncryptionKey(JcaProvider.INSTANCE, keyBytes(key)));
    }

    private Path folder() {
        return root.resolve("app");
    }

    private Ditto open(int key) {
        return DittoFactory.create(config(folder(), key));
    }

    /** Returns the id of the attachment. */
    private static String plant(Ditto ditto) {
        ditto.store.execute("CREATE INDEX by_note ON " + SECRET + " (note)");
        ditto.getSmallPeerInfo().setMetadata(Map.of("owner", SECRET));
        SdkLog.LOG.debug("A line with {}", SECRET);
        try (DittoAttachment photo = ditto.store.newAttachment(new ByteArrayInputStream(PHOTO))) {
            ditto.store.execute(
                    "INSERT INTO " + SECRET + " DOCUMENTS (:d)",
                    Map.of("d", Map.of("_id", SECRET, "note", SECRET, "photo", photo)));
            return photo.getId();
        }
    }

    private String create(int key) {
        try (Ditto ditto = open(key)) {
            return plant(ditto);
        }
    }

    private void assertWhole(int key) {
        try (Ditto ditto = open(key)) {
            var rows = ditto.store
                    .execute("SELECT * FROM " + SECRET + " WHERE note = :n", Map.of("n", SECRET))
                    .getItems();
            assertThat(rows).hasSize(1);
            var token = rows.get(0).getValue().get("photo").asAttachmentToken();
            var fetched = ditto.getStore()
                    .fetchAttachment(token)
                    .toCompletableFuture()
                    .join();
            assertThat(fetched.asCompleted().getAttachment().getData()).isEqualTo(PHOTO);
            assertThat(ditto.getSmallPeerInfo().getMetadata()).containsEntry("owner", SECRET);
            assertThat(ditto.store
                            .execute(
                                    "SELECT * FROM system:logs WHERE message = :m",
                                    Map.of("m", "A line with " + SECRET))
                            .getItems())
                    .isNotEmpty();
        }
    }

    private void assertRefused(int key, EncryptionExceptionReason reason) {
        assertThatThrownBy(() -> open(key))
                .hasMessageContaining(folder().toString())
                .isInstanceOfSatisfying(
                        DittoException.EncryptionException.class,
                        e -> assertThat(e.getReason()).isEqualTo(reason));
    }

    @Test
    void a_key_has_32_bytes_and_is_never_printed() {
        assertThatThrownBy(() -> DittoEncryptionKey.raw(new byte[31])).hasMessageContaining("32 bytes, not 31");
        assertThatThrownBy(() -> DittoEncryptionKey.raw(new byte[33])).hasMessageContaining("32 bytes, not 33");
        byte[] bytes = keyBytes(1);
        DittoEncryptionKey key = DittoEncryptionKey.raw(bytes);
        Arrays.fill(bytes, (byte) 0);
        assertThat(key).isEqualTo(key(1)).isNotEqualTo(key(2));
        assertThat(config(root, 1).withDatabaseId("other").toString()).endsWith("encryptionKey=[REDACTED]]");
    }

    @Test
    void each_of_the_five_errors_leaves_the_database_whole() throws IOException {
        create(1);
        assertRefused(0, new EncryptionExceptionReason.KeyRequired());
        assertRefused(2, new EncryptionExceptionReason.KeyInvalid());
        Path file = folder().resolve("ibid_encryption");
        byte[] intact = Files.readAllBytes(file);
        byte[] newer = intact.clone();
        newer[16] = 2;
        Files.write(file, newer);
        Files.write(folder().resolve("ibid_encryption.copy"), newer);
        assertRefused(1, new EncryptionExceptionReason.MetadataCorrupt());
        CRC32 crc = new CRC32();
        crc.update(newer, 0, newer.length - 4);
        Files.write(
                file,
                ByteBuffer.wrap(newer)
                        .putInt(newer.length - 4, (int) crc.getValue())
                        .array());
        assertRefused(1, new EncryptionExceptionReason.UnsupportedScheme());
        Files.delete(file);
        assertRefused(1, new EncryptionExceptionReason.MetadataCorrupt());
        Files.write(file, intact);
        assertWhole(1);

        DittoFactory.deleteStore(config(folder(), 0));
        assertThat(folder()).doesNotExist();
        create(0);
        assertRefused(1, new EncryptionExceptionReason.KeyUnexpected());
        assertWhole(0);
    }

    @Test
    void logs_and_bundles_are_sealed_also_beside_a_plain_database() throws IOException {
        DittoConfig plain = config(root.resolve("plain"), 0);
        Path exported = root.resolve("exported.log.gz");
        try (Ditto ditto = open(1);
                Ditto other = DittoFactory.create(plain)) {
            String photo = plant(ditto);
            SdkLog.LOG.debug("Rotates the log: {}", "x".repeat(1 << 20));
            ditto.store.execute("EXECUTE FUNCTION system_request_support_bundle()");
            assertThat(folder().resolve("ditto_logs")).isDirectoryContaining("glob:**.log.gz");
            assertThat(Planted.filesWith(root, SECRET, photo)).isEmpty();
            LogRouter.INSTANCE.export(exported);
        }
        assertThat(Planted.filesWith(root, SECRET)).containsExactly(exported.toString());
    }

    @Test
    void changing_the_key_of_a_folder_keeps_its_data() throws IOException {
        DittoFactory.changeEncryptionKey(config(folder(), 0), key(1));
        assertThat(folder()).doesNotExist();
        String photo = create(0);
        Files.writeString(folder().resolve("ditto_auth/logins.new"), SECRET);
        ReplicaFolder.recordDivergence(folder(), SECRET, DataCipher.NONE);
        Path foreign = Files.writeString(folder().resolve("ditto_logs/.DS_Store"), "not ours");
        byte[] deviceKey = Files.readAllBytes(folder().resolve("ditto_auth/device_key"));
        String[] secrets = {SECRET, photo, new String(deviceKey, ISO_8859_1)};
        assertThat(Planted.filesWith(root, secrets)).hasSizeGreaterThanOrEqualTo(6);
        for (int key = 1; key <= 2; key++) {
            DittoFactory.changeEncryptionKey(config(folder(), key - 1), key(key));
            DittoFactory.changeEncryptionKey(config(folder(), key - 1), key(key));
            assertThat(Planted.filesWith(root, secrets)).isEmpty();
            assertWhole(key);
        }
        assertRefused(1, new EncryptionExceptionReason.KeyInvalid());
        assertThatThrownBy(() -> DittoFactory.changeEncryptionKey(config(folder(), 1), key(3)))
                .hasMessageContaining("another key");
        try (Ditto open = open(2)) {
            assertThatThrownBy(() -> DittoFactory.changeEncryptionKey(config(folder(), 2), key(3)))
                    .hasMessageContaining("this process");
        }
        KeyChange.decrypt(options(folder(), 2));
        assertThat(folder().resolve("ibid_encryption")).doesNotExist();
        assertThat(ReplicaFolder.divergence(folder(), DataCipher.NONE)).isEqualTo(SECRET);
        assertThat(folder().resolve("ditto_auth/device_key")).hasBinaryContent(deviceKey);
        assertThat(foreign).hasContent("not ours");
        assertWhole(0);
    }

    @Test
    void the_old_key_with_an_old_key_file_does_not_open_a_rotated_folder() throws IOException {
        create(1);
        byte[] oldKeyFile = Files.readAllBytes(folder().resolve("ibid_encryption"));
        Files.createDirectory(folder().resolve("ibid_damaged-1"));
        DittoFactory.changeEncryptionKey(config(folder(), 1), key(2));
        assertWhole(2);

        for (String name : List.of("ibid_encryption", "ibid_encryption.copy")) {
            Files.write(folder().resolve(name), oldKeyFile);
        }
        assertThatThrownBy(() -> open(1).close()).isInstanceOf(DittoException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"*.table", "ditto_attachments/*", "small_peer_info.json", "ibid.log"})
    void a_changed_byte_is_detected(String glob) throws IOException {
        create(1);
        assertThat(Inspection.run(options(folder(), 1))).isEmpty();
        Path file = changeByteOf(glob);
        String report;
        try {
            report = Inspection.run(options(folder(), 1)).toString();
        } catch (IbidException refused) {
            report = refused.getMessage();
        }
        assertThat(report).contains(file.getFileName().toString());
    }

    private Path changeByteOf(String glob) throws IOException {
        try (Stream<Path> files = Files.walk(folder())) {
            Path file = files.filter(root.getFileSystem().getPathMatcher("glob:**/" + glob)::matches)
                    .findFirst()
                    .orElseThrow();
            byte[] bytes = Files.readAllBytes(file);
            bytes[40] ^= 1;
            return Files.write(file, bytes);
        }
    }

    @Test
    void a_salvage_leaks_no_plaintext() throws IOException {
        String photo = create(1);
        changeByteOf("ibid.log");
        assertThatThrownBy(() -> KeyChange.decrypt(options(folder(), 1)))
                .hasMessageContainingAll("ibid.log", "--salvage");
        assertThat(Salvage.run(options(folder(), 1)).losses())
                .singleElement()
                .asString()
                .contains("ibid.log");
        assertWhole(1);
        Files.move(folder().resolve("ibid_damaged-1"), root.resolve("kept"));
        changeByteOf("ditto_attachments/*");
        assertThat(Salvage.run(options(folder(), 1)).losses())
                .singleElement()
                .asString()
                .contains(photo);
        assertThat(Inspection.run(options(folder(), 1))).isEmpty();
        assertThat(Planted.filesWith(root, SECRET, photo)).isEmpty();
        assertThatThrownBy(() -> KeyChange.decrypt(options(folder(), 1))).hasMessageContaining("ibid_damaged-1");
    }

    @Test
    void a_kill_during_a_large_transaction_and_sort_leaves_nothing_readable() throws Exception {
        kill(Sorter.class, 50);
        assertThat(folder().resolve("ditto_replication")).isDirectoryContaining("glob:**.table");
        assertThat(Planted.filesWith(root, SECRET)).isEmpty();
        assertWhole(1);
    }

    @Test
    void a_kill_during_a_change_of_key_loses_nothing() throws Exception {
        String photo = create(0);
        Random random = new Random(1);
        for (int round = 0; round < (Boolean.getBoolean("ibid.long") ? 40 : 2); round++) {
            kill(KeyChanger.class, random.nextInt(1000));
            DittoFactory.changeEncryptionKey(config(folder(), 2), key(1));
            assertThat(Planted.filesWith(root, SECRET, photo)).isEmpty();
            assertWhole(1);
        }
    }

    private void kill(Class<?> main, int afterMs) throws IOException, InterruptedException {
        Path temporary = Files.createDirectories(root.resolve("tmp"));
        Process child = Command.java(main, "-XX:TieredStopAtLevel=1", "-Xmx64m", "-Djava.io.tmpdir=" + temporary)
                .arguments(folder())
                .errorsTo(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            assertThat(child.inputReader(UTF_8).lines().anyMatch("ready"::equals))
                    .isTrue();
            assertThat(child.waitFor(afterMs, TimeUnit.MILLISECONDS))
                    .as("ended by itself")
                    .isFalse();
        } finally {
            child.destroyForcibly().waitFor();
        }
    }

    /** Writes more than memory holds in one transaction, and sorts it until it is killed. */
    static final class Sorter {
        private Sorter() {}

        public static void main(String[] arguments) {
            Ditto ditto = DittoFactory.create(config(Path.of(arguments[0]), 1));
            plant(ditto);
            ditto.getStore()
                    .transaction(transaction -> {
                        for (int i = 0; i < 1_000; i++) {
                            transaction
                                    .execute(
                                            "INSERT INTO large DOCUMENTS (:d)",
                                            Map.of("d", Map.of("_id", SECRET + i, "n", -i, "body", SECRET.repeat(700))))
                                    .toCompletableFuture()
                                    .join();
                        }
                        while (true) {
                            System.out.println("ready");
                            transaction
                                    .execute("SELECT * FROM large ORDER BY n LIMIT 10 OFFSET 900")
                                    .toCompletableFuture()
                                    .join();
                        }
                    })
                    .toCompletableFuture()
                    .join();
        }
    }

    /** Encrypts, rotates twice and decrypts until it is killed. */
    static final class KeyChanger {
        private KeyChanger() {}

        public static void main(String[] arguments) {
            Path folder = Path.of(arguments[0]);
            System.out.println("ready");
            while (true) {
                DittoFactory.changeEncryptionKey(config(folder, 0), key(1));
                DittoFactory.changeEncryptionKey(config(folder, 1), key(2));
                KeyChange.encrypt(options(folder, 2), new EncryptionKey(JcaProvider.INSTANCE, keyBytes(1)));
                KeyChange.decrypt(options(folder, 1));
            }
        }
    }
}
