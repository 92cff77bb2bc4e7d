package io.ibid.peer.runtime.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ibid.core.database.DamageWatch;
import io.ibid.core.salvage.SalvagingStorage;
import io.ibid.core.salvage.StoreFiles;
import io.ibid.core.threshold.DiskThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.testkit.LogLines;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** A device repairs its own store, delivers the intact documents, lists the lost ones, and ends equal to its server. */
@Tag("slow")
@ParameterizedClass
@MethodSource("kinds")
class SelfSalvageTest {
    private static final String LOST_WORK =
            "SELECT document_id AS _id FROM system:losses WHERE was_undelivered AND collection = 'orders' ORDER BY document_id";

    /** A block of RocksDB has 8 KiB. */
    private static final int BLOCK_ORDERS_MAX = 20;

    private static final int SPOILT_PLACES = 8;

    @Parameter
    private FolderKind kind;

    @TempDir
    private Path temporary;

    private Till till;

    static List<FolderKind> kinds() {
        return Boolean.getBoolean("ibid.long")
                ? List.of(FolderKind.values())
                : List.of(FolderKind.ROCKSDB, FolderKind.ENCRYPTED);
    }

    @BeforeEach
    void open() {
        till = new Till(kind, temporary.resolve("till"));
        till.open();
    }

    @AfterEach
    void close() {
        till.close();
    }

    /** Turns off the verification at opening, as for a large store, whose damage is found only while it runs. */
    private static Tuning.Scope withoutVerification() {
        return Tuning.production().with(DiskThreshold.VERIFIED_STORE_BYTES, 0).install();
    }

    /**
     * Asserts that each of the first orders is on the server or listed as lost, and that later ones arrive too. Returns
     * how many are listed.
     */
    private int assertDeliveredOrListed(int orders) {
        return assertDeliveredOrListed(orders, stored -> {});
    }

    /** @param beforeClosing gets the number of the device's orders */
    private int assertDeliveredOrListed(int orders, IntConsumer beforeClosing) {
        till.connect();
        till.awaitEqual();
        List<String> ids = new ArrayList<>(Folders.run(till.server, "SELECT _id FROM orders"));
        List<String> lost = till.run(LOST_WORK);
        assertThat(ids)
                .doesNotContainAnyElementsOf(lost.isEmpty() ? List.of("") : lost)
                .hasSize(orders - lost.size());
        till.order(orders, orders + 1);
        till.awaitEqual();
        assertThat(till.run("SELECT COUNT(*) AS n FROM orders")).containsExactly("{\"n\":" + (ids.size() + 1) + "}");
        beforeClosing.accept(ids.size() + 1);
        till.device.close();
        assertThat(Inspection.run(kind.options(till.folder))).isEmpty();
        return lost.size();
    }

    private void spoilMiddleOfLargestTable(int bytes) throws IOException {
        Path table = till.tables().getFirst();
        Till.flip(table, Files.size(table) / 2, bytes);
    }

    @Test
    void a_flipped_bit_costs_at_most_one_block() throws IOException {
        till.order(0, 60);
        till.device.close();
        spoilMiddleOfLargestTable(1);
        till.open();
        assertThat(till.run("SELECT message FROM system:sync_diagnosis WHERE cause = 'data_lost'"))
                .singleElement()
                .asString()
                .containsAnyOf(".table", ".sst");
        assertThat(till.files(".bak")).hasSize(1);
        boolean isCorrected = kind == FolderKind.SORTED_FILES;
        assertThat(assertDeliveredOrListed(60)).isBetween(isCorrected ? 0 : 1, isCorrected ? 0 : BLOCK_ORDERS_MAX);
    }

    @Test
    void a_salvage_of_rocksdb_keeps_no_copy_of_data_that_waits_for_its_erasure() throws IOException {
        assumeTrue(kind == FolderKind.ROCKSDB, "SortedDamageTest has the other store");
        till.order(0, 60);
        till.device.close();
        Files.createFile(till.store().resolve("erasure-pending"));
        spoilMiddleOfLargestTable(2);
        try (Tuning.Scope scope = withoutVerification()) {
            till.open();
            assertThat(till.run(Till.ORDERS)).hasSizeLessThan(60);
        }
        assertThat(till.files(".bak")).isEmpty();
    }

    @Test
    void observers_follow_the_salvage_of_a_running_device() throws IOException {
        till.order(0, 60);
        till.device.close();
        spoilMiddleOfLargestTable(2);
        try (Tuning.Scope scope = withoutVerification()) {
            till.open();
            AtomicInteger shown = new AtomicInteger(-1);
            till.device.observe(
                    "SELECT * FROM orders",
                    Value.Struct.EMPTY,
                    ExecuteOptions.FLEXIBLE,
                    result -> shown.set(result.rest().size()));
            Wait.until(() -> shown.get() > 0);
            int lost = assertDeliveredOrListed(60, stored -> Wait.until(() -> shown.get() == stored));
            assertThat(lost).isBetween(1, BLOCK_ORDERS_MAX).isEqualTo(61 - shown.get());
        }
    }

