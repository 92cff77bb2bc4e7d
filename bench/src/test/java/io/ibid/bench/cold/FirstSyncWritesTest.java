package io.ibid.bench.cold;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.bench.Documents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The bytes that the receiver of a first sync writes, when its heap is too small to stage or commit the documents in memory. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
final class FirstSyncWritesTest {

    private static final int DOCUMENTS = 50_000;

    /** The merge behind the commit counts too. It has ended when so long a time adds less than {@link #QUIET_BYTES}. */
    private static final long QUIET_MS = 3_000;

    private static final long QUIET_BYTES = 64 << 10;

    @TempDir
    Path folder;

    @Test
    void a_first_sync_writes_at_most_three_times_its_documents() throws IOException, InterruptedException {
        AtomicLong jsonBytes = new AtomicLong();
        Documents.load(
                DOCUMENTS,
                batch -> batch.forEach(one -> jsonBytes.addAndGet(one.json().length())));
        Path loaded = folder.resolve("loaded");
        AppProcess.load(loaded, DOCUMENTS);
        try (AppPair pair = new AppPair(loaded, "-Xmx64m")) {
            pair.receiver().call("count"); // the database is open
            long before = writtenBytes(pair.receiver());
            pair.firstSync(DOCUMENTS);
            long written;
            do {
                written = writtenBytes(pair.receiver());
                Thread.sleep(QUIET_MS);
            } while (writtenBytes(pair.receiver()) - written >= QUIET_BYTES);

            assertThat((written - before) / jsonBytes.doubleValue()).isBetween(0.8, 3.0);
        }
    }

    private static long writtenBytes(AppProcess app) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + app.pid() + "/io")).stream()
                .filter(line -> line.startsWith("wchar: "))
                .mapToLong(line -> Long.parseLong(line.substring("wchar: ".length())))
                .findFirst()
                .orElseThrow();
    }
}
