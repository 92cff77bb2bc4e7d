package io.ibid.cluster.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.server.database.ArchivedSpan;
import io.ibid.server.database.DatabaseArchive;
import io.ibid.server.database.RestorePoint;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ArchiveBarrierTest {
    private final SlowArchive archive = new SlowArchive();
    private final ArchiveBarrier barrier = new ArchiveBarrier(archive, Duration.ofMillis(1));

    /** Catches up when it is asked for its status for the third time, and so after three timeouts. */
    private static final class SlowArchive implements DatabaseArchive {
        final CompletableFuture<Void> caughtUp = new CompletableFuture<>();
        int flushes;
        int reports;

        @Nullable
        String error;

        @Override
        public CompletableFuture<Void> flush() {
            flushes++;
            return caughtUp;
        }

        @Override
        public long archivedCommit() {
            return 0;
        }

        @Override
        public ArchivedSpan openSpan(RestorePoint from, RestorePoint to) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Status status() {
            if (++reports == 3) {
                caughtUp.complete(null);
            }
            return new Status(
                    "s3://safe",
                    Duration.ofSeconds(12),
                    null,
                    0,
                    error,
                    "branch",
                    List.of(),
                    null,
                    null,
                    Verification.NONE);
        }
    }

    @Test
    void after_a_timeout_fsyncs_fail_without_waiting_until_the_archive_has_caught_up() {
        archive.error = "access denied";
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(barrier::await).hasMessageContaining("s3://safe confirms no writes: access denied");
        }
        assertThat(archive.flushes).isEqualTo(1);
        barrier.await();
        assertThat(archive.flushes).isEqualTo(2);
    }

    @Test
    void an_fsync_outwaits_a_slow_archive() {
        barrier.await();
        assertThat(archive.caughtUp).isCompleted();
    }
}
