package io.ibid.peer.runtime.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.encryption.JcaProvider;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.encryption.EncryptionKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests damage to the marker and to the wrapped data key. */
@Tag("slow")
class SmallFilesTest {
    @TempDir
    private Path root;

    private Path folder() {
        return root.resolve("shop");
    }

    private Path marker() {
        return folder().resolve("ibid_format");
    }

    private static EncryptionKey key(int number) {
        byte[] bytes = new byte[EncryptionKey.BYTES];
        bytes[0] = (byte) number;
        return new EncryptionKey(JcaProvider.INSTANCE, bytes);
    }

    private DatabaseOptions encrypted(int key) {
        return FolderKind.SORTED_FILES.options(folder()).encryptedWith(key(key));
    }

    private static void create(DatabaseOptions options) {
        try (OpenDatabase database = OpenDatabase.open(options)) {
            Folders.fill(database, "orders", 3, 10);
        }
    }

    private static void assertWhole(DatabaseOptions options) {
        try (OpenDatabase database = OpenDatabase.open(options)) {
            assertThat(Folders.run(database, "SELECT _id FROM orders")).hasSize(3);
        }
    }

    private static void assertRefused(DatabaseOptions options, ErrorCode code) {
        assertThatThrownBy(() -> OpenDatabase.open(options))
                .isInstanceOfSatisfying(
                        IbidException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    @ParameterizedTest
    @ValueSource(strings = {MarkerText.ROCKSDB, MarkerText.SORTED_FILES, MarkerText.ENCRYPTED, MarkerText.UPDATING})
    void no_flipped_bit_and_no_truncation_makes_a_marker_say_something_else(String format) {
        byte[] intact = MarkerText.encode(format, "shop");
        for (int bit = 0; bit < intact.length * Byte.SIZE; bit++) {
            byte[] flipped = intact.clone();
            flipped[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            assertThat(MarkerText.parse(flipped).isDamaged()).as("bit " + bit).isTrue();
        }
        for (int length = 0; length < intact.length; length++) {
            MarkerText cut = MarkerText.parse(Arrays.copyOf(intact, length));
            assertThat(cut.isDamaged()
                            || (cut.hasFormat(format) && cut.databaseId().equals("shop")))
                    .as("length " + length)
                    .isTrue();
        }
    }

    @ParameterizedTest
    @EnumSource(FolderKind.class)
    void a_lost_marker_is_rebuilt_but_not_for_another_database(FolderKind kind) throws IOException {
        DatabaseOptions options = kind.options(folder());
        create(options);
        byte[] intact = Files.readAllBytes(marker());
        Files.delete(marker());
        assertThatThrownBy(() -> OpenDatabase.open(options.sibling("other").in(folder())))
                .hasMessageContaining("holds the database \"shop\", not \"other\"");
        assertWhole(options);
        assertThat(marker()).hasBinaryContent(intact);
    }

    @ParameterizedTest
    @EnumSource(FolderKind.class)
    void the_remedy_for_a_missing_store_works(FolderKind kind) {
        DatabaseOptions options = kind.options(folder());
        create(options);
        FileTree.delete(folder().resolve(DatabaseDirectory.STORE));
        assertThatThrownBy(() -> OpenDatabase.open(options))
                .hasMessageEndingWith("ibid check --salvage --data " + folder());
        assertThat(Salvage.run(options).losses()).isNotEmpty();
        create(options);
        assertWhole(options);
    }

    @Test
    void a_wrong_key_rebuilds_no_marker() throws IOException {
        create(encrypted(1));
        Files.write(marker(), new byte[0]);
        assertRefused(encrypted(2), ErrorCode.ENCRYPTION_KEY_INVALID);
        assertRefused(FolderKind.SORTED_FILES.options(folder()), ErrorCode.ENCRYPTION_KEY_REQUIRED);
        assertThat(marker()).isEmptyFile();
        assertThat(KeyChange.encrypt(encrypted(2), key(1))).isEqualTo(KeyChange.Outcome.UNCHANGED);
        assertWhole(encrypted(1));
    }

    @Test
    void a_marker_from_before_the_encryption_is_rebuilt() throws IOException {
        create(FolderKind.ROCKSDB.options(folder()));
        byte[] before = Files.readAllBytes(marker());
        KeyChange.encrypt(FolderKind.ROCKSDB.options(folder()), key(1));
        Files.write(marker(), before);
        assertWhole(encrypted(1));
    }

    @Test
    void a_newer_format_is_not_taken_for_damage() throws IOException {
        DatabaseOptions options = FolderKind.SORTED_FILES.options(folder());
        create(options);
        for (byte[] newer : List.of(
                "ibid directory 3\nshop\n".getBytes(StandardCharsets.US_ASCII),
                "ibid directory 99\nshop\nmore\n".getBytes(StandardCharsets.US_ASCII),
                MarkerText.encode("ibid directory 6, sorted-files", "shop"))) {
            Files.write(marker(), newer);
            assertRefused(options, ErrorCode.STORE_FORMAT);
            assertThat(marker()).hasBinaryContent(newer);
        }
        DatabaseDeletion.delete(folder(), "shop");
        assertThat(folder()).doesNotExist();
    }

    @ParameterizedTest
    @EnumSource(FolderKind.class)
    void a_database_without_a_marker_is_deleted(FolderKind kind) throws IOException {
        create(kind.options(folder()));
        Files.delete(marker());
        if (kind != FolderKind.ENCRYPTED) {
            assertThatThrownBy(() -> DatabaseDeletion.delete(folder(), "other")).hasMessageContaining("not \"other\"");
        }
        DatabaseDeletion.delete(folder(), "shop");
        assertThat(folder()).doesNotExist();
    }

    @Test
    void the_store_of_another_product_is_neither_opened_nor_deleted() throws IOException {
        Path file = Files.writeString(
                Files.createDirectories(folder().resolve("ditto_store")).resolve("db.sql"), "theirs");
        assertRefused(FolderKind.SORTED_FILES.options(folder()), ErrorCode.STORE_FORMAT);
        assertThatThrownBy(() -> DatabaseDeletion.delete(folder(), "shop"))
                .hasMessageContaining("not an Ibid database");
        assertThatThrownBy(() -> OpenDatabase.open(FolderKind.SORTED_FILES.options(folder())))
                .hasMessageContaining("the store of another SDK, such as Ditto's")
                .hasMessageEndingWith("; use another persistenceDirectory, and let sync bring the documents");
        assertThat(file).hasContent("theirs");
        assertThat(marker()).doesNotExist();
    }

    @Test
    void the_next_opening_completes_a_deletion_that_has_only_renamed_the_marker() throws IOException {
        DatabaseOptions options = FolderKind.SORTED_FILES.options(folder());
        create(options);
        FormatMarker.markDeleting(folder());
        try (OpenDatabase database = OpenDatabase.open(options)) {
            assertThat(Folders.run(database, "SELECT _id FROM orders")).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ibid_encryption", "ibid_encryption.copy"})
    void each_copy_of_the_data_key_is_restored_from_the_other(String name) throws IOException {
        create(encrypted(1));
        Path file = folder().resolve(name);
        byte[] beforeRotation = Files.readAllBytes(file);
        KeyChange.encrypt(encrypted(1), key(2));
        byte[] beforeReencryption = Files.readAllBytes(file);
        Files.delete(file);
        assertRefused(encrypted(1), ErrorCode.ENCRYPTION_KEY_INVALID);
        assertWhole(encrypted(2));
        assertThat(file).hasBinaryContent(beforeReencryption);

        KeyChange.decrypt(encrypted(2));
        KeyChange.encrypt(encrypted(2).encryptedWith(null), key(2));
        byte[] intact = Files.readAllBytes(file);
        byte[] flipped = intact.clone();
        flipped[40] ^= 1;
        for (byte[] damaged : List.of(flipped, beforeRotation, beforeReencryption)) {
            Files.write(file, damaged);
            assertRefused(encrypted(1), ErrorCode.ENCRYPTION_KEY_INVALID);
            assertWhole(encrypted(2));
            assertThat(file).hasBinaryContent(intact);
        }
    }

    @Test
    void the_data_key_of_another_folder_is_not_taken_for_damage() throws IOException {
        create(encrypted(1));
        create(encrypted(1).in(root.resolve("other")));
        byte[] own = Files.readAllBytes(folder().resolve("ibid_encryption"));
        Files.delete(folder().resolve("ibid_encryption.copy"));
        Files.write(folder().resolve("ibid_encryption"), Files.readAllBytes(root.resolve("other/ibid_encryption")));
        assertRefused(encrypted(1), ErrorCode.ENCRYPTION_METADATA_CORRUPT);
        Files.write(folder().resolve("ibid_encryption"), own);
        assertWhole(encrypted(1));
    }
}
