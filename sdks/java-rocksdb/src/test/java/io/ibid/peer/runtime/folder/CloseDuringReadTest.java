package io.ibid.peer.runtime.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Snapshot;
import io.ibid.peer.runtime.OpenDatabase;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CloseDuringReadTest {
    @ParameterizedTest
    @EnumSource(StoreKind.class)
    void a_late_reader_does_not_keep_the_store_locked(StoreKind kind, @TempDir Path folder) {
        DatabaseOptions options = kind.chosenIn(DatabaseOptions.peer(folder, "t"));
        try (OpenDatabase database = OpenDatabase.open(options)) {
            Folders.fill(database, "c", 3, 10);
        }

        closeUnderReader(options);

        try (OpenDatabase reopened = OpenDatabase.open(options)) {
            assertThat(Folders.run(reopened, "SELECT _id FROM c")).hasSize(3);
        }
    }

    @Test
    void a_database_in_memory_closes_under_a_late_reader() {
        closeUnderReader(DatabaseOptions.peer(null, "t"));
    }

    private static void closeUnderReader(DatabaseOptions options) {
        DatabaseDirectory directory = new DatabaseDirectory(options);
        try (Snapshot late = directory.durable().snapshot()) {
            directory.close();

            assertThatThrownBy(() -> late.get(new byte[] {1}))
                    .isInstanceOfSatisfying(
                            IbidException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STORE_CLOSED));
        }
    }
}
