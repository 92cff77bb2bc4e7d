package io.ibid.cluster.objects.store;

import static io.ibid.cluster.ClusterKey.SEAL_OVERHEAD;
import static io.ibid.cluster.objects.store.ObjectThreshold.FOLDER_LIST_NAMES;
import static io.ibid.cluster.objects.store.ObjectThreshold.OBJECT_PART_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.objects.store.SealedFiles.Listed;
import io.ibid.core.threshold.Tuning;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

public class FileListingTest {
    private final MemoryStore memory = new MemoryStore();
    private SealedFiles files = new SealedFiles(memory, ClusterKey.random());

    private void write(String name, int length, boolean hasTrailer) {
        try (Tuning.Scope scope =
                Tuning.production().with(OBJECT_PART_BYTES, 100).install()) {
            SealedFiles.Output out = files.create(name);
            out.write(new byte[length], 0, length);
            if (hasTrailer) {
                out.finishWithTrailer();
            } else {
                out.finish();
            }
        }
    }

    private List<Listed> list(String after) {
        List<Listed> listed = new ArrayList<>();
        files.forEachListed("d/", after, listed::add);
        return listed;
    }

    @Test
    public void filesWhoseObjectsInterleaveAreListedAfterAnyString(@TempDir Path folder) {
        List<String> names = List.of("d/a", "d/a-1", "d/a/b", "d/a/f", "d/a0", "d/b");
        for (ObjectStore store : List.of(memory, new FolderStore(folder))) {
            files = new SealedFiles(store, ClusterKey.random());
            names.forEach(name -> write(name, 150, false));
            store.put("d/unfinished/0", new byte[133]);
            store.put("d/a/1.0123.partial", new byte[1]);
            try (Tuning.Scope scope =
                    Tuning.production().with(FOLDER_LIST_NAMES, 2).install()) {
                for (String after : List.of("", "c", "d/", "d/a", "d/a/", "d/a/0", "d/a/c", "d/a/end", "d/a0", "e")) {
                    assertThat(list(after))
                            .as("after %s in %s", after, store.location())
                            .allMatch(file ->
                                    file.parts() == 2 && file.bytes() == 150 + 2 * SEAL_OVERHEAD && !file.isTruncated())
                            .extracting(Listed::name)
                            .containsExactlyInAnyOrderElementsOf(names.stream()
                                    .filter(name -> (name + "/end").compareTo(after) > 0)
                                    .toList());
                }
            }
        }
    }

    @Test
    void aFolderSkipsEarlierSubfoldersAndGivesARewrittenObjectANewVersion(@TempDir Path folder) {
        FolderStore store = new FolderStore(folder);
        files = new SealedFiles(store, ClusterKey.random());
        write("d/a", 1, false);
        write("d/b", 1, false);
        assertThat(store.list("d/", "d/b", "").unlisted()).containsExactly("d/b/");

        List<Listed> before = list("d/b");
        assertThat(list("d/b")).isEqualTo(before);
        write("d/b", 1, false);
        assertThat(list("d/b")).hasSize(1).isNotEqualTo(before);
    }

    @Test
    void anIntactFileIsNotTruncatedAndTakesOneRequestForEachPart() throws IOException {
        for (int length : new int[] {0, 1, 100, 101, 200, 201, 1_250}) {
            for (boolean hasTrailer : new boolean[] {false, true}) {
                files.deleteIf("d/", any -> true);
                write("d/a", length, hasTrailer);
                Listed file = list("").getFirst();
                assertThat(files.isWhole(file)).isTrue();
                memory.reads.set(0);

                assertThat(files.open(file).readAllBytes()).hasSize(length);
                assertThat(memory.reads).hasValue(file.parts());
            }
        }
    }

    /** A size of -1 deletes the object. */
    @ParameterizedTest
    @CsvSource({
        "50, end, 0, true",
        "50, end, 32, true",
        "50, end, 33, false",
        "150, 1, -1, true",
        "350, 0, -1, true",
        "350, 1, -1, true",
        "350, 3, -1, false",
        "350, 0, 132, true",
        "350, 2, 134, true",
        "350, 3, 33, true",
        "350, 3, 34, false",
        "350, end, 32, true",
        "350, end, 34, true"
    })
    void damageThatTheListingMissesFailsTheRead(int length, String part, int size, boolean isProven) {
        write("d/a", length, true);
        String key = "d/a/" + part;
        if (size < 0) {
            memory.delete(key);
        } else {
            memory.put(key, Arrays.copyOf(memory.get(key), size));
        }

        Listed file = list("").getFirst();
        assertThat(file.isTruncated()).isEqualTo(isProven);
        assertThatThrownBy(() -> files.open(file).readAllBytes()).hasMessageContaining("damaged or missing");
    }

    @Test
    void aSmallFileIsFoundAndReadWithOneRequest() {
        write("d/a", 50, false);
        assertThat(files.readSmall("d/a")).hasSize(50);
        assertThat(files.readSmall("d/b")).isNull();
        assertThat(files.exists("d/a")).isTrue();
        assertThat(files.exists("d/b")).isFalse();
        assertThat(memory.reads).hasValue(4);

        memory.put("d/a/end", new byte[0]);
        assertThatThrownBy(() -> files.readSmall("d/a")).hasMessageContaining("part 0 of d/a");
    }
}
