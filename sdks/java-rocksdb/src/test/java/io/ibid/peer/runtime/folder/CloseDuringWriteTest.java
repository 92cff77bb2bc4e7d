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
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class CloseDuringWriteTest {
    @ParameterizedTest
    @EnumSource(StoreKind.class)
    void a_write_that_outlasts_the_drain_is_cancelled_and_is_no_failure_of_the_storage(
            StoreKind kind, @TempDir Path folder) {
        DatabaseOptions options = kind.chosenIn(DatabaseOptions.peer(folder, "t"));
        try (LogLines log = new LogLines("io.ibid.core.database.WritePath");
                OpenDatabase database = OpenDatabase.open(options)) {
            Folders.fill(database, "c", 2_000, 10);
            // One file and one fsync for each document make the write long.
            try (Tuning.Scope scope = Tuning.production()
                    .with(StoreThreshold.WHOLE_COMMIT_BYTES, 1)
                    .with(StoreThreshold.PART_BATCH_BYTES, 1)
                    .install()) {
                FutureTask<List<String>> update = new FutureTask<>(() -> Folders.run(database, "UPDATE c SET n = -1"));
                Thread writer = Thread.ofPlatform().start(update);
                Wait.until(() -> Stream.of(writer.getStackTrace())
                        .anyMatch(frame -> frame.getClassName().endsWith("BulkWrite")));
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
