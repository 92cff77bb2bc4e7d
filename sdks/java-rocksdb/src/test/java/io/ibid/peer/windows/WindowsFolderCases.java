package io.ibid.peer.windows;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoEncryptionKey;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.BulkWrite;
import io.ibid.core.storage.Snapshot;
import io.ibid.peer.engine.Profile;
import io.ibid.peer.rocksdb.RocksStorage;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.StoreKind;
import io.ibid.testkit.Wait;
import java.io.Closeable;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The SDK under Windows' rules for names and open files. {@link StoresOnWindowsTest} runs these tests. */
class WindowsFolderCases {
    private final Random random = new Random(1);

    @TempDir
    private Path root;

    /** The name of an ingested file stays taken for as long as RocksDB has that file open under its other link. */
    @Test
    void a_bulk_write_follows_one_whose_table_is_open() {
        try (RocksStorage storage = new RocksStorage(root, Profile.SERVER)) {
            for (byte number = 1; number <= 3; number++) {
                Batch batch = new Batch();
                batch.put(new byte[] {number}, new byte[] {number});
                try (BulkWrite bulk = storage.startBulkWrite(Long.MAX_VALUE)) {
                    bulk.add(batch);
                    bulk.commit();
                }
                try (Snapshot snapshot = storage.snapshot()) {
                    assertThat(snapshot.get(new byte[] {1})).containsExactly(1);
                    assertThat(snapshot.get(new byte[] {number})).containsExactly(number);
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void tables_are_replaced_under_an_observer(StoreKind store) {
        DittoConfig config = create(store);
        try (Ditto ditto = DittoFactory.create(config)) {
            AtomicInteger observed = new AtomicInteger();
            ditto.store.registerObserver(
                    "SELECT n FROM cars WHERE n = 0",
                    result -> observed.set(result.getItems().size()));
            for (int i = 0; i < 24; i++) {
                insert(ditto, 250);
            }
            ditto.store.execute("CREATE INDEX by_n ON cars (n)");
            ditto.store.execute("EVICT FROM cars WHERE n >= 25");
            Wait.until(() -> observed.get() == 24);
        }
        assertThat(count(config)).isEqualTo(600);
        DittoFactory.deleteStore(config);
        assertThat(root).isEmptyDirectory();
    }

    @ParameterizedTest
    @EnumSource
    void the_lock_holds_against_another_letter_case(StoreKind store) {
        DittoConfig config = create(store);
        try (Ditto ditto = DittoFactory.create(config)) {
            assertThatThrownBy(() -> DittoFactory.create(config.withPersistenceDirectory(root + "\\TILL КАССА 店")))
                    .isInstanceOfSatisfying(
                            DittoException.class,
                            failure -> assertThat(failure.getCode()).isEqualTo("store/persistence-directory-locked"));
            insert(ditto, 1);
        }
    }

    @ParameterizedTest
    @EnumSource
    void a_reader_of_an_obsolete_file_fails_no_write(StoreKind store) throws IOException {
        DittoConfig config = create(store);
        Path place = files().stream()
                .filter(file -> file.toString().contains("\\place-"))
                .findFirst()
                .orElseThrow();
        try (Closeable reader = new FileInputStream(place.toFile());
                Ditto ditto = DittoFactory.create(config)) {
            insert(ditto, 1);
            insert(ditto, 1);
        }
        assertThat(count(config)).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource
    void a_brief_reader_of_any_file_fails_no_opening(StoreKind store) throws Exception {
        DittoConfig config = create(store);
        for (int i = 0; i < 3; i++) {
            whileAllFilesAreScanned(() -> {
                try (Ditto ditto = DittoFactory.create(config)) {
                    insert(ditto, 1);
                }
            });
        }
        assertThat(count(config)).isEqualTo(3);
    }

    @Test
    void a_brief_reader_fails_neither_an_encryption_nor_a_rotation_nor_a_deletion() throws Exception {
        DittoConfig config = create(StoreKind.ROCKSDB);
        DittoEncryptionKey first = DittoEncryptionKey.raw(bytes(32));
        DittoEncryptionKey second = DittoEncryptionKey.raw(bytes(32));
        try (Ditto ditto = DittoFactory.create(config)) {
            insert(ditto, 1);
        }
        whileAllFilesAreScanned(() -> DittoFactory.changeEncryptionKey(config, first));
        whileAllFilesAreScanned(() -> DittoFactory.changeEncryptionKey(config.withEncryptionKey(first), second));
        assertThat(count(config.withEncryptionKey(second))).isEqualTo(1);
        whileAllFilesAreScanned(() -> DittoFactory.deleteStore(config));
        assertThat(root).isEmptyDirectory();
    }

    /** Holds every file open for the first moment of the action, as a virus scanner may. */
    private void whileAllFilesAreScanned(Runnable action) throws Exception {
        List<Closeable> readers = new ArrayList<>();
        for (Path file : files()) {
            readers.add(new FileInputStream(file.toFile()));
        }
        FutureTask<Integer> release = new FutureTask<>(() -> {
            for (Closeable reader : readers) {
                reader.close();
            }
            return readers.size();
        });
        CompletableFuture.delayedExecutor(700, MILLISECONDS).execute(release);
        try {
            action.run();
        } finally {
            assertThat(release.get()).isPositive();
        }
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> paths = Files.walk(root)) {
            return paths.filter(Files::isRegularFile).toList();
        }
    }

    private DittoConfig create(StoreKind store) {
        Path folder = root.resolve("till касса 店");
        OpenDatabase.openDevice(store.chosenIn(DatabaseOptions.peer(folder, "shop")))
                .close();
        return new DittoConfig.Builder("shop").persistenceDirectory(folder).build();
    }

    private void insert(Ditto ditto, int count) {
        List<?> cars = IntStream.range(0, count)
                .mapToObj(n -> Map.of("n", n, "data", bytes(3000)))
                .toList();
        ditto.store.execute("INSERT INTO cars DOCUMENTS (:cars)", Map.of("cars", cars));
    }

    private static int count(DittoConfig config) {
        try (Ditto ditto = DittoFactory.create(config)) {
            return ditto.store.execute("SELECT * FROM cars").getItems().size();
        }
    }

    private byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }
}