    @Test
    @Tag("long")
    void a_full_heap_does_not_end_a_salvage() throws IOException {
        till.order(0, 60);
        till.device.close();
        spoilMiddleOfLargestTable(2);
        try (Tuning.Scope scope = withoutVerification();
                LogLines log = new LogLines("io.ibid.core")
                        .withFullHeapAt("will be salvaged")
                        .withFullHeapAt("is salvaged")) {
            till.open();
            AtomicInteger restarts = new AtomicInteger();
            till.device
                    .loop()
                    .execute(() -> till.device.engine().database().writer().whenRecovered(() -> {
                        if (restarts.incrementAndGet() == 1) {
                            throw new OutOfMemoryError("planted");
                        }
                    }));

            assertThat(till.run(Till.ORDERS)).hasSizeLessThan(60);
            log.await("is salvaged", 2);
            assertThat(restarts).hasValue(2);
            assertThat(assertDeliveredOrListed(60)).isBetween(1, BLOCK_ORDERS_MAX);
        }
    }

    @Test
    @Tag("long")
    void a_repair_that_runs_out_of_memory_is_repeated() throws Exception {
        till.order(0, 60);
        till.device.close();
        spoilMiddleOfLargestTable(2);
        try (Tuning.Scope scope = withoutVerification();
                LogLines log = new LogLines(DamageWatch.class.getName())) {
            till.open();
            DamageWatch watch = till.device.engine().database().damageWatch();
            failFirstRepair(watch);
            till.connect();

            log.await("the heap is full", 1);
            Wait.until(() ->
                    Folders.run(till.server, Till.ORDERS).size() >= 60 - BLOCK_ORDERS_MAX && watch.damage() == null);
            assertThat(assertDeliveredOrListed(60)).isBetween(1, BLOCK_ORDERS_MAX);
        }
    }

    private static void failFirstRepair(DamageWatch watch) throws ReflectiveOperationException {
        Field storage = DamageWatch.class.getDeclaredField("storage");
        Field files = SalvagingStorage.class.getDeclaredField("files");
        storage.setAccessible(true);
        files.setAccessible(true);
        Object real = files.get(storage.get(watch));
        AtomicInteger repairs = new AtomicInteger();
        InvocationHandler failing = (proxy, method, arguments) -> {
            if (method.getName().equals("repair") && repairs.incrementAndGet() == 1) {
                throw new OutOfMemoryError("planted");
            }
            return method.invoke(real, arguments);
        };
        files.set(
                storage.get(watch),
                Proxy.newProxyInstance(StoreFiles.class.getClassLoader(), new Class<?>[] {StoreFiles.class}, failing));
    }

    @Test
    void damage_that_sync_detects_first_strands_nothing() throws IOException {
        till.order(0, 60);
        till.device.close();
        spoilMiddleOfLargestTable(2);
        try (Tuning.Scope scope = withoutVerification()) {
            till.open();
            till.connect();
            Wait.until(() -> Folders.run(till.server, Till.ORDERS).size() >= 60 - BLOCK_ORDERS_MAX);
            till.device.sync().stop();
            assertThat(assertDeliveredOrListed(60)).isBetween(1, BLOCK_ORDERS_MAX);
        }
    }

    @Test
    void a_synced_document_is_fetched_again_when_the_server_changes_it() throws IOException {
        till.order(0, 60);
        till.syncAndClose();
        spoilMiddleOfLargestTable(2);
        try (Tuning.Scope scope = withoutVerification()) {
            till.open();
            Folders.run(till.server, "UPDATE orders SET state = 'paid'");
            assertThat(assertDeliveredOrListed(60)).isZero();
            till.open();
            assertThat(till.run("SELECT _id FROM orders WHERE state = 'paid'")).hasSize(60);
            assertThat(till.run("SELECT * FROM system:losses WHERE collection = 'orders'"))
                    .hasSizeBetween(1, BLOCK_ORDERS_MAX);
        }
    }

