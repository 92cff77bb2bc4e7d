package io.ibid.cluster.objects;

import static io.ibid.cluster.objects.store.ObjectThreshold.OBJECT_PART_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.objects.store.FolderStore;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.StoreCheckpoint;
import io.ibid.core.threshold.Tuning;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterCheckpointsTest {
    private final Tuning.Scope scope =
            Tuning.production().with(OBJECT_PART_BYTES, 4_000).install();
    private final Storage source = new MemoryStorage();

    @TempDir
    Path folder;

    private SharedStore store;
    private ClusterCheckpoints checkpoints;

    @BeforeEach
    void open() {
        store = SharedStore.connect(new FolderStore(folder), ClusterKey.random(), new MemoryAgreement(), false);
        checkpoints = new ClusterCheckpoints(store, "topic");
        Random random = new Random(1);
        Batch batch = new Batch();
        for (int i = 0; i < 150; i++) {
            byte[] value = new byte[i];
            random.nextBytes(value);
            batch.put(new byte[] {(byte) i, (byte) (i * 7)}, value);
        }
        source.write(batch);
    }

    @AfterEach
    void restore() {
        scope.close();
    }

    private CheckpointName write(long offset) {
        CheckpointName name = CheckpointName.create(offset);
        try (Snapshot snapshot = source.snapshot()) {
            checkpoints.write(name, snapshot);
        }
        return name;
    }

    private Path folderOf(CheckpointName name) {
        return folder.resolve(store.prefix("topic") + "checkpoints/" + name);
    }

    private static List<String> entries(Storage storage) {
        List<String> entries = new ArrayList<>();
        try (Snapshot snapshot = storage.snapshot()) {
            StoreCheckpoint.forEachRawEntry(
                    snapshot,
                    (key, value) -> entries.add(
                            HexFormat.of().formatHex(key) + "=" + HexFormat.of().formatHex(value)));
        }
        return entries;
    }

    @Test
    void aLoadedCheckpointHasExactlyTheEntriesOfItsSource() {
        Storage loaded = new MemoryStorage();

        checkpoints.readInto(write(5), loaded);

        assertThat(entries(loaded)).hasSize(150).isEqualTo(entries(source));
    }

    @Test
    void theLogIsNeededFromTheSecondNewestCheckpointOn() {
        assertThat(checkpoints.prune()).isEmpty();
        write(9);
        assertThat(checkpoints.prune()).isEmpty();
        CheckpointName second = write(10);
        assertThat(checkpoints.prune()).hasValue(9);
        CheckpointName third = write(200);

        assertThat(checkpoints.prune()).hasValue(10);
        assertThat(checkpoints.list()).containsExactly(third, second);
    }

    @Test
    void aDamagedCheckpointIsRefusedAndCountsForNothing() throws IOException {
        CheckpointName first = write(1);
        CheckpointName damaged = write(2);
        Files.write(folderOf(damaged).resolve("1"), new byte[100]);

        assertThatThrownBy(() -> checkpoints.readInto(damaged, new MemoryStorage()))
                .isInstanceOfSatisfying(
                        IbidException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STORE_CORRUPT));
        assertThat(checkpoints.prune()).isEmpty();
        CheckpointName third = write(3);
        assertThat(checkpoints.prune()).hasValue(1);
        assertThat(checkpoints.list()).containsExactly(third, first);
    }

    @Test
    void anUnfinishedCheckpointStaysUntilANewerOneIsIntact() throws IOException {
        CheckpointName first = write(1);
        CheckpointName unfinished = write(2);
        Files.delete(folderOf(unfinished).resolve("end"));

        assertThat(checkpoints.list()).containsExactly(first);
        assertThat(checkpoints.prune()).isEmpty();
        assertThat(folderOf(unfinished)).exists();
        write(3);
        assertThat(checkpoints.prune()).hasValue(1);
        assertThat(folderOf(unfinished)).doesNotExist();
    }

    @Test
    void aFileOfAnotherProgramIsLeftAlone() throws IOException {
        Path foreign = Files.createFile(folderOf(write(1)).resolveSibling(".DS_Store"));
        write(2);

        assertThat(checkpoints.prune()).hasValue(1);
        assertThat(foreign).exists();
    }

    @Test
    void aCheckpointOfANewerVersionIsNeitherLoadedNorDeleted() {
        write(1);
        CheckpointName newer = CheckpointName.create(2);
        var file = store.files().create(store.prefix("topic") + "checkpoints/" + newer);
        file.write(2);
        file.finish();
        write(3);

        assertThatThrownBy(() -> checkpoints.readInto(newer, new MemoryStorage()))
                .hasMessageContaining("upgrade this server");
        assertThatThrownBy(checkpoints::prune).hasMessageContaining("format 2");
        assertThat(checkpoints.list()).hasSize(3);
    }
}
