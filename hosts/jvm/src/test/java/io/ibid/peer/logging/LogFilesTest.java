package io.ibid.peer.logging;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.runtime.encryption.DataCipher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogFilesTest {
    @TempDir
    Path folder;

    private LogFiles oneLinePerFile() {
        return new LogFiles(folder, Clock.systemUTC(), () -> new LogRotation(1, Long.MAX_VALUE, 4), DataCipher.NONE);
    }

    @Test
    void a_failed_rotation_leaves_no_file_and_the_log_goes_on() throws IOException {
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
    void a_line_after_the_close_creates_no_file() {
        LogFiles files = oneLinePerFile();
        files.close();
        files.append("late\n");
        assertThat(folder).isEmptyDirectory();
    }
}
