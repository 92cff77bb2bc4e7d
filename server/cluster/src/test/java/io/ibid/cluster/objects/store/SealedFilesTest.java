package io.ibid.cluster.objects.store;

import static io.ibid.cluster.objects.store.ObjectThreshold.OBJECT_PART_BYTES;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.cluster.ClusterKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.threshold.Tuning;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SealedFilesTest {
    private final Tuning.Scope scope =
            Tuning.production().with(OBJECT_PART_BYTES, 100).install();

    @TempDir
    Path folder;

    private FolderStore store;
    private SealedFiles files;

    @BeforeEach
    void open() {
        store = new FolderStore(folder);
        files = new SealedFiles(store, ClusterKey.random());
    }

    @AfterEach
    void restore() {
        scope.close();
    }

    private byte[] write(String name, int length) {
        byte[] content = new byte[length];
        new Random(name.hashCode()).nextBytes(content);
        SealedFiles.Output out = files.create(name);
        out.write(content, 0, length);
        assertThat(out.finish()).isEqualTo(length);
        return content;
    }

    private void assertDamaged(String name) {
        assertThatThrownBy(() -> files.open(name).readAllBytes())
                .hasMessageContaining(name)
                .isInstanceOfSatisfying(
                        IbidException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STORE_CORRUPT));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 99, 100, 101, 200, 350})
    void aFileReadsBackWhateverItsNumberOfParts(int length) throws IOException {
        byte[] content = write("d/a", length);

        assertThat(files.open("d/a").readAllBytes()).isEqualTo(content);
        assertThat(files.list("d/")).containsExactly("d/a");
        assertThat(folder.resolve("d/a").toFile().list()).hasSize(Math.max(1, Math.ceilDiv(length, 100)));
    }

    @Test
    void theStoreHoldsNoPlaintextAndAnotherKeyReadsNothing() throws IOException {
        byte[] content = write("d/a", 50);

        assertThat(Files.readString(folder.resolve("d/a/end"), ISO_8859_1))
                .doesNotContain(new String(content, 0, 8, ISO_8859_1));
        files = new SealedFiles(store, ClusterKey.random());
        assertDamaged("d/a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "2", "end"})
    void aPartThatIsMissingChangedOrFromElsewhereIsDetected(String part) {
        write("d/a", 350);
        write("d/b", 350);
        String key = "d/a/" + part;
        byte[] sealed = store.get(key);

        sealed[sealed.length / 2] ^= 1;
        store.put(key, sealed);
        assertDamaged("d/a");
        store.put(key, store.get("d/b/" + part));
        assertDamaged("d/a");
        store.put(key, store.get("d/a/1"));
        assertDamaged("d/a");
        store.delete(key);
        assertDamaged("d/a");
    }

    @Test
    void anUnfinishedFileIsNotListedAndIsDeletedWithItsFolders() throws IOException {
        files.create("d/torn").write(new byte[250], 0, 250);
        Files.createFile(folder.resolve("d/torn/2.0123.partial"));
        write("d/whole", 10);
        assertThat(files.list("d/")).containsExactly("d/whole");

        files.deleteIf("d/", name -> name.equals("d/torn"));
        assertThat(folder.resolve("d").toFile().list()).containsExactly("whole");
        files.deleteIf("d/", name -> true);
        assertThat(folder).isEmptyDirectory();
        assertThat(files.list("d/")).isEmpty();
    }

    @Test
    void aFolderThatCannotBeWrittenIsNamed() throws IOException {
        Path file = Files.createFile(folder.resolve("file"));

        assertThatThrownBy(() -> new FolderStore(file).put("a/b", new byte[1]))
                .hasMessageContaining("cannot write a/b in the object store " + file);
    }
}
