package io.ibid.peer.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.storage.file.OpenFile;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows lets no test replace or delete an open file")
class DiskFolderTest {
    private static final String TABLE = "1.table";
    private static final String JOURNAL = "journal-1.wal";
    private static final byte[] CONTENT = {1, 2, 3};

    private final List<Runnable> scans = new ArrayList<>();

    @TempDir
    private Path directory;

    private DiskFolder folder;
    private OpenFile table;
    private OpenFile journal;

    @BeforeEach
    void open() throws IOException {
        folder = new DiskFolder(directory, scans::add);
        table = folder.open(TABLE);
        table.write(0, CONTENT, CONTENT.length);
        journal = folder.open(JOURNAL);
        journal.write(0, CONTENT, CONTENT.length);
        Files.setLastModifiedTime(directory, FileTime.fromMillis(1_001));
    }

    @AfterEach
    void close() throws IOException {
        table.close();
        journal.close();
    }

    private void awaitPeriodicScan() {
        Wait.until(() -> {
            folder.verifyBeforeWrite();
            return !scans.isEmpty();
        });
        long sinceNs = System.nanoTime();
        Wait.until("the last check is no longer trusted", () -> System.nanoTime() - sinceNs > 1_000_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_truncated_table_fails_the_fsync_whether_or_not_the_scanner_has_run(boolean hasRun) throws IOException {
        awaitPeriodicScan();
        Files.write(directory.resolve(TABLE), new byte[1]);

        folder.verifyBeforeWrite();
        assertThat(scans).hasSize(1);
        if (hasRun) {
            scans.getFirst().run();
        }

        assertThatThrownBy(folder::verify).hasMessageContaining(TABLE + " was truncated");
    }

    @Test
    void a_truncated_journal_is_noticed_before_the_write() throws IOException {
        awaitPeriodicScan();
        Files.write(directory.resolve(JOURNAL), new byte[1]);

        assertThatThrownBy(folder::verifyBeforeWrite).hasMessageContaining(JOURNAL + " was truncated");
    }

    @Test
    void a_repair_precedes_the_confirmation_but_not_the_write() throws IOException {
        AtomicInteger repairs = new AtomicInteger();
        try (FolderFence fence = FolderFence.repairing(directory, repairs::incrementAndGet)) {
            folder.verifyBeforeWrite();
            assertThat(repairs).hasValue(0);
            folder.verify();
            assertThat(repairs).hasValue(1);
        }
    }

    @Test
    void a_read_passes_a_slow_one_but_never_reads_another_file_of_that_name() throws IOException {
        List<FutureTask<byte[]>> waiting = new ArrayList<>();
        OpenFile held = table;
        synchronized (held) {
            waiting.add(beginRead());
            assertThat(beginRead()).succeedsWithin(Wait.LIMIT).isEqualTo(CONTENT);

            Files.delete(directory.resolve(TABLE));
            waiting.add(beginRead());
            Files.write(directory.resolve(TABLE), new byte[CONTENT.length]);
            waiting.add(beginRead());
        }
        waiting.forEach(read -> assertThat(read).succeedsWithin(Wait.LIMIT).isEqualTo(CONTENT));
    }

    /** Returns once the read has ended, or waits for the shared descriptor. */
    private FutureTask<byte[]> beginRead() {
        FutureTask<byte[]> read = new FutureTask<>(() -> {
            byte[] bytes = new byte[CONTENT.length];
            table.read(0, bytes, bytes.length);
            return bytes;
        });
        Thread thread = new Thread(read);
        thread.start();
        Wait.until(() -> read.isDone() || thread.getState() == Thread.State.BLOCKED);
        return read;
    }
}
