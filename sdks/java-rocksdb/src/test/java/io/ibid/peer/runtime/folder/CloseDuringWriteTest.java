package io.ibid.peer.runtime.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.testkit.LogLines;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class CloseDuringWriteTest {
    private final AtomicInteger pauses = new AtomicInteger();

    /** Makes the write take 20 s on any machine, by delaying the threshold that it consults for each part. */
    private void pauseBetweenParts() {
        if (StackWalker.getInstance()
                .walk(frames ->
                        frames.limit(6).anyMatch(frame -> frame.getClassName().endsWith(".ChangeWrite")))) {
            pauses.incrementAndGet();
            LockSupport.parkNanos(10_000_000);
        }
    }

    @ParameterizedTest
    @EnumSource(StoreKind.class)
    void a_write_that_outlasts_the_drain_is_cancelled_cleanly(StoreKind kind, @TempDir Path folder) {
        DatabaseOptions options = kind.chosenIn(DatabaseOptions.peer(folder, "t"));
        try (LogLines log = new LogLines("io.ibid.core.database.WritePath");
                OpenDatabase database = OpenDatabase.open(options)) {
            Folders.fill(database, "c", 2_000, 10);
            Tuning partForEachDocument = Tuning.production()
                    .with(StoreThreshold.WHOLE_COMMIT_BYTES, 1)
                    .with(StoreThreshold.PART_BATCH_BYTES, 1);
            try (Tuning.Scope scope = Tuning.install(() -> {
                pauseBetweenParts();
                return partForEachDocument;
            })) {
                FutureTask<List<String>> update = new FutureTask<>(() -> Folders.run(database, "UPDATE c SET n = -1"));
                Thread.ofPlatform().start(update);
                Wait.until(() -> pauses.get() > 10);
                database.close(0);
                assertThatThrownBy(update::get)
                        .cause()
                        .isInstanceOfSatisfying(
                                IbidException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STORE_CLOSED));
            }
            assertThat(log.lines()).isEmpty();
        }
        try (OpenDatabase reopened = OpenDatabase.open(options)) {
            assertThat(Folders.run(reopened, "SELECT _id FROM c WHERE n >= 0")).hasSize(2_000);
        }
    }
}
