package io.ibid.peer.logging;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.peer.disk.HeldFiles;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.testkit.WindowsRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(WindowsRules.class)
class LogFilesTest {
    @TempDir
    Path folder;

    private LogFiles oneLinePerFile() {
        return new LogFiles(folder, Clock.systemUTC(), () -> new LogRotation(1, Long.MAX_VALUE, 4), DataCipher.NONE);
    }

    @Test
    void the_log_recovers_from_a_failed_rotation() throws IOException {
        try (LogFiles files = oneLinePerFile()) {
            files.append("first\n");
            Files.delete(folder.resolve("ibid.log"));
            files.append("lost\n");
            assertThat(folder).isEmptyDirectory();
            files.append("third\n");
            assertThat(folder.resolve("ibid.log")).hasContent("third");
        }
    }

    @Test
    void a_viewer_that_holds_the_log_stops_no_rotation() {
        HeldFiles.simulate((operation, path) -> path.equals(folder.resolve("ibid.log")));
        try (LogFiles files = oneLinePerFile()) {
            files.append("first\n");
            files.append("second\n");
        }
        assertThat(folder.resolve("ibid.log")).hasContent("second");
        assertThat(folder.toFile().list()).hasSize(2);
    }

    @Test
    void rotation_keeps_the_newest_files() {
        try (LogFiles files = oneLinePerFile()) {
            for (int line = 1; line <= 6; line++) {
                files.append(line + "\n");
            }
        }
        assertThat(folder.resolve("ibid.log")).hasContent("6");
        assertThat(folder.toFile().list()).hasSize(4);
    }

    @Test
    void a_line_after_the_close_creates_no_file() {
        LogFiles files = oneLinePerFile();
        files.close();
        files.append("late\n");
        assertThat(folder).isEmptyDirectory();
    }
}
