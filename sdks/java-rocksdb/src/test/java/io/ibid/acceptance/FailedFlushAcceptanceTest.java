package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResult;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.StoreKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** RocksDB does not recover from a flush that has failed for another cause than a full disk. */
@Tag("slow")
class FailedFlushAcceptanceTest {
    @TempDir
    private Path folder;

    @Test
    void the_error_says_to_reopen_the_database_which_then_has_every_acknowledged_write() throws IOException {
        DatabaseDirectory.lock(StoreKind.ROCKSDB.chosenIn(DatabaseOptions.peer(folder, "shop")))
                .close();
        int acknowledged;
        try (Ditto ditto = open()) {
            List<Path> obstacles = blockSstFiles();
            acknowledged = insertUntilRejected(ditto);
            for (Path obstacle : obstacles) {
                Files.deleteIfExists(obstacle);
            }
            assertThatThrownBy(() -> insert(ditto))
                    .hasMessageContaining(".sst")
                    .hasMessageEndingWith("open it again to write");
        }
        try (Ditto ditto = open()) {
            insert(ditto);
            try (DittoQueryResult orders = ditto.store.execute("SELECT _id FROM orders")) {
                assertThat(orders.getItems()).hasSize(acknowledged + 1);
            }
        }
    }

    private Ditto open() {
        return DittoFactory.create(
                new DittoConfig.Builder("shop").persistenceDirectory(folder).build());
    }

    /** Puts a directory in the place of each of the next SST files. */
    private List<Path> blockSstFiles() throws IOException {
        List<Path> obstacles = new ArrayList<>();
        for (int number = 0; number < 100; number++) {
            Path file = folder.resolve("ditto_store").resolve("%06d.sst".formatted(number));
            if (!Files.exists(file)) {
                obstacles.add(Files.createDirectory(file));
            }
        }
        return obstacles;
    }

    private static int insertUntilRejected(Ditto ditto) {
        for (int acknowledged = 0; acknowledged < 1_000; acknowledged++) {
            try {
                insert(ditto);
            } catch (DittoException rejected) {
                return acknowledged;
            }
        }
        throw new AssertionError("no flush has failed");
    }

    private static void insert(Ditto ditto) {
        ditto.store
                .execute("INSERT INTO orders DOCUMENTS ({'text': :text})", Map.of("text", "x".repeat(100_000)))
                .close();
    }
}