    @Test
    @Tag("long")
    void writers_and_readers_of_a_large_store_outlast_its_salvage() throws Exception {
        Folders.fill(till.device, "c", 30_000, 400);
        till.device.close();
        spoilMiddleOfLargestTable(2);
        till.open();
        AtomicBoolean isSalvaged = new AtomicBoolean();
        try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
            Future<Integer> written = threads.submit(() -> {
                int orders = 0;
                for (; !isSalvaged.get(); orders++) {
                    till.order(orders, orders + 1);
                }
                return orders;
            });
            Future<?> read = threads.submit(() -> {
                while (!isSalvaged.get()) {
                    till.run("SELECT * FROM orders LIMIT 10");
                }
            });
            try {
                int documents = till.run("SELECT body FROM c").size();
                assertThat(till.run("SELECT * FROM system:losses WHERE collection = 'c'"))
                        .isNotEmpty()
                        .hasSize(30_000 - documents);
            } finally {
                isSalvaged.set(true);
            }
            read.get();
            int orders = written.get();
            assertThat(till.run(Till.ORDERS)).hasSize(orders);
        }
    }

    @Test
    @Tag("long")
    void a_flipped_bit_in_the_index_or_footer_of_a_table_costs_nothing() throws IOException {
        assumeTrue(kind == FolderKind.ROCKSDB, "sorted files need neither");
        till.order(0, 60);
        till.device.close();
        Path table = till.tables().getFirst();
        byte[] intact = Files.readAllBytes(table);
        Path copy = temporary.resolve("intact");
        Folders.copy(till.store(), copy);
        for (int beforeEnd : new int[] {3, 30, 80, 600, 1_100, 1_200, 1_300}) {
            FileTree.delete(till.store());
            Folders.copy(copy, till.store());
            Till.flip(table, intact.length - beforeEnd, 1);
            till.open();
            assertThat(till.run(Till.ORDERS))
                    .as("%d bytes before the end", beforeEnd)
                    .hasSize(60);
            till.device.close();
        }
    }

    @Test
    @Tag("long")
    void a_running_device_with_photos_and_an_index_survives_damage_to_any_block() throws IOException {
        int spoiltBytes =
                kind == FolderKind.ROCKSDB ? 1 : 2; // more in the footer or index would cost RocksDB the whole file
        till.run("CREATE INDEX by_state ON orders (state)");
        till.order(0, 20);
        till.syncAndClose();
        till.open();
        till.photograph(1_000);
        till.photograph(300_000);
        till.order(20, 40);
        till.run("EVICT FROM orders WHERE _id = 39");
        till.device.close();
        Path intact = temporary.resolve("intact");
        Folders.copy(till.folder, intact);
        for (int step = 0; step < 2 * SPOILT_PLACES; step++) {
            till.close();
            Path folder = temporary.resolve("step-" + step);
            Folders.copy(intact, folder);
            till = new Till(kind, folder);
            List<Path> tables = till.tables();
            Path table = tables.get(step % tables.size());
            Till.flip(table, 20 + (Files.size(table) - 30) * (step / 2) / (SPOILT_PLACES - 1), spoiltBytes);
            try (Tuning.Scope scope = withoutVerification()) {
                till.open();
                till.connect();
                till.awaitEqual();
                till.order(40, 41);
                till.awaitEqual();
                int arrived = Folders.run(till.server, Till.ORDERS).size();
                assertThat(arrived == 41
                                || !till.run("SELECT * FROM system:losses").isEmpty())
                        .as("step %d", step)
                        .isTrue();
                assertThat(arrived).as("step %d", step).isGreaterThanOrEqualTo(21);
                assertThat(till.run("SELECT _id FROM orders WHERE state = 'open'"))
                        .hasSize(arrived);
            }
        }
    }

    @Test
    void a_damaged_block_of_the_journal_costs_only_its_own_commit() throws IOException {
        till.order(0, 40);
        till.kill();
        Till.flip(till.files(".wal").getFirst(), 10_000, 2);
        till.open();
        till.connect();
        till.awaitEqual();
        assertThat(till.run(Till.ORDERS)).hasSize(39);
        assertThat(till.run("SELECT detail FROM system:losses"))
                .anyMatch(row -> row.contains("journal-1.wal is damaged at byte 9728"));
    }

    @Test
    void a_damaged_last_commit_is_listed_once_despite_an_aborted_opening() throws IOException {
        killAndSpoilLastCommit();
        new DatabaseDirectory(kind.options(till.folder)).close();
        assertLastCommitIsListed();
        till.run("DELETE FROM system:losses WHERE true");
        till.reopen();
        assertThat(till.run("SELECT * FROM system:losses")).isEmpty();
    }

    @Test
    void a_damaged_last_commit_is_listed_after_a_conversion() throws IOException {
        assumeTrue(kind == FolderKind.ROCKSDB, "one direction suffices");
        killAndSpoilLastCommit();
        Conversion.run(kind.options(till.folder), StoreKind.SORTED_FILES);
        Conversion.run(DatabaseOptions.peer(till.folder, "shop"), StoreKind.ROCKSDB);
        assertLastCommitIsListed();
    }

    @Test
    void last_commits_are_listed_after_a_rollback_of_the_journal() throws IOException {
        Path journal;
        byte[] older;
        try (Tuning.Scope scope =
                Tuning.production().with(DiskThreshold.RECLAIM_DELAY_MS, 200).install()) {
            till.reopen();
            till.order(0, 3);
            journal = till.files(".wal").getFirst();
            older = Files.readAllBytes(journal);
            till.order(3, 5);
            // The record is renewed after each write, so the second renewal covers orders 3 and 4.
            for (int order = 5; order < 7; order++) {
                String before = manifests();
                till.order(order, order + 1);
                Wait.until(() -> !manifests().equals(before));
            }
            till.kill();
        }
        // The older version is the journal with zeros over its last commits.
        Files.write(journal, Arrays.copyOf(older, (int) Files.size(journal)));
        assertLastCommitIsListed();
        assertThat(till.run(Till.ORDERS)).hasSize(3);

        till.run("DELETE FROM system:losses WHERE true");
        till.kill();
        till.open();
        assertThat(till.run("SELECT * FROM system:losses")).isEmpty();
    }

    private String manifests() throws IOException {
        StringBuilder content = new StringBuilder();
        for (Path file : till.files("ibid_manifest", "manifest-b")) {
            content.append(Files.readString(file, StandardCharsets.ISO_8859_1));
        }
        return content.toString();
    }

    private void killAndSpoilLastCommit() throws IOException {
        till.order(0, 3);
        till.kill();
        Path journal = till.files(".wal").getFirst();
        byte[] content = Files.readAllBytes(journal);
        int last = content.length - 1;
        while (content[last] == 0) {
            last--;
        }
        Till.flip(journal, last / 512 * 512L, 2);
    }

    private void assertLastCommitIsListed() {
        till.open();
        assertThat(till.run("SELECT detail FROM system:losses"))
                .singleElement()
                .asString()
                .contains("journal-1.wal");
    }

    @Test
    void the_orders_of_later_files_outlive_the_file_with_the_names() throws IOException {
        till.order(0, 30);
        till.syncAndClose();
        till.open();
        till.order(30, 35);
        till.photograph(1_000);
        till.photograph(300_000);
        till.kill();
        for (Path table : till.tables()) {
            Files.delete(table);
        }
        till.open();
        assertThat(assertDeliveredOrListed(35)).isZero();
        till.photos.forEach(
                photo -> till.server.attachments().find(photo).orElseThrow().close());
    }

    @Test
    void a_photo_outlives_the_rows_that_describe_it() throws IOException {
        till.photograph(20_000);
        till.photograph(300_000);
        till.order(0, 20);
        till.device.close();
        Till.flip(till.tables().getFirst(), 40, 2);
        till.open();
        assertThat(till.run("SELECT * FROM system:losses")).isNotEmpty();
        assertThat(assertDeliveredOrListed(20)).isZero();
        till.server.attachments().find(till.photos.getLast()).orElseThrow().close();
    }

    @Test
    void a_device_without_its_store_fetches_everything_again() {
        till.order(0, 5);
        till.syncAndClose();
        FileTree.delete(till.store());
        assertThatThrownBy(() -> OpenDatabase.open(kind.options(till.folder))).hasMessageContaining("is missing");
        till.open();
        assertThat(till.run("SELECT detail FROM system:losses")).anyMatch(row -> row.contains("ditto_store"));
        assertThat(assertDeliveredOrListed(5)).isZero();
    }

    @Test
    void a_store_that_a_killed_command_has_moved_aside_is_not_lost() throws IOException {
        till.order(0, 5);
        till.device.close();
        Files.createDirectories(till.folder.resolve("ibid_salvage/ditto_store"));
        Files.move(
                till.store(),
                Files.createDirectory(till.folder.resolve("ibid_damaged-1")).resolve("ditto_store"));
        till.open();
        assertThat(till.run(Till.ORDERS)).hasSize(5);
    }

    @Test
    void a_copy_that_is_unpacked_over_a_killed_folder_opens_also_on_a_server() throws IOException {
        till.order(0, 3);
        till.device.close();
        Folders.copy(till.folder, temporary.resolve("copy"));
        till.open();
        till.order(3, 6);
        till.reopen();
        till.order(6, 9);
        till.connect();
        till.awaitEqual();
        till.kill();
        Folders.copy(temporary.resolve("copy"), till.folder);
        till.device = OpenDatabase.open(kind.options(till.folder));
        assertThat(till.run(Till.ORDERS)).hasSize(3);
        assertThat(till.run("SELECT detail FROM system:losses"))
                .singleElement()
                .asString()
                .contains("journal-1.wal belongs to another state");
        assertThat(till.files(".wal.bak")).hasSize(1);
        assertThat(assertDeliveredOrListed(9)).isZero();
    }
}
