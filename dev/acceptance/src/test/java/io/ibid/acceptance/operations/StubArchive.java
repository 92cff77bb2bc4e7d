package io.ibid.acceptance.operations;

import io.ibid.server.ServerOptions;
import io.ibid.server.database.Archive;
import io.ibid.server.database.ArchivedSpan;
import io.ibid.server.database.DatabaseArchive;
import io.ibid.server.database.HostedDatabase;
import io.ibid.server.database.RestorePoint;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** An archive that stores nothing, and reports the status that a test chooses. */
final class StubArchive implements Archive, DatabaseArchive {
    private volatile Status status =
            new Status("stub", Duration.ZERO, null, 0, null, "stub", List.of(), null, null, Verification.NONE);

    ServerOptions addTo(ServerOptions options) {
        return options.archive(this);
    }

    @Override
    public DatabaseArchive add(HostedDatabase database) {
        return this;
    }

    @Override
    public void start() {}

    @Override
    public ArchivedSpan openSpan(RestorePoint from, RestorePoint to) {
        throw new UnsupportedOperationException("the stub stores nothing");
    }

    void report(long lagMs, @Nullable String error) {
        status = new Status(
                "stub", Duration.ofMillis(lagMs), null, 0, error, "stub", List.of(), null, null, Verification.NONE);
    }

    void report(
            List<String> otherBranches,
            @Nullable String expiryError,
            @Nullable String advice,
            Verification verification) {
        status = new Status(
                "stub", Duration.ZERO, null, 0, null, "stub", otherBranches, expiryError, advice, verification);
    }

    @Override
    public CompletableFuture<Void> flush() {
        return new CompletableFuture<>();
    }

    @Override
    public long archivedCommit() {
        return 0;
    }

    @Override
    public Status status() {
        return status;
    }
}
