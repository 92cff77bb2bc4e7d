package io.ibid.peer.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class FileOperationsTest {
    private final AtomicInteger attempts = new AtomicInteger();

    @TempDir
    private Path folder;

    private void hold(Path file, int refusals) {
        HeldFiles.simulate((operation, path) -> path.equals(file) && attempts.incrementAndGet() <= refusals);
    }

    @AfterEach
    void release() {
        HeldFiles.simulate(null);
    }

    @Test
    void an_interrupt_ends_neither_a_retry_nor_an_fsync() throws IOException {
        Path file = folder.resolve("key");
        hold(file, 3);
        Thread.currentThread().interrupt();
        try {
            DurableFile.write(file, new byte[] {1, 2}, false);
            FileOperations.overwrite(file, 1, new byte[] {3});
            FileOperations.fsync(file);
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
        assertThat(attempts).hasValue(4);
        assertThat(file).hasBinaryContent(new byte[] {1, 3});
    }

    @Test
    void a_cleanup_gives_up_on_a_file_that_stays_held() throws IOException {
        Path file = Files.writeString(folder.resolve("old"), "content");
        hold(file, Integer.MAX_VALUE);
        FileOperations.discard(file);
        assertThat(attempts).hasValueBetween(2, 20);
        assertThat(file).hasContent("content");
    }

    @Test
    void other_failures_are_not_retried() {
        Path absent = folder.resolve("absent");
        hold(absent, 0);
        assertThatThrownBy(() -> FileOperations.rename(absent, folder.resolve("new")))
                .isInstanceOf(NoSuchFileException.class);
        assertThat(attempts).hasValue(1);
    }

    @Test
    void a_durable_rename_leaves_nothing_in_the_folder() throws IOException {
        DurableFile.move(Files.createDirectory(folder.resolve("staged")), folder.resolve("store"));
        assertThat(folder.resolve("store")).isEmptyDirectory();
    }

    @Test
    void only_windows_rejects_the_name_of_a_device() throws IOException {
        assertThat(List.of("aux", "CON", "Nul", "prn", "com1", "LPT9", "aux.0")).allMatch(DeviceNames::isReserved);
        assertThat(List.of("ditto-aux", "console", "null", "com", "com10")).noneMatch(DeviceNames::isReserved);
        Path aux = folder.resolve("aux");
        if (OS.WINDOWS.isCurrentOs()) {
            assertThatThrownBy(() -> DurableDirectory.create(aux)).hasMessageContainingAll("aux", "Windows reserves");
        } else {
            DurableDirectory.create(aux);
            assertThat(aux).isDirectory();
        }
    }
}
