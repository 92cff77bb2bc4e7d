package io.ibid.peer.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.storage.file.OpenFile;
import io.ibid.testkit.WindowsRules;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Plants each fault that the check must find. */
@EnabledOnOs(OS.LINUX)
class WindowsRulesTest {
    private final WindowsRules rules = new WindowsRules(Duration.ZERO);

    @TempDir
    private Path root;

    private DiskFolder store;
    private Path table;

    @BeforeEach
    void start() throws Exception {
        store = new DiskFolder(Files.createDirectory(root.resolve("store")));
        table = Files.write(root.resolve("store/table"), new byte[] {7});
        rules.start();
    }

    @AfterEach
    void stop() {
        HeldFiles.simulate(null);
    }

    private void assertReported(String operation, Path path) {
        assertThatThrownBy(rules::verify).hasMessageContaining("refuse to " + operation + " " + path + ",");
    }

    @Test
    void an_open_file_may_not_be_renamed_or_deleted() throws IOException {
        try (OpenFile open = store.open("table")) {
            FileOperations.rename(table, root.resolve("moved"));
            assertReported("rename", table);
            FileOperations.discard(root.resolve("moved"));
            assertReported("delete", root.resolve("moved"));
        }
    }

    @Test
    void an_open_file_may_not_be_replaced() throws IOException {
        try (OpenFile open = store.open("table")) {
            DurableFile.write(table, new byte[1], false);
        }
        assertReported("replace", table);
    }

    @Test
    void a_folder_with_an_open_file_may_not_be_renamed() throws IOException {
        try (OpenFile open = store.open("table")) {
            DurableFile.move(store.directory(), root.resolve("moved"));
        }
        assertReported("rename", store.directory());
    }

    @Test
    void a_folder_with_a_mapped_file_may_not_be_renamed() throws IOException {
        ByteBuffer mapped;
        try (FileChannel channel = FileChannel.open(table)) {
            mapped = channel.map(FileChannel.MapMode.READ_ONLY, 0, 1);
        }
        DurableFile.move(store.directory(), root.resolve("moved"));
        assertReported("rename", store.directory());
        assertThat(mapped.get()).isEqualTo((byte) 7);
    }

    @Test
    void a_closed_file_may_be_deleted_beside_an_open_one() throws IOException {
        store.open("table").close();
        try (OpenFile other = store.open("table2")) {
            store.delete("table");
        }
        assertThatCode(rules::verify).doesNotThrowAnyException();
    }
}
