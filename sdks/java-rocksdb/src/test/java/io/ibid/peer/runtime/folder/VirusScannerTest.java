package io.ibid.peer.runtime.folder;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.peer.disk.HeldFiles;
import io.ibid.peer.encryption.JcaProvider;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.encryption.EncryptionKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Another program holds files of a database, so that they cannot be renamed or deleted. */
@Tag("slow")
class VirusScannerTest {
    private final Set<String> refusals = ConcurrentHashMap.newKeySet();

    @TempDir
    private Path root;

    @AfterEach
    void release() {
        HeldFiles.simulate(null);
    }

    private static void writeAndExpect(DatabaseOptions options, int documents) {
        try (OpenDatabase database = OpenDatabase.open(options)) {
            Folders.run(database, "INSERT INTO cars DOCUMENTS ({'color': 'blue'})");
            assertThat(Folders.run(database, "SELECT * FROM cars")).hasSize(documents);
        }
    }

    private static EncryptionKey key(int filling) {
        byte[] bytes = new byte[32];
        Arrays.fill(bytes, (byte) filling);
        return new EncryptionKey(JcaProvider.INSTANCE, bytes);
    }

    @Test
    void files_that_are_held_for_a_moment_fail_nothing() {
        HeldFiles.simulate((operation, path) -> path.startsWith(root)
                && !path.endsWith("t")
                && Files.exists(path)
                && refusals.add(operation + " " + path));
        Path folder = root.resolve("t");
        DatabaseOptions plain = StoreKind.ROCKSDB.chosenIn(DatabaseOptions.peer(folder, "t"));
        writeAndExpect(plain, 1);
        Conversion.run(plain, StoreKind.SORTED_FILES);
        DatabaseOptions options = DatabaseOptions.peer(folder, "t");
        KeyChange.encrypt(options, key(1));
        KeyChange.encrypt(options.encryptedWith(key(1)), key(2));
        writeAndExpect(options.encryptedWith(key(2)), 2);
        DatabaseDeletion.delete(folder, "t");
        assertThat(folder).doesNotExist();
        assertThat(refusals).contains("replace " + folder.resolve("ibid_format"));
    }

    @ParameterizedTest
    @EnumSource(StoreKind.class)
    void obsolete_files_that_stay_held_fail_no_write(StoreKind kind) {
        DatabaseOptions options = kind.chosenIn(DatabaseOptions.peer(root.resolve("t"), "t"));
        HeldFiles.simulate((operation, path) -> {
            String prefix = path.getFileName().toString().replaceFirst("-.*", "");
            refusals.add(prefix);
            return path.startsWith(root) && (prefix.equals("place") || prefix.equals("journal"));
        });
        writeAndExpect(options, 1);
        writeAndExpect(options, 2);
        assertThat(refusals).contains("place", "journal");
        release();
        writeAndExpect(options, 3);
        assertThat(Inspection.run(options)).isEmpty();
    }
}
